import { isIP } from "node:net";
import { ipsOf, type Node } from "#platform/cluster-api/node.ts";
import type { JsonPatchOperation } from "#platform/kube/client.ts";
import type { Seen } from "#platform/kube/view.ts";

/** Taint a kubelet with an external cloud provider starts with (Kubernetes, "Cloud Controller Manager Administration"). */
export const UNINITIALIZED_TAINT = "node.cloudprovider.kubernetes.io/uninitialized";

const TOPOLOGY = ["topology.kubernetes.io/zone", "topology.kubernetes.io/region"] as const;

/** How long a young Node has for its kubelet's first word of addresses, be it a host name: that may write over what is there. */
const FIRST_WORD_MS = 10_000;
/** How long it waits for an address, or for its host to be known, before that is told; either takes seconds. */
const TOLD_AFTER_MS = 180_000;

/** What is known of a machine that its Node may lack. */
export interface MachineFacts {
  readonly providerID: string;
  /** The first one first. */
  readonly addresses: readonly string[];
  /** Labels of the host it runs on; undefined while they cannot be told. */
  readonly host: Node["metadata"]["labels"] | undefined;
}

/** What an uninitialised Node cannot be given yet. */
export interface NodeWait {
  readonly for: "address" | "zone";
  readonly until: Date;
}

/** What is to be written, and what the taint stays for. */
export interface NodePlan {
  /** All its addresses, where it lacks one; written before the rest. */
  readonly addresses?: Node["status"]["addresses"];
  readonly node: readonly JsonPatchOperation[];
  readonly wait?: NodeWait;
}

/**
 * What makes the Node an initialised one: its providerID, an IP address, zone and region of its host, and no uninitialized taint. A kubelet without
 * `--node-ip` names no address (Kubernetes, kubelet `NodeAddress`), and nobody adds any of this once the taint is gone: so the taint goes last. What is there
 * already stays, as do taints of others. Each operation tests what it rests on, so that a namesake or taints that moved refuse the whole patch; the API
 * server itself lets nobody change a providerID once set (ValidateNodeUpdate). `now` absent: before any time has passed.
 */
export function nodePlan(seen: Seen<Node>, facts: MachineFacts, now = new Date(0)): NodePlan {
  const { meta, metadata, spec } = seen;
  const identity: JsonPatchOperation[] =
    (spec.providerID ?? "") === "" ? [{ op: "add", path: "/spec/providerID", value: facts.providerID }] : [];
  if (!isUninitialized(seen)) return { node: guarded(seen, identity) };
  const after = (ms: number) => new Date(Date.parse(meta.creationTimestamp ?? "1970-01-01T00:00:00Z") + ms);
  const firstWordBy = after(FIRST_WORD_MS);
  if (seen.status.addresses.length === 0 && meta.creationTimestamp !== undefined && now < firstWordBy) {
    return { node: guarded(seen, identity), wait: { for: "address", until: firstWordBy } };
  }
  const missing = ipsOf(seen).length === 0;
  const ips = firstOfEachFamily(facts.addresses);
  if (missing && ips.length === 0) {
    const wait = { for: "address", until: after(TOLD_AFTER_MS) } as const;
    return { node: guarded(seen, identity), wait };
  }
  const added = ips.map((address) => ({ type: "InternalIP", address }));
  const status = missing && { addresses: [...added, ...seen.status.addresses] };
  if (facts.host === undefined && metadata.labels[TOPOLOGY[0]] === undefined) {
    return { ...status, node: guarded(seen, identity), wait: { for: "zone", until: after(TOLD_AFTER_MS) } };
  }
  const labels = TOPOLOGY.flatMap((label): JsonPatchOperation[] => {
    const value = facts.host?.[label] ?? "";
    const path = `/metadata/labels/${label.replace("/", "~1")}`;
    return value === "" || metadata.labels[label] !== undefined ? [] : [{ op: "add", path, value }];
  });
  return { ...status, node: guarded(seen, [...identity, ...labels, ...withoutTaint(seen)]) };
}

/** Whether it waits for somebody to tell the API server what only the cloud knows of it. */
export function isUninitialized({ spec }: Pick<Node, "spec">): boolean {
  return spec.taints.some(({ key }) => key === UNINITIALIZED_TAINT);
}

/** A Node has one address of a family, as Harvester's cloud provider gives it: that of the first interface. */
function firstOfEachFamily(addresses: readonly string[]): readonly string[] {
  return [4, 6].flatMap((family) => addresses.find((address) => isIP(address) === family) ?? []);
}

/** From the last taint on, so that removing one does not move those still to be removed. */
function withoutTaint({ spec }: Seen<Node>): JsonPatchOperation[] {
  return [...spec.taints.entries()].toReversed().flatMap(([index, { key }]): JsonPatchOperation[] => {
    const path = `/spec/taints/${index}`;
    return key === UNINITIALIZED_TAINT
      ? [
          { op: "test", path: `${path}/key`, value: key },
          { op: "remove", path },
        ]
      : [];
  });
}

function guarded({ meta }: Seen<Node>, operations: JsonPatchOperation[]): JsonPatchOperation[] {
  return operations.length === 0
    ? []
    : [{ op: "test", path: "/metadata/uid", value: meta.uid }, ...operations];
}
