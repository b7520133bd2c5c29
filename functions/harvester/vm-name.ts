import { createHash } from "node:crypto";
import { clusterUidLabel, ownerNamespaceLabel } from "#api/names.ts";
import { labelValue } from "#functions/harvester/ownership.ts";
import { clusterIdentity, type HarvesterClusterBody } from "#platform/cluster-api/harvester-cluster.ts";
import {
  identityOf,
  OWN_NAMES_ANNOTATION,
  type HarvesterMachineBody,
} from "#platform/cluster-api/harvester-machine.ts";
import type { Seen } from "#platform/kube/view.ts";

type Own = Seen<HarvesterMachineBody>;

const LONGEST = 63;
/** Characters of a hash in a name. */
const HASH = 8;

/**
 * Name of the machine's VM, which is its hostname and so that of its Node: the machine's own name. A hostname is a DNS label (KubeVirt), while a machine
 * may be called `workers-v1.34-x7kbq`; such a name, and one that is too long, is made one and ends in a hash, so that no two machines come to one VM.
 */
export function vmName(own: Own): string {
  const { name } = own.meta;
  const label = name.replaceAll(".", "-");
  const isOwn = hasOwnVmName(own);
  if (!isOwn && label === name && name.length <= LONGEST) return name;
  const hash = createHash("sha256")
    .update(isOwn ? identityOf(own) : name)
    .digest("hex")
    .slice(0, HASH);
  return `${label.slice(0, LONGEST - HASH - 1).replace(/-+$/, "")}-${hash}`;
}

/** Whether the VM has a name that no other can have. */
export function hasOwnVmName({ metadata }: Own): boolean {
  return metadata.annotations[OWN_NAMES_ANNOTATION] !== undefined;
}

/**
 * Whether what stands under the VM's name was made for another cluster, of this management cluster or another. A cluster that is applied anew, without
 * its identity, is another one. Of anything else nobody can tell that it is not this machine's, restored without its identity.
 */
export function isNeighbours(
  labels: Readonly<Record<string, string>> | undefined,
  own: Own,
  cluster: Seen<HarvesterClusterBody>,
): boolean {
  const differs = (label: string, ours: string): boolean => (labels?.[label] ?? ours) !== ours;
  return (
    differs(ownerNamespaceLabel, labelValue(own.meta.namespace ?? "")) ||
    differs(clusterUidLabel, clusterIdentity(cluster))
  );
}
