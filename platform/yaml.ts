import { isScalar, parseAllDocuments, visit, type Document, type YAMLParseError } from "yaml";
import { NO_BREAK_SPACE } from "#platform/text.ts";

/**
 * The documents of a YAML file that a person wrote or saved again.
 *
 * @param file how the message names it
 * @throws Error with the line; never what the parser says, because it quotes the file, which may hold a secret.
 */
export function yamlDocuments(file: string, text: string): unknown[] {
  if (text.includes("\uFFFD"))
    throw new Error(`${file} is not in UTF-8, so some letters are lost; save it as UTF-8`);
  if (text.trimStart().startsWith("```"))
    throw new Error(`${file} is no YAML; look at line 1, and remove the lines with \`\`\``);
  return parseAllDocuments(text).map((document) => {
    const [error] = document.errors;
    if (error !== undefined) throw new Error(`${file} is no YAML${placeOf(error)}`);
    if (text.includes(NO_BREAK_SPACE)) refuseNoBreakKeys(file, text, document);
    return document.toJS();
  });
}

/** The same of a file with a single document. */
export function yamlDocument(file: string, text: string): unknown {
  const [document] = yamlDocuments(file, text);
  if (document === undefined) throw new Error(`${file} is empty; write it again`);
  return document;
}

/** YAML takes a no-break space for a letter: as indentation it becomes part of the key, and the field is lost. */
function refuseNoBreakKeys(file: string, text: string, document: Document): void {
  visit(document, {
    Pair: (_, { key }) => {
      if (!isScalar(key) || key.type !== "PLAIN" || !/^-?\u00A0|\u00A0$/.test(key.source ?? "")) return;
      const line = text.slice(0, key.range?.[0]).split("\n").length;
      throw new Error(`${file}: line ${line} has a no-break space beside its key; use plain spaces`);
    },
  });
}

function placeOf({ linePos }: YAMLParseError): string {
  const line = linePos?.[0].line;
  return line === undefined ? "" : `; look at line ${line} for a tab, a no-break space or a wrong indent`;
}
