import { type Document, Lexer, visit } from "yaml";

const MOST_CHARACTERS = 1024 * 1024;
/** The parser needs up to some kilobytes for each token. A list item on its own line has five. */
const MOST_TOKENS = 75_000;

/** Whether the YAML parser can read the text without stalling the process. Stops at the first token past the limit. */
export function isSmallEnoughToParse(text: string): boolean {
  if (text.length > MOST_CHARACTERS) return false;
  return new Lexer().lex(text).drop(MOST_TOKENS).next().done === true;
}

/** A map counts twice, because its pairs are nodes too. */
const DEEPEST = 100;
const MOST_INDENTS = 1_000_000;

/** Writing a document indents every line by its depth, so a small deep document can become a huge text. */
export function isNestedTooDeeply(document: Document): boolean {
  let left = MOST_INDENTS;
  visit(document, {
    Value: (_, node, { length: depth }) => {
      const lines = "value" in node ? String(node.value).split("\n").length : 1;
      left = depth > DEEPEST ? -1 : left - depth * lines;
      return left < 0 ? visit.BREAK : undefined;
    },
  });
  return left < 0;
}
