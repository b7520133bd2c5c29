import { stringify } from "yaml";

/** What `-o` takes, as with kubectl. Each command has those that fit it. */
export type OutputForm = "json" | "yaml" | "wide" | "name";

export interface OutputFlags {
  readonly output?: OutputForm;
  /** The same as `-o json`. */
  readonly json?: boolean;
}

/** The answer as JSON or YAML; undefined when neither was asked for. */
export function asData(answer: unknown, { output, json }: OutputFlags): string | undefined {
  if (json === true || output === "json") return JSON.stringify(answer);
  if (output !== "yaml") return undefined;
  // In YAML 1.1, which kubectl and many others read, a plain `no` or `on` is no text.
  return stringify(answer, { aliasDuplicateObjects: false, compat: "yaml-1.1", lineWidth: 0 }).trimEnd();
}
