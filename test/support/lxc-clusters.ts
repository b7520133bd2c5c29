import { connect } from "node:net";
import { etcdSnapshot } from "#functions/cluster-api/etcd-snapshot/function.ts";
import { apiPublish } from "#functions/incus/api-publish/function.ts";
import { balancerConfigure } from "#functions/incus/balancer-configure/function.ts";
import { balancerProvision } from "#functions/incus/balancer-provision/function.ts";
import { identityHoldIncus } from "#functions/incus/identity-hold/function.ts";
import { infrastructureDelete } from "#functions/incus/infrastructure-delete/function.ts";
import { instanceCreate } from "#functions/incus/instance-create/function.ts";
import { instanceDelete } from "#functions/incus/instance-delete/function.ts";
import { instanceObserve } from "#functions/incus/instance-observe/function.ts";
import { serverObserve } from "#functions/incus/server-observe/function.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { KubeObject, ResourceType } from "#platform/kube/resource.ts";
import { clusters, lxcClusters, lxcMachines, machines, secrets } from "#platform/kube/resources.ts";

/** The functions that create and delete clusters on LXD and Incus. */
export const lxcFunctions = [
  identityHoldIncus,
  serverObserve,
  apiPublish,
  balancerProvision,
  balancerConfigure,
  infrastructureDelete,
  instanceCreate,
  instanceObserve,
  instanceDelete,
  // Looks at Clusters, and does nothing for these.
  etcdSnapshot,
];

interface Status {
  readonly ready?: boolean;
  readonly initialization?: { readonly provisioned?: boolean };
  readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  readonly conditions?: readonly {
    readonly type: string;
    readonly reason: string;
    readonly message: string;
  }[];
}

const owner = ({ kind, apiVersion, metadata: { name, uid } }: KubeObject) => ({
  ownerReferences: [{ apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }],
});

/** Writes into a namespace what Cluster API and its kubeadm providers would. Machines belong to the Cluster `demo`, and run the image `tiny`. */
export function playedCore(client: () => KubeClient, namespace: string) {
  const at = (name: string) => ({ namespace, name });

  async function makeMachine(
    name: string,
    labels: object = {},
    bootstrap: object = { dataSecretName: `${name}-data` },
    spec: object = {},
  ): Promise<void> {
    const data = { value: Buffer.from(`#cloud-config\n# of ${name}\nruncmd: []`).toString("base64") };
    await client().create(secrets, { apiVersion: "v1", kind: "Secret", metadata: at(`${name}-data`), data });
    const metadata = { ...at(name), labels: { "cluster.x-k8s.io/cluster-name": "demo", ...labels } };
    const ref = { apiGroup: "infrastructure.cluster.x-k8s.io", kind: "LXCMachine", name };
    const machine = await client().create(machines, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Machine",
      metadata,
      spec: { clusterName: "demo", bootstrap, infrastructureRef: ref },
    });
    await client().create(lxcMachines, {
      apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
      kind: "LXCMachine",
      metadata: { ...metadata, ...owner(machine) },
      spec: { image: { name: "tiny" }, ...spec },
    });
  }

  async function makeCluster(
    name: string,
    identity: string,
    { annotations = {}, spec = {} } = {},
  ): Promise<void> {
    const ref = { apiGroup: "infrastructure.cluster.x-k8s.io", kind: "LXCCluster", name };
    const cluster = await client().create(clusters, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Cluster",
      metadata: at(name),
      spec: { infrastructureRef: ref },
    });
    await client().create(lxcClusters, {
      apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
      kind: "LXCCluster",
      metadata: { ...at(name), ...owner(cluster), annotations },
      spec: {
        secretRef: { name: identity },
        unprivileged: true,
        skipDefaultKubeadmProfile: true,
        loadBalancer: { lxc: { disableHealthzCheck: true, instanceSpec: { image: { name: "haproxy" } } } },
        ...spec,
      },
    });
  }

  return {
    makeMachine,
    makeCluster,
    /** Says on the Cluster that its infrastructure is there; machines wait for that. */
    allowMachines: async (): Promise<void> => {
      const status = { initialization: { infrastructureProvisioned: true } };
      await client().mergePatch(clusters, at("demo"), { status }, { subresource: "status" });
    },
    statusOf: async (type: ResourceType, name: string): Promise<Status> =>
      (await client().get(type, at(name)))?.["status"] ?? {},
    remove: async (type: ResourceType, name: string): Promise<void> => {
      const found = await client().get(type, at(name));
      if (found !== undefined) await client().delete(type, at(name), { uid: found.metadata.uid });
    },
  };
}

/** Whether something takes connections there. */
export function accepts(host: string, port: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port, timeout: 1_000 });
  socket.once("connect", () => resolve(true));
  socket.once("error", () => resolve(false));
  socket.once("timeout", () => resolve(false));
  return promise.finally(() => socket.destroy());
}
