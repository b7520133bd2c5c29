import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import * as z from "zod";
import { clusterKubeconfig } from "#cli/kubeconfig/cluster-kubeconfig.ts";
import { startManagement } from "#lab/cluster-api/management.ts";
import { NAMESPACE } from "#lab/cluster-api/names.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { kubectlProgram } from "#lab/control-plane/node-programs.ts";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { machineImage } from "#lab/incus/machine-image.ts";
import { IDENTITY } from "#lab/incus/objects.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { namespaces, secrets } from "#platform/kube/resources.ts";

const run = promisify(execFile);

const PROJECT = "demo";

const instancesSchema = z.array(z.looseObject({ name: z.string(), status: z.string() }));

/** A real LXD, and a management cluster with Cluster API, its kubeadm providers and capfn. All ends with it. */
export interface DemoStage extends AsyncDisposable {
  readonly client: KubeClient;
  readonly plane: ControlPlane;
  /** Of Kubernetes in the image that nodes are made of. */
  readonly version: string;
  /** Names of the instances on the server. */
  instances(): Promise<readonly string[]>;
  /** Stops and deletes an instance, as a person might by mistake. */
  kill(name: string): Promise<void>;
  /** Writes the cluster's kubeconfig where only its owner can read it; resolves to its path. */
  kubeconfig(cluster: string): Promise<string>;
  /** What kubectl prints. */
  kubectl(...args: readonly string[]): Promise<string>;
}

/** @param tree what `lxdLabHere` has found */
export async function openDemoStage(host: ControlPlaneHost, tree: string): Promise<DemoStage> {
  const image = await machineImage(host);
  await using stack = new AsyncDisposableStack();
  host.progress("starting LXD in a network of its own, from which no way leads out");
  const server = stack.use(await startLxdLab(tree, { pool: "btrfs" }));
  host.progress("giving it the image that nodes are made of");
  await server.addImage(image.alias, image.file);
  host.progress(
    "starting a management cluster: etcd, kube-apiserver, Cluster API with its kubeadm providers, capfn",
  );
  const { client, plane } = stack.use(await startManagement(host, "demo", ["incus"]));
  await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } });
  const identity = await projectWithIdentity(server, PROJECT);
  await client.create(secrets, identitySecret(identity, { namespace: NAMESPACE, name: IDENTITY }));
  const kubectl = await kubectlProgram(host);
  const running = stack.move();
  return {
    client,
    plane,
    version: image.version,
    instances: () => instancesOn(server),
    kill: async (name) => {
      await server.call("PUT", `/instances/${name}/state?project=${PROJECT}`, {
        action: "stop",
        force: true,
      });
      await server.call("DELETE", `/instances/${name}?project=${PROJECT}`);
    },
    kubeconfig: async (cluster) => {
      const path = join(plane.directory, `${cluster}.kubeconfig`);
      const text = await clusterKubeconfig(client, { namespace: NAMESPACE, name: cluster });
      await writeFile(path, text, { mode: 0o600 });
      return path;
    },
    kubectl: async (...args) => (await run(kubectl, args)).stdout.trimEnd(),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function instancesOn(server: LxdLab): Promise<readonly string[]> {
  const found = instancesSchema.parse(await server.call("GET", `/instances?recursion=1&project=${PROJECT}`));
  return found.map(({ name }) => name).toSorted();
}
