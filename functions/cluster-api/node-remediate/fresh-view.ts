import type { Deps } from "#functions/contract/deps.ts";
import type { RemediationView } from "#functions/cluster-api/node-remediate/world.ts";
import { freshLook, seenAs } from "#functions/lifecycle/fresh-look.ts";
import { clusterView, machineView } from "#platform/cluster-api/cluster.ts";
import { nodeView, type Node } from "#platform/cluster-api/node.ts";
import { isFinal, type Remediation } from "#platform/cluster-api/remediation.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { nodes } from "#platform/kube/resources.ts";
import { workloadConnection, type ResourceView, type Seen } from "#platform/kube/view.ts";

/** The view with all that justifies a step read anew, and what the index does not know: how the guest's host is. */
export interface FreshView {
  readonly view: RemediationView;
  /** Why the host cannot be relied on to stop a guest; undefined when it can. */
  readonly hostProblem: string | undefined;
}

/**
 * Quorum reads of the remediation, its Machine, Cluster, Node, VM and instance. An index may be behind; what is destroyed is decided on what is.
 * Undefined when the remediation is gone, another one, or has ended. A workload cluster that does not answer is part of the answer.
 *
 * @throws KubeError when the management cluster or the hypervisor does not answer.
 */
export async function freshView(
  event: RemediationView,
  own: ResourceView<Remediation>,
  deps: Deps,
): Promise<FreshView | undefined> {
  const { object, related } = event;
  const again = <P>(view: ResourceView<P>, seen: Seen<P> | undefined) =>
    seen === undefined ? undefined : freshLook(deps.management, view, seen.meta);
  const [found, machine, cluster, { node, connection }, { guest, hostProblem }] = await Promise.all([
    again(own, object),
    again(machineView, related.machine),
    again(clusterView, related.cluster),
    freshNode(event, deps),
    event.guest.look(deps),
  ]);
  if (found === undefined || found.meta.uid !== object.meta.uid || isFinal(found)) return undefined;
  return {
    view: {
      object: found,
      related: { ...related, machine, cluster, node, connection },
      unknown: event.unknown,
      guest,
    },
    hostProblem,
  };
}

/**
 * The view with all Nodes of the cluster read anew: the guards against storms and for the quorum count them.
 *
 * @throws KubeError when the workload cluster does not answer.
 */
export async function withFreshPeers(view: RemediationView, deps: Deps): Promise<RemediationView> {
  const { machine } = view.related;
  if (machine === undefined) return view;
  const cluster = { namespace: machine.meta.namespace ?? "", name: machine.spec.clusterName };
  const workload = await deps.workload(cluster);
  const found: Seen<Node>[] = [];
  for await (const node of workload.list(nodes))
    found.push(seenAs(nodeView, node, workloadConnection(cluster)));
  return { ...view, related: { ...view.related, nodes: found } };
}

async function freshNode(
  { related }: RemediationView,
  deps: Deps,
): Promise<Pick<RemediationView["related"], "node" | "connection">> {
  const { machine, node, connection } = related;
  const name = machine?.status.nodeRef?.name;
  if (machine === undefined || name === undefined) return { node, connection };
  const cluster = { namespace: machine.meta.namespace ?? "", name: machine.spec.clusterName };
  const ref = { connection: workloadConnection(cluster), name };
  try {
    return { node: await freshLook(await deps.workload(cluster), nodeView, ref), connection };
  } catch (error) {
    if (!isKubeError(error, "unavailable", "timeout", "unauthorized")) throw error;
    const meta = { connection: "hub", name: ref.connection, uid: ref.connection, resourceVersion: "0" };
    const message = "the API server of the workload cluster does not answer";
    return { node, connection: { ...connection, meta, state: "failed", message } };
  }
}
