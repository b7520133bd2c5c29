/** Control characters other than tab and line breaks. */
const CONTROL = /(?!\t|\r?\n)\p{Cc}/gu;

/** Writes each control character as `\uXXXX`, so that no text can control a terminal. JSON and YAML read the escape as the same value. */
export function printable(text: string): string {
  return text.replaceAll(CONTROL, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Joins the lines of a text from an object, so that it cannot forge a line of capfn's own. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\r\n\u2028\u2029]\s*/g, " ");
}
