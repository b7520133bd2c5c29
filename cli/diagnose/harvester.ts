import type { Asked, Diagnosis } from "#cli/diagnose/diagnosis.ts";
import { standingOf } from "#cli/machine-standing.ts";
import { machineInAnyCase } from "#functions/harvester/machine-scope.ts";
import { conclude } from "#functions/harvester/machines/machine-diagnose/conclude.ts";
import { examineMachine } from "#functions/harvester/machines/machine-diagnose/examine.ts";
import type { Findings } from "#functions/harvester/machines/machine-diagnose/findings.ts";
import type { RunningOperator } from "#operator/operator.ts";
import { harvesterMachineView } from "#platform/cluster-api/harvester-machine.ts";
import { harvesterConnection, MANAGEMENT } from "#platform/kube/view.ts";

/** Looks at a machine's VM, disks and warnings on Harvester, and asks its guest. */
export async function diagnoseOnHarvester(
  { operator, management }: RunningOperator,
  { namespace, name, signal }: Asked,
): Promise<Diagnosis> {
  const { index } = operator.hub;
  const machine = index.get(harvesterMachineView, { connection: MANAGEMENT, namespace, name });
  if (machine === undefined) {
    throw new Error(`no machine ${namespace}/${name}; see: kubectl get harvestermachines -n ${namespace}`);
  }
  const { related, unknown } = machineInAnyCase.resolve(machine, index);
  const harvester = (identity: { readonly namespace: string; readonly name: string }) => {
    const client = operator.streams.client(harvesterConnection(identity));
    return client === undefined
      ? Promise.reject(
          new Error(`Harvester of Secret ${identity.namespace}/${identity.name} does not answer`),
        )
      : Promise.resolve(client);
  };
  const findings = await examineMachine({ object: machine, related }, { management, harvester, signal });
  if (typeof findings === "string") throw new Error(`machine ${namespace}/${name}: ${findings}`);
  const isVmMissing = related.vm === undefined && !unknown.includes("vm");
  const conclusion =
    standingOf(machine.status.conditions, related.machine, isVmMissing) ?? conclude(findings);
  return { conclusion, findings, rows: rowsOf(findings) };
}

function rowsOf({ vm, instance, volumes, images, events }: Findings): string[][] {
  return [
    [
      "VM",
      vm.state,
      vm.conditions.map((each) => `${each.type}: ${each.reason} ${each.message}`.trim()).join("; "),
    ],
    [
      "instance",
      instance?.phase ?? "none",
      [instance?.host, ...(instance?.addresses ?? [])].join(" ").trim(),
    ],
    ...volumes.map(({ name, phase }) => ["disk", phase, name]),
    ...images.map(({ name, imported }) => ["image", imported ? "imported" : "not imported", name]),
    ...events.map((each) => ["warning", `${each.reason} x${each.count}`, `${each.about}: ${each.message}`]),
  ];
}
