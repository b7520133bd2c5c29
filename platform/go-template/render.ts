import { pipelineOf, Scope, tokensOf } from "#platform/go-template/expression.ts";
import { checkDepth, checkLength } from "#platform/go-template/limits.ts";
import {
  entriesOf,
  isTrue,
  TemplateError,
  textOf,
  type TemplateFunction,
  type Value,
} from "#platform/go-template/value.ts";

type Part =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "action"; readonly tokens: readonly string[] }
  | Block;

interface Block {
  readonly kind: "if" | "with" | "range";
  readonly tokens: readonly string[];
  readonly body: readonly Part[];
  readonly otherwise: readonly Part[];
}

/**
 * Renders a template in the language of Go's text/template, as far as configuration files need it: fields, variables, `if`, `with`, `range`, pipelines,
 * functions; no templates within templates.
 *
 * @throws TemplateError also past the limits of length, nesting and work
 */
export function renderGoTemplate(
  template: string,
  data: Value,
  functions: Readonly<Record<string, TemplateFunction>> = {},
): string {
  checkLength(template);
  const pieces = piecesOf(template);
  const parts = partsOf(pieces, 0);
  if (pieces.length > 0) throw new TemplateError("there is an {{ end }} too many");
  return written(parts, new Scope(data, functions));
}

type Piece = { readonly text: string } | { readonly tokens: string[] };

/** Text and actions in turn; `{{-` and `-}}` take the blanks beside them away. */
function piecesOf(template: string): Piece[] {
  const pieces: Piece[] = [];
  let from = 0;
  let isTrimmed = false;
  const add = (until: number, trimEnd: boolean): void => {
    const text = template.slice(from, until);
    const begun = isTrimmed ? text.trimStart() : text;
    pieces.push({ text: trimEnd ? begun.trimEnd() : begun });
  };
  // Past the last `}}`, the search would scan to the end once for every `{{`.
  const searched = template.slice(0, template.lastIndexOf("}}") + 2);
  for (const found of searched.matchAll(/\{\{(-(?=\s))?(.*?)((?<=\s)-)?\}\}/gs)) {
    const [all, before, action = "", after] = found;
    add(found.index, before !== undefined);
    if (!/^\s*\/\*.*\*\/\s*$/s.test(action)) pieces.push({ tokens: tokensOf(action) });
    from = found.index + all.length;
    isTrimmed = after !== undefined;
  }
  add(template.length, false);
  return pieces;
}

/** Parts up to the `else` or `end` that belongs to what is around them; takes their pieces off the list. */
function partsOf(pieces: Piece[], depth: number): Part[] {
  const parts: Part[] = [];
  for (let piece = pieces[0]; piece !== undefined; piece = pieces[0]) {
    if ("text" in piece) parts.push({ kind: "text", text: piece.text });
    else {
      const [word, ...tokens] = piece.tokens;
      if (word === "else" || word === "end") return parts;
      if (word === "if" || word === "with" || word === "range") {
        pieces.shift();
        parts.push(blockOf(word, tokens, pieces, depth + 1));
        continue;
      }
      parts.push({ kind: "action", tokens: piece.tokens });
    }
    pieces.shift();
  }
  return parts;
}

function blockOf(kind: Block["kind"], tokens: readonly string[], pieces: Piece[], depth: number): Block {
  checkDepth(depth);
  const body = partsOf(pieces, depth);
  const ending = pieces.shift();
  if (ending === undefined || "text" in ending) throw new TemplateError(`{{ ${kind} }} has no {{ end }}`);
  const [word, next, ...more] = ending.tokens;
  if (word === "end") return { kind, tokens, body, otherwise: [] };
  // `else if` shares the end of what it belongs to.
  if (next === "if" || next === "with")
    return { kind, tokens, body, otherwise: [blockOf(next, more, pieces, depth + 1)] };
  const otherwise = partsOf(pieces, depth);
  if (pieces.shift() === undefined) throw new TemplateError(`{{ ${kind} }} has no {{ end }}`);
  return { kind, tokens, body, otherwise };
}

function written(parts: readonly Part[], scope: Scope): string {
  return parts.map((part) => partText(part, scope)).join("");
}

function partText(part: Part, scope: Scope): string {
  scope.spend(part.kind === "text" ? part.text.length : part.tokens.join("").length);
  if (part.kind === "text") return part.text;
  if (part.kind === "action") {
    const { names, sign, value } = declared(part.tokens, scope);
    if (names[0] === undefined) {
      const text = textOf(value);
      scope.spend(text.length);
      return text;
    }
    if (sign === "=") scope.assign(names[0], value);
    else scope.declare(names[0], value);
    return "";
  }
  const inner = new Scope(scope.dot, scope);
  const { names, value } = declared(part.tokens, inner);
  if (part.kind === "range") {
    const entries = entriesOf(value);
    if (entries.length === 0) return written(part.otherwise, inner);
    return entries.map(([key, each]) => rangeText(part, new Scope(each, inner), names, [key, each])).join("");
  }
  if (names[0] !== undefined) inner.declare(names[0], value);
  if (!isTrue(value)) return written(part.otherwise, inner);
  return written(part.body, part.kind === "with" ? new Scope(value, inner) : inner);
}

function rangeText(
  { body }: Block,
  scope: Scope,
  names: readonly string[],
  [key, each]: readonly [string | number, Value],
): string {
  const [first, second] = names;
  if (second !== undefined) scope.declare(second, each);
  if (first !== undefined) scope.declare(first, second === undefined ? each : key);
  return written(body, scope);
}

/** Variables before `:=` or `=`, and the value of what follows. */
function declared(tokens: readonly string[], scope: Scope) {
  const at = tokens.findIndex((token) => token === ":=" || token === "=");
  const rest = tokens.slice(at + 1);
  const value = pipelineOf(rest, scope);
  if (rest.length > 0) throw new TemplateError(`"${rest.join(" ")}" is not understood`);
  const names = tokens.slice(0, Math.max(0, at)).filter((token) => token !== ",");
  return { names, sign: tokens[at], value };
}
