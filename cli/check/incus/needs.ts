import * as z from "zod";
import { clusterNameLabel } from "#api/names.ts";
import type { LxcMachineSpec } from "#api/lxc-machine.ts";
import { lxcMachineSpecSchema } from "#api/lxc-machine.ts";
import { lxcClusterView, type LxcClusterBody } from "#platform/cluster-api/lxc-cluster.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { clusters, lxcMachineTemplates, machines } from "#platform/kube/resources.ts";

/** What a cluster asks of LXD or Incus. */
export interface IncusNeeds {
  readonly cluster: LxcClusterBody;
  /** Specs of its templates of machines. */
  readonly machines: readonly LxcMachineSpec[];
  /** Versions of Kubernetes that its machines have, or are to have. */
  readonly versions: readonly string[];
}

const templateSchema = z.looseObject({
  spec: z.looseObject({ template: z.looseObject({ spec: lxcMachineSpecSchema.prefault({}) }) }),
});
const versionSchema = z.looseObject({ spec: z.looseObject({ version: z.string().optional() }).prefault({}) });

/** Reads what an LXCCluster and the templates of its Cluster name. */
export async function incusNeeds(
  client: Pick<KubeReader, "list">,
  at: { readonly namespace: string; readonly name: string },
  own: KubeObject,
): Promise<IncusNeeds> {
  const { namespace, name } = at;
  const specs: LxcMachineSpec[] = [];
  for await (const template of client.list(lxcMachineTemplates, { namespace })) {
    const { labels = {}, ownerReferences = [] } = template.metadata;
    const isOwn =
      labels[clusterNameLabel] === name ||
      ownerReferences.some((owner) => owner.kind === clusters.kind && owner.name === name);
    const read = isOwn ? templateSchema.safeParse(template).data : undefined;
    if (read !== undefined) specs.push(read.spec.template.spec);
  }
  const versions = new Set<string>();
  const labelSelector = `${clusterNameLabel}=${name}`;
  for await (const machine of client.list(machines, { namespace, labelSelector })) {
    const { version } = versionSchema.parse(machine).spec;
    if (version !== undefined) versions.add(version);
  }
  return {
    cluster: lxcClusterView.schema.parse(own),
    machines: specs,
    versions: [...versions].toSorted(),
  };
}
