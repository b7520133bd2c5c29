import type { Condition } from "#api/condition.ts";
import type { Machine } from "#platform/cluster-api/cluster.ts";
import { findCondition } from "#platform/cluster-api/conditions.ts";
import type { Seen } from "#platform/kube/view.ts";

/** Where a machine stands, in one word and one sentence. */
export interface Standing {
  readonly reason: string;
  readonly message: string;
}

/**
 * What the machine's conditions say: that all is well, or what keeps it from having a VM at all. Only a machine whose VM is there and whose Node is
 * not is judged by what was found around it.
 */
export function standingOf(
  conditions: readonly Condition[] | undefined,
  machine: Seen<Machine> | undefined,
  isVmMissing: boolean,
  guest: "VM" | "instance" = "VM",
): Standing | undefined {
  const ready = findCondition(conditions, "Ready");
  const node = machine?.status.nodeRef?.name;
  if (ready === undefined || (node === undefined && !isVmMissing)) return undefined;
  if (ready.status !== "True") return { reason: ready.reason, message: ready.message };
  return node === undefined
    ? undefined
    : { reason: "NotStuck", message: `nothing is wrong: the ${guest} runs, and Node ${node} has joined` };
}
