import { TemplateError } from "#platform/go-template/value.ts";

/** Characters of a template. */
const LONGEST = 65_536;
/** Blocks within blocks, and brackets within brackets. */
const DEEPEST = 32;
/** Characters that one rendering may evaluate, pass to functions and write. */
const MOST_WORK = 1_000_000;
/** What a step costs besides its characters, so that an empty loop is not free. */
const STEP = 16;

export function checkLength(template: string): void {
  if (template.length > LONGEST)
    throw new TemplateError(`it is longer than ${LONGEST} characters; shorten it`);
}

export function checkDepth(depth: number): void {
  if (depth > DEEPEST) throw new TemplateError(`it is nested deeper than ${DEEPEST} levels; flatten it`);
}

/** Counts one step over so many characters. Throws a TemplateError when the rendering has done too much. */
export type Spend = (characters: number) => void;

export function workBudget(): Spend {
  let left = MOST_WORK;
  return (characters) => {
    left -= STEP + characters;
    if (left < 0)
      throw new TemplateError("it takes too much work to render; use fewer loops or shorter values");
  };
}
