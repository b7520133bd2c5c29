import * as z from "zod";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { startKeyedWorker } from "#lab/harvester/keyed-worker.ts";
import { keyOf, type ObjectStore, watchObjects } from "#lab/harvester/object-store.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { type KubeObject, kubeObjectSchema, type ResourceType } from "#platform/kube/resource.ts";
import { clusters, harvesterClusters, harvesterMachines, machines, nodes } from "#platform/kube/resources.ts";

const FINALIZER = "lab.capfn.dev/core";
const PRE_TERMINATE_HOOK = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/";

/** The fields of all five kinds that core reads. */
const objectSchema = kubeObjectSchema.extend({
  spec: z
    .looseObject({
      clusterName: z.string().optional(),
      providerID: z.string().optional(),
      controlPlaneEndpoint: z.unknown().optional(),
      infrastructureRef: z.looseObject({ name: z.string() }).optional(),
    })
    .prefault({}),
  status: z
    .looseObject({
      initialization: z.looseObject({ provisioned: z.boolean().optional() }).optional(),
      addresses: z.array(z.unknown()).optional(),
      conditions: z.array(z.looseObject({ type: z.string(), reason: z.string().optional() })).default([]),
    })
    .prefault({}),
});

type CoreObject = z.infer<typeof objectSchema>;

interface Watched {
  readonly client: KubeClient;
  readonly type: ResourceType;
  readonly store: ObjectStore<CoreObject>;
}

interface Core {
  readonly host: ControlPlaneHost;
  readonly clusters: Watched;
  readonly machines: Watched;
  readonly harvesterClusters: Watched;
  readonly harvesterMachines: Watched;
  readonly nodes: Watched;
}

/**
 * Does the part of Cluster API's core for Clusters and single Machines on Harvester: owner references, status, pre-terminate hooks
 * and the order of deletion. It has no MachineDeployments, webhooks or drain, and serves one workload cluster.
 */
export async function startSimulatedCore(
  host: ControlPlaneHost,
  { management, workload }: { readonly management: KubeClient; readonly workload: KubeClient },
): Promise<AsyncDisposable> {
  const ending = new AbortController();
  const options = { schema: objectSchema, signal: ending.signal, onUnreadable: host.progress };
  const watch = (type: ResourceType, client = management): Watched => ({
    client,
    type,
    store: watchObjects(client, type, options),
  });
  const watched = {
    clusters: watch(clusters),
    machines: watch(machines),
    harvesterClusters: watch(harvesterClusters),
    harvesterMachines: watch(harvesterMachines),
    nodes: watch(nodes, workload),
  };
  const core = { host, ...watched };
  const stores = Object.values(watched).map(({ store }) => store);
  await Promise.all(stores.map(({ synced }) => synced));
  // There are few objects, so every change reconciles all of them.
  const worker = startKeyedWorker({
    clock: host.clock,
    concurrency: 1,
    onError: (_, error) => {
      if (!isKubeError(error, "conflict", "notFound")) host.progress(`simulated core: ${String(error)}`);
    },
    run: async () => {
      for (const cluster of core.clusters.store.values()) await reconcileCluster(core, cluster);
      for (const machine of core.machines.store.values()) await reconcileMachine(core, machine);
      return undefined;
    },
  });
  for (const store of stores) store.onChange(() => worker.request("all"));
  worker.request("all");
  return {
    [Symbol.asyncDispose]: async () => {
      await worker.stop();
      ending.abort(new Error("the simulated core was stopped"));
    },
  };
}

async function reconcileCluster(core: Core, cluster: CoreObject): Promise<void> {
  const { name, namespace, deletionTimestamp } = cluster.metadata;
  const infrastructure = infrastructureOf(core.harvesterClusters, cluster);
  if (deletionTimestamp !== undefined) {
    const members = [...core.machines.store.values()].filter(
      ({ metadata, spec }) => metadata.namespace === namespace && spec.clusterName === name,
    );
    for (const machine of members) await remove(core.machines, machine);
    if (members.length > 0) return;
    if (infrastructure !== undefined) return remove(core.harvesterClusters, infrastructure);
    return setFinalizer(core.clusters, cluster, false);
  }
  await setFinalizer(core.clusters, cluster, true);
  if (infrastructure === undefined) return;
  await adopt(core.harvesterClusters, infrastructure, cluster);
  if (infrastructure.status.initialization?.provisioned !== true) return;
  const { controlPlaneEndpoint } = infrastructure.spec;
  await patch(core.clusters, cluster, { spec: { controlPlaneEndpoint } });
  await patch(core.clusters, cluster, { status: { initialization: { infrastructureProvisioned: true } } });
}

