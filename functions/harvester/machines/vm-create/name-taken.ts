import { machineReasons } from "#api/condition-names.ts";
import { lookAtAnnotation, ownerUidLabel } from "#api/names.ts";
import type { Deps } from "#functions/contract/deps.ts";
import { failed, requeueAfter, type Outcome } from "#functions/contract/outcome.ts";
import { hasOwnVmName, isNeighbours } from "#functions/harvester/vm-name.ts";
import { ensureFinalizer } from "#functions/harvester/machine-lifecycle.ts";
import type { Plan } from "#functions/harvester/machines/vm-create/plan.ts";
import { OWN_NAMES_ANNOTATION } from "#platform/cluster-api/harvester-machine.ts";
import { harvesterMachines } from "#platform/kube/resources.ts";

/** For what is mended on Harvester where no watch looks. */
export const LOOK_AGAIN = `and set the annotation ${lookAtAnnotation} to a new value`;

/** What stands under a name that the machine needs. */
interface Found {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/**
 * Beside the VM of a machine that has the same name in another cluster, this one's gets a name that no other can have. Everything else that is in the way
 * is told and left alone.
 */
export async function nameTaken(
  deps: Pick<Deps, "management" | "count" | "announce">,
  { own, harvesterCluster }: Plan,
  kind: "VirtualMachine" | "Secret",
  { namespace, name, labels }: Found,
): Promise<Outcome> {
  if (isNeighbours(labels, own, harvesterCluster) && !hasOwnVmName(own)) {
    await ensureFinalizer(deps, own, { [OWN_NAMES_ANNOTATION]: "vm" });
    const message = `${kind} ${namespace ?? ""}/${name} on Harvester was made for another cluster; this machine gets a VM of its own, whose name ends in a hash`;
    deps.announce(
      { type: harvesterMachines, meta: own.meta },
      { type: "Warning", reason: machineReasons.VMNameTaken, message },
    );
    return requeueAfter(0, "the VM gets a name that nobody else can have");
  }
  deps.count("caphv_machine_create_errors_total");
  const again = kind === "Secret" ? ` ${LOOK_AGAIN}` : "";
  // What capfn made for another machine may serve a cluster that this management cluster cannot see.
  const orDelete =
    labels?.[ownerUidLabel] === undefined ? `, or, if nobody needs the ${kind}, delete it${again}` : "";
  return failed(
    machineReasons.VMNameTaken,
    `${kind} ${namespace ?? ""}/${name} exists on Harvester and belongs to somebody else; have the machine replaced by one of another name${orDelete}`,
  );
}
