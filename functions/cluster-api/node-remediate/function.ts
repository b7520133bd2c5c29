import { remediationConditions } from "#api/condition-names.ts";
import { lookAtAnnotation } from "#api/names.ts";
import { refusalOf } from "#functions/cluster-api/node-remediate/guards.ts";
import { remediate } from "#functions/cluster-api/node-remediate/handler.ts";
import { machineHealth } from "#functions/cluster-api/node-remediate/health.ts";
import { situationOf } from "#functions/cluster-api/node-remediate/situation.ts";
import {
  remediationWorld,
  type RemediationView,
  type RemediationWorld,
} from "#functions/cluster-api/node-remediate/world.ts";
import { defineFunction } from "#functions/contract/define.ts";
import type { PolicyRule, StepFunction, View } from "#functions/contract/function.ts";
import type { Guests } from "#functions/lifecycle/hypervisor.ts";
import { HEALTH_CONDITION, OWNER_REMEDIATED_CONDITION, type Machine } from "#platform/cluster-api/cluster.ts";
import {
  isFinal,
  machineRemediationView,
  remediationRequestView,
  type Remediation,
} from "#platform/cluster-api/remediation.ts";
import type { ResourceView, Seen } from "#platform/kube/view.ts";

interface Declared {
  readonly view: ResourceView<Remediation>;
  readonly name: string;
  readonly summary: string;
  readonly isRequest: boolean;
}

function declared<H>({ view, name, summary, isRequest }: Declared, guests: Guests<H>): StepFunction {
  const step = remediate(view);
  const seenWithGuest = <V extends View<Remediation, RemediationWorld & H>>(seen: V) => ({
    ...seen,
    guest: guests.guestOf(seen),
  });
  return defineFunction({
    name: `${name}${guests.suffix}`,
    summary,
    on: [
      "dev.capfn.remediation.changed",
      "dev.capfn.alert.resolved",
      "dev.capfn.machine.changed",
      "dev.capfn.machine.deleted",
      "dev.capfn.node.changed",
      "dev.capfn.node.unhealthy",
      "dev.capfn.node.deleted",
      "dev.capfn.vm.changed",
      "dev.capfn.vm.deleted",
      "dev.capfn.connection.changed",
      "dev.capfn.step.due",
    ],
    for: view,
    related: remediationWorld(view, guests),
    // One at a time in a cluster: each decision rests on how the others are, and on who removes an etcd member meanwhile.
    key: ({ object, related: { cluster } }) =>
      cluster === undefined ? `${view.type.plural}/${object.meta.uid}` : `cluster/${cluster.meta.uid}`,
    needs: ({ object, related }) =>
      guests.serves(related.machine) &&
      object.meta.deletionTimestamp === undefined &&
      !isFinal(object) &&
      (!isRequest || object.status.target !== undefined),
    inputs: (seen) => inputsOf(seenWithGuest(seen), isRequest),
    condition: remediationConditions.Remediated,
    rbac: [
      ...rbac,
      ...guests.rbac,
      { ...ownRights, resources: [view.type.plural] },
      { ...ownStatus, resources: [`${view.type.plural}/status`] },
    ],
    uses: ["management", guests.dependency],
    timeoutMs: guests.timeoutMs,
    handle: (event, deps) => step(seenWithGuest(event), deps),
  });
}

/** Without what only time changes: the outcome says when that is. */
function inputsOf(seen: RemediationView, isRequest: boolean) {
  const { object, related, unknown, guest } = seen;
  const { machine } = related;
  const situation = situationOf(seen);
  return {
    spec: object.meta.generation,
    status: [object.status.phase, object.status.steps],
    machine: [machine?.meta.uid, machine?.meta.deletionTimestamp],
    health: machineHealth(seen, isRequest),
    owner: machine && askedOwner(machine),
    refusal: situation && refusalOf(situation, Infinity),
    last: situation?.lastEndedAt,
    vm: guest.state,
    boot: related.node?.status.nodeInfo.bootID,
    unknown,
    lookAt: object.metadata.annotations[lookAtAnnotation],
  };
}

/** What a control plane provider replaces a Machine by, and its answer. */
function askedOwner({ status }: Seen<Machine>) {
  const told: readonly string[] = [HEALTH_CONDITION, OWNER_REMEDIATED_CONDITION];
  return status.conditions.filter(({ type }) => told.includes(type)).map((each) => [each.type, each.status]);
}

const ownRights = { api: "management", apiGroups: ["capfn.dev"], verbs: ["get"] } as const;
const ownStatus = { ...ownRights, verbs: ["patch"] } as const;

const rbac: readonly PolicyRule[] = [
  { api: "management", apiGroups: [""], resources: ["namespaces"], verbs: ["get"] },
  { api: "management", apiGroups: ["cluster.x-k8s.io"], resources: ["clusters"], verbs: ["get"] },
  { api: "management", apiGroups: ["cluster.x-k8s.io"], resources: ["machines"], verbs: ["get", "delete"] },
  { api: "management", apiGroups: ["cluster.x-k8s.io"], resources: ["machines/status"], verbs: ["patch"] },
  { api: "workload", apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] },
];

/** Remediates the machine a RemediationRequest was found to be about. */
export function remediateRequests<H>(guests: Guests<H>): StepFunction {
  const summary =
    "Reboots, power cycles or recreates the machine of a RemediationRequest, or asks a person to act";
  return declared({ view: remediationRequestView, name: "node-remediate", summary, isRequest: true }, guests);
}

/** Remediates the Machine for which a MachineHealthCheck asks (Cluster API, external remediation). */
export function remediateChecked<H>(guests: Guests<H>): StepFunction {
  const summary =
    "Reboots, power cycles or recreates a Machine for which a MachineHealthCheck asks, or asks a person to act";
  return declared(
    { view: machineRemediationView, name: "machine-remediate", summary, isRequest: false },
    guests,
  );
}
