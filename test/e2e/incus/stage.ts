import type { CondaKubernetes } from "#lab/control-plane/conda-kubernetes.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { namespaces, secrets } from "#platform/kube/resources.ts";
import { untilAvailable } from "#test/e2e/contract/machines.ts";
import { startManagement, type OwnManagement } from "#lab/cluster-api/management.ts";
import { NAMESPACE } from "#test/e2e/contract/names.ts";
import { machineImage, type MachineImage } from "#lab/incus/machine-image.ts";
import { ADMIN, clusterObjects, IDENTITY } from "#lab/incus/objects.ts";
import { adminIdentity, identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere, type Daemon } from "#lab/incus/lxd-packages.ts";
import { incusHub, incusRights } from "#test/support/incus-rights.ts";
import { until } from "#test/e2e/until.ts";

/** The project of the server that the identity may use, and no other. */
export const PROJECT = "lab";

export const CLUSTER = "demo";

/** Real machines boot one after the other; it takes a minute where nothing else runs. */
export const BOOTS_MS = 600_000;

/** Of a day. An identity's certificate is due at two thirds of its life. */
const HOURS_OVER = 20;

/** A real LXD or Incus with an image that kubeadm makes nodes of, and a management cluster with Cluster API, its kubeadm providers and capfn. */
export interface OnIncus extends AsyncDisposable {
  readonly host: ControlPlaneHost;
  readonly server: LxdLab;
  /** With the newest Kubernetes that the server has. */
  readonly image: MachineImage;
  /** Where the cluster's objects are. */
  management: OwnManagement;
  /** Resolves when the cluster all scenarios work with is there: a control plane machine and a worker. It is made when it is asked for first. */
  readonly cluster: () => Promise<void>;
  /** Another management cluster with the same on it, started when it is asked for first. */
  readonly target: () => Promise<OwnManagement>;
}

/** capfn has the rights that an installation gives it, and no others. */
const installed = () => ({ account: incusHub, rights: incusRights() });

/** With `older` the cluster begins at that version of Kubernetes. */
export async function openIncus(
  host: ControlPlaneHost,
  daemon: Daemon = "lxd",
  older?: CondaKubernetes,
): Promise<OnIncus> {
  const here = await lxdLabHere(daemon);
  if ("missing" in here) throw new Error(here.missing);
  const { tree } = here;
  const image = await machineImage(host);
  const images = older === undefined ? [image] : [image, await machineImage(host, older)];
  await using stack = new AsyncDisposableStack();
  const starting = await Promise.allSettled([
    startServer(tree, images).then((started) => stack.use(started)),
    startManagement(host, "incus", ["incus"], installed()).then((started) => stack.use(started)),
  ]);
  const failed = starting.find((each) => each.status === "rejected");
  if (failed !== undefined) throw failed.reason;
  const [server, management] = starting.map((each) => each.status === "fulfilled" && each.value) as [
    LxdLab,
    OwnManagement,
  ];
  const { client } = management;
  await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } });
  const identities = [
    [IDENTITY, await projectWithIdentity(server, PROJECT, HOURS_OVER)],
    [ADMIN, await adminIdentity(server, PROJECT)],
  ] as const;
  for (const [name, identity] of identities)
    await client.create(secrets, identitySecret(identity, { namespace: NAMESPACE, name }));
  const cluster = once(async () => {
    await installManifests(client, clusterObjects(CLUSTER, (older ?? image).version), host.clock);
    await untilAvailable(client, { name: CLUSTER, controlPlanes: 1, workers: 1 }, BOOTS_MS);
  });
  const later = stack.use(new AsyncDisposableStack());
  const target = once(async () => later.use(await startManagement(host, "target", ["incus"], installed())));
  const running = stack.move();
  return {
    host,
    management,
    server,
    image,
    cluster,
    target,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/** Images are unpacked at once, not when the first machine needs them. */
async function startServer(tree: string, images: readonly MachineImage[]): Promise<LxdLab> {
  const server = await startLxdLab(tree, { pool: "btrfs" });
  for (const { alias, file } of images) {
    await server.addImage(alias, file);
    await server.call("POST", "/instances", { name: "first", source: { type: "image", alias } });
    await server.call("DELETE", "/instances/first");
  }
  return server;
}

/** An instance on the server. */
export interface LabInstance {
  readonly name: string;
  readonly status: string;
  /** When it was started last. */
  readonly last_used_at: string;
}

export async function instancesOn({ server }: Pick<OnIncus, "server">): Promise<readonly LabInstance[]> {
  const found = (await server.call("GET", `/instances?recursion=1&project=${PROJECT}`)) as LabInstance[];
  return found.toSorted((a, b) => a.name.localeCompare(b.name));
}

/** Stops an instance at once, as a power cut would. */
export async function cutOff({ server }: Pick<OnIncus, "server">, name: string): Promise<void> {
  await server.call("PUT", `/instances/${name}/state?project=${PROJECT}`, { action: "stop", force: true });
}

/** Deletes an instance, as a person might by mistake. */
export function deleteInstance({ server }: Pick<OnIncus, "server">, name: string): Promise<void> {
  return whenStopped(server, name, "DELETE");
}

/** Gives an instance another name, as a person might. */
export function renameInstance({ server }: Pick<OnIncus, "server">, name: string, to: string): Promise<void> {
  return whenStopped(server, name, "POST", { name: to });
}

/** Asks what only a stopped instance allows. One that capfn starts again is quicker at times, and is stopped once more. */
async function whenStopped(server: LxdLab, name: string, method: string, body?: object): Promise<void> {
  await until(`the server takes ${method} of instance ${name}`, async () => {
    await cutOff({ server }, name).catch(() => undefined);
    return server.call(method, `/instances/${name}?project=${PROJECT}`, body).then(
      () => true,
      () => false,
    );
  });
}

function once<T>(make: () => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => (made ??= make());
}
