import data from "#test/acceptance/checks.json" with { type: "json" };

/** One acceptance check of a drop-in replacement for CAPHV, from 201 on for CAPN. M is the management cluster, H Harvester, W a workload cluster. */
export interface AcceptanceCheck {
  readonly number: number;
  readonly area: string;
  readonly sentence: string;
  /** Why no test shows it. */
  readonly why?: string;
  /** What of it the tests that carry its number leave out. */
  readonly unshown?: string;
}

/** All checks, in order. Which tests show them is read from the tests' names. */
export const checks: readonly AcceptanceCheck[] = data;
