/** Control characters other than tab and line breaks, and those that reorder text. */
const CONTROL = /(?!\t|\r?\n)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;

/** Writes each control character as `\uXXXX`, so that no text can control a terminal. JSON and YAML read the escape as the same value. */
export function printable(text: string): string {
  return text.replaceAll(CONTROL, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Joins the lines of a text from an object, so that it cannot forge a line of capfn's own. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\r\n\u2028\u2029]\s*/g, " ");
}