async function reconcileMachine(core: Core, machine: CoreObject): Promise<void> {
  const infrastructure = infrastructureOf(core.harvesterMachines, machine);
  const providerID = infrastructure?.spec.providerID ?? machine.spec.providerID;
  const node = [...core.nodes.store.values()].find(
    ({ spec }) => providerID !== undefined && spec.providerID === providerID,
  );
  if (machine.metadata.deletionTimestamp !== undefined) {
    if (Object.keys(machine.metadata.annotations ?? {}).some((key) => key.startsWith(PRE_TERMINATE_HOOK)))
      return reportDeleting(core, machine, "WaitingForPreTerminateHook");
    if (infrastructure !== undefined) {
      await reportDeleting(core, machine, "WaitingForInfrastructureDeletion");
      return remove(core.harvesterMachines, infrastructure);
    }
    if (node !== undefined) await remove(core.nodes, node);
    return setFinalizer(core.machines, machine, false);
  }
  await setFinalizer(core.machines, machine, true);
  if (infrastructure === undefined) return;
  await adopt(core.harvesterMachines, infrastructure, machine);
  if (infrastructure.status.initialization?.provisioned !== true) return;
  await patch(core.machines, machine, { spec: { providerID } });
  const { addresses } = infrastructure.status;
  const nodeRef = node && { name: node.metadata.name };
  const initialization = { infrastructureProvisioned: true };
  await patch(core.machines, machine, { status: { initialization, addresses, nodeRef } });
}

function infrastructureOf({ store }: Watched, { metadata, spec }: CoreObject): CoreObject | undefined {
  return store.get(keyOf({ namespace: metadata.namespace, name: spec.infrastructureRef?.name ?? "" }));
}

/** The API server drops a patch that changes nothing, so it causes no further reconcile. */
async function patch(
  { client, type, store }: Watched,
  { metadata }: KubeObject,
  change: Readonly<Record<string, unknown>>,
): Promise<void> {
  const options = "status" in change ? ({ subresource: "status" } as const) : {};
  store.put(await client.mergePatch(type, metadata, change, options));
}

async function adopt(watched: Watched, object: CoreObject, owner: CoreObject): Promise<void> {
  if (object.metadata.ownerReferences !== undefined) return;
  const { apiVersion, kind, metadata } = owner;
  const reference = { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true };
  await patch(watched, object, { metadata: { ownerReferences: [reference] } });
}

async function setFinalizer(watched: Watched, object: CoreObject, isWanted: boolean): Promise<void> {
  const { finalizers = [], resourceVersion } = object.metadata;
  if (finalizers.includes(FINALIZER) === isWanted) return;
  const next = isWanted ? [...finalizers, FINALIZER] : finalizers.filter((each) => each !== FINALIZER);
  await patch(watched, object, { metadata: { resourceVersion, finalizers: next } });
}

async function remove({ client, type }: Watched, { metadata }: CoreObject): Promise<void> {
  if (metadata.deletionTimestamp === undefined) await client.delete(type, metadata, { uid: metadata.uid });
}

async function reportDeleting(core: Core, machine: CoreObject, reason: string): Promise<void> {
  const { conditions } = machine.status;
  if (conditions.some((each) => each.type === "Deleting" && each.reason === reason)) return;
  const lastTransitionTime = new Date(core.host.clock.now()).toISOString();
  const deleting = { type: "Deleting", status: "True", reason, message: "", lastTransitionTime };
  await patch(core.machines, machine, {
    metadata: { resourceVersion: machine.metadata.resourceVersion },
    status: { conditions: [...conditions.filter(({ type }) => type !== "Deleting"), deleting] },
  });
}
