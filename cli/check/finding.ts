import { oneLine } from "#platform/printable.ts";

/** Where something is looked at. */
export type Side = "management" | "harvester" | "incus" | "workload";

/** What one look has found. */
export interface Finding {
  readonly side: Side;
  /** What was looked at, in a few words. */
  readonly what: string;
  /** `warning`: something will not work, but a cluster comes up without it; or it could not be looked at. */
  readonly state: "ok" | "warning" | "failed";
  /** Empty when all is well and there is nothing to add. */
  readonly message: string;
  /** Lines to type, or to apply. */
  readonly fix: readonly string[];
}

/** Findings of one side, made in few words. */
export interface Judge {
  readonly ok: (what: string, message?: string) => Finding;
  readonly warning: Against;
  readonly failed: Against;
}

type Against = (what: string, message: string, fix?: readonly string[]) => Finding;

/** For what is looked at on this side. */
export function judgeOf(side: Side): Judge {
  return {
    ok: (what, message = "") => ({ side, what, state: "ok", message, fix: [] }),
    warning: (what, message, fix = []) => ({ side, what, state: "warning", message, fix }),
    failed: (what, message, fix = []) => ({ side, what, state: "failed", message, fix }),
  };
}

/** Those that stand in the way. */
export function failuresIn(findings: readonly Finding[]): Finding[] {
  return findings.filter(({ state }) => state === "failed");
}

const sides: Readonly<Record<Side, string>> = {
  management: "Management cluster",
  harvester: "Harvester",
  incus: "LXD or Incus",
  workload: "Cluster",
};
const marks = { ok: "ok     ", warning: "warning", failed: "FAILED " } as const;

/** One line a finding, by side, and below it what to do. */
export function renderFindings(findings: readonly Finding[]): string {
  const bySide = Map.groupBy(findings, ({ side }) => side);
  return [...bySide]
    .map(([side, found]) => [sides[side], ...found.flatMap(renderFinding)].join("\n"))
    .join("\n\n");
}

function renderFinding({ state, what, message, fix }: Finding): string[] {
  const said = message === "" ? what : `${what}: ${message}`;
  return [`  ${marks[state]}  ${said}`, ...fix.map((line) => `             ${line}`.trimEnd())].map(oneLine);
}
