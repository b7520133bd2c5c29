import type { AllowedSkip } from "#test/allowed-skips.ts";

/** With this variable set, as in CI, a skipped test fails the run unless `test/allowed-skips.ts` lists it. */
export function areSkipsForbidden(): boolean {
  return (process.env["CAPFN_NO_SKIPS"] ?? "") !== "";
}

/** For a variant or scenario that is never declared as a test, so that the reporter cannot see its skip. */
export function leaveOut(what: string, reason: string): void {
  const message = `${what} is skipped: ${reason}`;
  if (areSkipsForbidden()) throw new Error(`${message}; CAPFN_NO_SKIPS forbids that`);
  console.warn(message);
}

export interface Skipped {
  readonly file: string;
  readonly name: string;
  /** The argument of `skip()`, if it had one. */
  readonly note?: string | undefined;
}

/** One line for each skipped test, and whether the list allows all of them. */
export function reviewSkips(
  skipped: readonly Skipped[],
  allowed: readonly AllowedSkip[],
): { readonly lines: readonly string[]; readonly areAllowed: boolean } {
  const entryOf = ({ file, name }: Skipped) =>
    allowed.find((entry) => entry.file === file && name.startsWith(entry.name));
  return {
    lines: skipped.map((test) => {
      const entry = entryOf(test);
      const reason = entry?.reason ?? test.note ?? "its file printed the reason";
      return `SKIPPED${entry === undefined ? "" : " (allowed)"} ${test.file} > ${test.name}: ${reason}`;
    }),
    areAllowed: skipped.every((test) => entryOf(test) !== undefined),
  };
}
