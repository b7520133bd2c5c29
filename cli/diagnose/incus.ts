import { lxcMachineReasons } from "#api/lxc-condition-names.ts";
import type { Asked, Diagnosis } from "#cli/diagnose/diagnosis.ts";
import { standingOf, type Standing } from "#cli/machine-standing.ts";
import { concludeBoot, shortened } from "#functions/cluster-api/diagnosis/boot-look.ts";
import { bootOf, withoutAddress } from "#functions/incus/instance-diagnose/examine.ts";
import { identitySecretOf, machineInAnyCase } from "#functions/incus/machine-scope.ts";
import { isOurs } from "#functions/incus/ownership.ts";
import type { RunningOperator } from "#operator/operator.ts";
import { findCondition } from "#platform/cluster-api/conditions.ts";
import { lxcMachineView } from "#platform/cluster-api/lxc-machine.ts";
import type { Instance } from "#platform/incus/instance.ts";
import { hasInstances } from "#platform/incus/instances-client.ts";
import { incusConnection, MANAGEMENT } from "#platform/kube/view.ts";

/** Looks at a machine's instance and asks its cloud-init. No command runs in an instance of another owner. */
export async function diagnoseOnIncus(
  { operator, management }: RunningOperator,
  { namespace, name, signal }: Asked,
): Promise<Diagnosis> {
  const { index } = operator.hub;
  const object = index.get(lxcMachineView, { connection: MANAGEMENT, namespace, name });
  if (object === undefined)
    throw new Error(`no machine ${namespace}/${name}; see: kubectl get lxcmachines -n ${namespace}`);
  const { related, unknown } = machineInAnyCase.resolve(object, index);
  const { instance } = related;
  const { conditions } = object.status;
  const unasked = (state: string, found: Standing): Diagnosis => {
    const ready = findCondition(conditions, "Ready");
    const { reason, message } = ready === undefined || ready.status === "True" ? found : ready;
    const findings = { instance: { state }, guest: { asked: false as const, why: found.message } };
    return { conclusion: { reason, message }, findings, rows: [["instance", state, ""]] };
  };
  const identity = identitySecretOf(related.lxcCluster);
  if (identity === undefined)
    return unasked("unknown", {
      reason: "NoIdentity",
      message: "the machine has no Machine, Cluster or LXCCluster that names an identity Secret",
    });
  const client = operator.streams.client(incusConnection(identity));
  if (client === undefined || !hasInstances(client) || unknown.includes("instance"))
    return unasked("unknown", {
      reason: lxcMachineReasons.ServerUnreachable,
      message: `the server does not answer from here; see why: capfn check --identity-secret ${namespace}/${identity.name}`,
    });
  if (instance === undefined)
    return unasked("none", { reason: "NoInstance", message: `instance ${name} does not exist` });
  if (!isOurs(instance, object))
    return unasked("of another owner", {
      reason: lxcMachineReasons.InstanceNameTaken,
      message: `instance ${name} belongs to somebody else`,
    });
  if (instance.state !== "Running")
    return unasked(instance.state, {
      reason: lxcMachineReasons.InstanceStopped,
      message: `instance ${name} does not run`,
    });
  const guest = await bootOf({ object, related }, management, client.instances({ signal }));
  const hasAddress = instance.addresses.length > 0 || object.status.initialization?.provisioned === true;
  const conclusion =
    standingOf(conditions, related.machine, false, "instance") ??
    (hasAddress ? shortened(concludeBoot(guest, "instance")) : withoutAddress(name));
  const seen = factsOf(instance);
  const findings = { instance: seen, guest };
  const details = [seen.location, ...seen.addresses].join(" ").trim();
  return { conclusion, findings, rows: [["instance", seen.state, details]] };
}

function factsOf({ state, startedAt, location, addresses }: Instance) {
  return { state, startedAt, location, addresses: addresses.map(({ address }) => address) };
}
