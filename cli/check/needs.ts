import * as z from "zod";
import { clusterNameLabel } from "#api/names.ts";
import { harvesterClusterSpecSchema } from "#api/harvester-cluster.ts";
import { harvesterMachineSpecSchema } from "#api/harvester-machine.ts";
import { incusNeeds, type IncusNeeds } from "#cli/check/incus/needs.ts";
import type { ClusterOptions } from "#cli/cluster-yaml/options.ts";
import { identitySecretOf } from "#functions/incus/machine-scope.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { ObjectName } from "#platform/kube/resource.ts";
import {
  clusters,
  harvesterClusters,
  harvesterMachineTemplates,
  lxcClusters,
} from "#platform/kube/resources.ts";
import { MANAGEMENT } from "#platform/kube/view.ts";

/** What machines need to find on Harvester. References are as people write them: `namespace/name`, or `name` in the target namespace. */
export interface Needs {
  readonly targetNamespace: string;
  readonly images: readonly string[];
  readonly keyPairs: readonly string[];
  readonly networks: readonly string[];
  readonly pools: readonly string[];
  /** Credentials of Harvester's cloud provider are made. */
  readonly cloudProvider: boolean;
}

/** What a generated cluster needs. */
export function needsOf(options: ClusterOptions): Needs {
  const { addresses, loadBalancerPool } = options;
  const pools = addresses.from === "dhcp" ? [] : [addresses.pools].flat();
  return {
    targetNamespace: options.targetNamespace,
    images: [options.image],
    keyPairs: [options.sshKeyPair],
    networks: [options.network],
    pools: [...pools, ...(loadBalancerPool === undefined ? [] : [loadBalancerPool])],
    cloudProvider: true,
  };
}

/** A cluster that is there: what it needs, and the Secret that leads to where its machines are. */
export type ExistingCluster =
  | { readonly on: "harvester"; readonly needs: Needs; readonly identitySecret: ObjectName }
  | { readonly on: "incus"; readonly needs: IncusNeeds; readonly identitySecret: ObjectName | undefined };

const referenceSchema = z.looseObject({
  spec: z
    .looseObject({ infrastructureRef: z.looseObject({ kind: z.string(), name: z.string() }).optional() })
    .prefault({}),
});
const ownSchema = z.looseObject({ spec: harvesterClusterSpecSchema });
const templateSchema = z.looseObject({
  spec: z.looseObject({ template: z.looseObject({ spec: harvesterMachineSpecSchema }) }),
});

type PoolChoice = { readonly ipPoolRef?: string | undefined; readonly ipPoolRefs?: string[] | undefined };

/**
 * Reads what a cluster's infrastructure and its templates of machines name.
 *
 * @throws Error when there is no such cluster, or it is on no hypervisor of ours.
 */
export async function existingCluster(
  client: KubeReader,
  at: { readonly namespace: string; readonly name: string },
): Promise<ExistingCluster> {
  const cluster = await client.get(clusters, at);
  if (cluster === undefined)
    throw new Error(`no Cluster ${at.namespace}/${at.name}; see: kubectl get clusters --all-namespaces`);
  const ref = referenceSchema.parse(cluster).spec.infrastructureRef;
  const type = [harvesterClusters, lxcClusters].find(({ kind }) => kind === ref?.kind);
  const own = type && (await client.get(type, { namespace: at.namespace, name: ref?.name ?? "" }));
  if (own === undefined)
    throw new Error(
      `Cluster ${at.namespace}/${at.name} has no HarvesterCluster and no LXCCluster; see why: kubectl -n ${at.namespace} describe cluster ${at.name}`,
    );
  if (type === lxcClusters) {
    const needs = await incusNeeds(client, at, own);
    return { on: "incus", needs, identitySecret: identitySecretOf(seenAs(lxcClusterView, own, MANAGEMENT)) };
  }
  const { spec } = ownSchema.parse(own);
  const machines = await machineSpecs(client, at);
  const pools = [
    ...poolsOf(spec.vmNetworkConfig),
    ...(spec.vmNetworkConfig?.interfaces ?? []).flatMap(poolsOf),
    ...poolsOf(spec.loadBalancerConfig),
    ...machines.flatMap((machine) => [
      ...poolsOf(machine.vmNetworkConfig),
      ...(machine.networkConfigs ?? []).flatMap(poolsOf),
    ]),
  ];
  return {
    on: "harvester",
    identitySecret: spec.identitySecret,
    needs: {
      targetNamespace: spec.targetNamespace,
      images: unique(
        machines.flatMap(({ volumes }) =>
          volumes.flatMap(({ imageName = "" }) => (imageName === "" ? [] : [imageName])),
        ),
      ),
      keyPairs: unique(machines.map(({ sshKeyPair }) => sshKeyPair)),
      networks: unique(machines.flatMap(({ networks }) => networks)),
      pools: unique(pools),
      cloudProvider: spec.updateCloudProviderConfig !== undefined,
    },
  };
}

/** Of the templates that Cluster API has made for the cluster, or has given it as owner. */
async function machineSpecs(client: KubeReader, { namespace, name }: { namespace: string; name: string }) {
  const found: z.infer<typeof harvesterMachineSpecSchema>[] = [];
  for await (const template of client.list(harvesterMachineTemplates, { namespace })) {
    const { labels = {}, ownerReferences = [] } = template.metadata;
    const isOwn =
      labels[clusterNameLabel] === name ||
      ownerReferences.some((owner) => owner.kind === clusters.kind && owner.name === name);
    const read = isOwn ? templateSchema.safeParse(template).data : undefined;
    if (read !== undefined) found.push(read.spec.template.spec);
  }
  return found;
}

function poolsOf(choice: PoolChoice | undefined): string[] {
  const { ipPoolRef = "", ipPoolRefs = [] } = choice ?? {};
  if (ipPoolRefs.length > 0) return ipPoolRefs;
  return ipPoolRef === "" ? [] : [ipPoolRef];
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}
