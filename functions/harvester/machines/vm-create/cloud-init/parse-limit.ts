import { Lexer } from "yaml";

const MOST_CHARACTERS = 1024 * 1024;
/** The parser needs up to some kilobytes for each token. A list item on its own line has five. */
const MOST_TOKENS = 75_000;

/** Whether the YAML parser can read the text without stalling the process. Stops at the first token past the limit. */
export function isSmallEnoughToParse(text: string): boolean {
  if (text.length > MOST_CHARACTERS) return false;
  return new Lexer().lex(text).drop(MOST_TOKENS).next().done === true;
}
