import { createReadStream } from "node:fs";

/**
 * Text as people save it. Windows PowerShell writes UTF-16, and some editors put a byte-order mark in front; neither belongs to the text. No text
 * that is read here holds a zero byte, so one at the start tells UTF-16 without a mark.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isLittleEndian = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBigEndian = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const encoding = isLittleEndian ? "utf-16le" : isBigEndian ? "utf-16be" : "utf-8";
  const text = new TextDecoder(encoding).decode(bytes);
  return text.includes("\n") ? text : text.replaceAll("\r", "\n");
}

/** Text copied from a web page or a chat has these in the place of spaces. */
export const NO_BREAK_SPACE = "\u00A0";

/** PEM without what copying adds: indentation, no-break spaces, and spaces at the end of a line. */
export function plainPem(text: string): string {
  const lines = text.replaceAll(NO_BREAK_SPACE, " ").split("\n");
  return lines.map((line) => line.trim()).join("\n");
}

/** YAML with plain spaces as indentation, after a key and at the end of a line. Those inside a value or a block of text stay. */
export function withPlainSpaces(yaml: string): string {
  if (!yaml.includes(NO_BREAK_SPACE)) return yaml;
  // Lines that are indented further belong to a block of text.
  let blockAt = Infinity;
  const lines = yaml.split("\n").map((line) => {
    const indent = line.search(/\S/);
    if (indent < 0 || indent > blockAt) return line;
    const [start = "", dashes = "", key] = /^(\s*(?:-\s+)*)([\w"'./-]+\s*:\s+)?/.exec(line) ?? [];
    const plain = start.replaceAll(NO_BREAK_SPACE, " ") + line.slice(start.length).trimEnd();
    const opensBlock = /\s[|>][\d+-]{0,2}$/.test(plain);
    blockAt = opensBlock ? (key === undefined ? indent : dashes.length) : Infinity;
    return plain;
  });
  return lines.join("\n");
}

/** What to write for a word that is a known one but for its letter case, and would be ignored; undefined when there is none. */
export function wrongCase(words: readonly string[], known: readonly string[]): string | undefined {
  for (const right of known.filter((each) => !words.includes(each))) {
    const wrong = words.find((word) => word.toLowerCase() === right.toLowerCase());
    if (wrong !== undefined) return `letter case counts: write "${right}", not "${wrong}"`;
  }
  return undefined;
}

/** The keys of a mapping; none of anything else. */
export function keysOf(value: unknown): string[] {
  return typeof value === "object" && value !== null ? Object.keys(value) : [];
}

/** A file is larger than any of its kind that people bring. */
class FileTooLarge extends Error {
  override readonly name = "FileTooLarge";
}

/** The text of a file that a person wrote. Throws as soon as more than `mostMiB` have come, also from a pipe. */
export async function readText(path: string, mostMiB = 16): Promise<string> {
  const most = mostMiB * 2 ** 20;
  const chunks: Buffer[] = [];
  let size = 0;
  const stream: AsyncIterable<Buffer> = createReadStream(path);
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > most)
      throw new FileTooLarge(`${path} is larger than ${mostMiB} MiB; check that it is the right file`);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks));
}

/** The same; undefined when the file is missing or cannot be read. */
export async function readTextIfAny(path: string): Promise<string | undefined> {
  try {
    return await readText(path);
  } catch (error) {
    if (error instanceof FileTooLarge) throw error;
    return undefined;
  }
}
