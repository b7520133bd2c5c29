import type { Standing } from "#cli/machine-standing.ts";
import { renderTable } from "#cli/table.ts";
import type { GuestBoot } from "#functions/cluster-api/diagnosis/boot-look.ts";
import { oneLine } from "#platform/printable.ts";

/** Which machine is looked into, and until when. */
export interface Asked {
  readonly namespace: string;
  readonly name: string;
  readonly signal: AbortSignal;
}

/** What was found around a machine, on any hypervisor. */
export interface Diagnosis {
  readonly conclusion: Standing;
  /** For programs. */
  readonly findings: { readonly guest: GuestBoot };
  /** For people, all but the guest: what, state, details. */
  readonly rows: readonly string[][];
}

/** The conclusion first, then a line a finding, then the end of the guest's log. */
export function renderDiagnosis({ conclusion, findings: { guest }, rows }: Diagnosis): string {
  const ofGuest = guest.asked
    ? ["guest", guest.cloudInit ?? "says nothing", guest.errors.join("; ")]
    : ["guest", "not asked", guest.why];
  const table = renderTable(["WHAT", "STATE", "DETAILS"], [...rows, ofGuest]);
  const log = guest.asked && guest.log.length > 0 ? ["", ...guest.log.map((line) => `  ${line}`)] : [];
  return [oneLine(`${conclusion.reason}: ${conclusion.message}`), "", table, ...log].join("\n");
}
