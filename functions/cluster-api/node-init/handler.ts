import { machineConditions, machineReasons } from "#api/condition-names.ts";
import type { Deps, StepClient } from "#functions/contract/deps.ts";
import type { StepEvent } from "#functions/contract/function.ts";
import { done, failed, requeueAfter, type Outcome } from "#functions/contract/outcome.ts";
import { matchingNode } from "#functions/cluster-api/node-init/matching-node.ts";
import { nodePlan, type NodePlan, type NodeWait } from "#functions/cluster-api/node-init/node-plan.ts";
import { factsOf, staleFailure, type MachineWithNodes } from "#functions/cluster-api/node-init/node-work.ts";
import type { MachineKind } from "#functions/lifecycle/hypervisor.ts";
import { mergeConditions } from "#platform/cluster-api/conditions.ts";
import type { InfraMachine } from "#platform/cluster-api/infrastructure.ts";
import { nodeView, type Node } from "#platform/cluster-api/node.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import { nodes } from "#platform/kube/resources.ts";
import type { Seen } from "#platform/kube/view.ts";

type NodeInitEvent = StepEvent<InfraMachine, MachineWithNodes>;

/** For machines of this kind: initialises the machine's Node: one patch, and one of its status where that lacks an address. */
export function initialiseNode(kind: MachineKind) {
  const { type } = kind.view;
  return async (event: NodeInitEvent, deps: Deps): Promise<Outcome> => {
    const { object, related } = event;
    const match = matchingNode(kind, object, related.nodes);
    if (match.kind === "none") return done();
    if (match.kind === "ambiguous") {
      deps.count("caphv_node_init_errors_total");
      return failed(
        machineReasons.NodeAmbiguous,
        `Nodes ${match.names.join(", ")} all claim the name or an address of the machine; delete the one that is not its own`,
      );
    }
    const { namespace = "", name } = related.cluster?.meta ?? object.meta;
    const facts = factsOf(kind, event);
    try {
      const workload = await deps.workload({ namespace, name });
      const { wait, isChanged } = await initialise(match.node, workload, (seen) =>
        nodePlan(seen, facts, deps.now()),
      );
      if (wait !== undefined) return lacking(match.node, wait, deps.now());
      if (isChanged) {
        deps.count("caphv_node_init_total");
        const message = `Node ${match.node.meta.name} is initialised`;
        deps.announce({ type, meta: object.meta }, { type: "Normal", reason: "NodeInitialized", message });
      }
    } catch (error) {
      deps.count("caphv_node_init_errors_total");
      throw error;
    }
    await clearFailure(type, event, deps);
    return done();
  };
}

interface Initialised {
  readonly isChanged: boolean;
  readonly wait?: NodeWait | undefined;
}

/** Where the index was behind, decides once more on a fresh read; a Node that is gone needs nothing. */
async function initialise(
  seen: Seen<Node>,
  workload: StepClient,
  planFor: (seen: Seen<Node>) => NodePlan,
): Promise<Initialised> {
  const name = { name: seen.meta.name };
  const write = async ({ addresses, node, wait }: NodePlan): Promise<Initialised> => {
    if (addresses !== undefined) {
      // The uid refuses a namesake.
      const patch = { metadata: { uid: seen.meta.uid }, status: { addresses } };
      await workload.mergePatch(nodes, name, patch, { subresource: "status" });
    }
    if (node.length > 0) await workload.jsonPatch(nodes, name, [...node]);
    return { isChanged: addresses !== undefined || node.length > 0, wait };
  };
  try {
    return await write(planFor(seen));
  } catch (error) {
    if (isKubeError(error, "notFound")) return { isChanged: false };
    if (!isKubeError(error, "conflict", "invalid")) throw error;
    const object = await workload.get(nodes, name);
    if (object === undefined || object.metadata.uid !== seen.meta.uid) return { isChanged: false };
    return write(planFor({ ...nodeView.schema.parse(object), meta: seen.meta }));
  }
}

function lacking({ meta }: Seen<Node>, wait: NodeWait, now: Date): Outcome {
  const leftMs = wait.until.getTime() - now.getTime();
  if (leftMs > 0) return requeueAfter(leftMs, `Node ${meta.name} may get its ${wait.for} until then`);
  const [reason, why] = LACKS[wait.for];
  return failed(reason, `Node ${meta.name} stays tainted as uninitialised: ${why}`);
}

const LACKS = {
  address: [
    machineReasons.NodeWithoutAddress,
    "it has no IP address, and none of the machine is known; give the image the QEMU guest agent, or the machine a static address",
  ],
  zone: [
    machineReasons.NodeWithoutZone,
    "Harvester does not say which host its VM runs on; fix the connection to Harvester, or give the Node the label topology.kubernetes.io/zone",
  ],
} as const;

/** Takes back what an earlier attempt reported, now that there is one Node. */
async function clearFailure(type: ResourceType, { object }: NodeInitEvent, deps: Deps): Promise<void> {
  if (!staleFailure(object)) return;
  const { meta, status } = object;
  const condition = {
    type: machineConditions.NodeInitialized,
    status: "True" as const,
    reason: machineReasons.NodeInitialized,
    message: "",
    ...(meta.generation !== undefined && { observedGeneration: meta.generation }),
  };
  await deps.management.mergePatch(
    type,
    meta,
    {
      metadata: { resourceVersion: meta.resourceVersion },
      status: { conditions: mergeConditions(status.conditions, [condition], deps.now()) },
    },
    { subresource: "status" },
  );
}
