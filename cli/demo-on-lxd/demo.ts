import { progressLines } from "#cli/demo/progress.ts";
import { openDemoStage, type DemoStage } from "#cli/demo-on-lxd/stage.ts";
import { factsOf, settled } from "#cli/demo-on-lxd/story.ts";
import { NAMESPACE, workersOf } from "#lab/cluster-api/names.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { clusterObjects } from "#lab/incus/objects.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import {
  clusters,
  lxcClusters,
  lxcMachines,
  machineDeployments,
  machines,
} from "#platform/kube/resources.ts";
import { sleep } from "#platform/process/clock.ts";
import type { Terminal } from "#platform/terminal.ts";

interface DemoFlags {
  readonly json?: boolean;
  readonly keep?: boolean;
}

const CLUSTER = "demo";
const LOOK_MS = 500;
/** Machines boot one after the other, and others may use the processors too. */
const LONGEST_ACT_MS = 900_000;

/** A machine is replaced when its Node is silent. One that still boots has none yet, and is left alone. */
const healthCheck = kubeObjectManifests(`
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata: { name: ${CLUSTER}, namespace: ${NAMESPACE} }
spec:
  clusterName: ${CLUSTER}
  selector: { matchLabels: { cluster.x-k8s.io/deployment-name: ${workersOf(CLUSTER)} } }
  checks: { unhealthyNodeConditions: [{ type: Ready, status: Unknown, timeoutSeconds: 3 }] }
`);

/** A real cluster in containers of a real LXD: made, scaled, one node lost and replaced, deleted. `tree` is what `lxdLabHere` has found. */
export async function runDemoOnLxd(flags: DemoFlags, terminal: Terminal, tree: string): Promise<void> {
  const { clock, environment } = terminal;
  const lines = progressLines(terminal);
  lines.headline("Starting a real LXD, and a management cluster");
  const host = { environment, clock, progress: lines.detail };
  await using stage = await openDemoStage(host, tree);
  let isOver = false;
  const ended = terminal.ended().then(() => {
    isOver = true;
    lines.headline("Deleting all of it; Ctrl-C again ends at once and leaves files behind");
  });
  const acts: { what: string; seconds: number }[] = [];
  const told = new Set<string>();
  const tellNews = (objects: readonly KubeObject[]): void => {
    for (const { about, text } of factsOf(objects)) {
      if (told.has(`${about} ${text}`)) continue;
      told.add(`${about} ${text}`);
      lines.machine(about, text);
    }
  };
  const act = async (
    { what, how }: { readonly what: string; readonly how: readonly string[] },
    begin: () => Promise<unknown>,
    isDone: (objects: readonly KubeObject[]) => boolean,
  ): Promise<void> => {
    lines.headline(what);
    for (const line of how) lines.detail(line);
    const begunAt = clock.monotonic();
    await begin();
    while (true) {
      if (isOver) throw new Error("the demo was interrupted; nothing is left");
      const objects = await objectsOf(stage);
      tellNews(objects);
      if (isDone(objects)) break;
      if (clock.monotonic() - begunAt > LONGEST_ACT_MS)
        throw new Error(`not reached within ${LONGEST_ACT_MS / 60_000} minutes: ${what}`);
      await sleep(clock, LOOK_MS);
    }
    acts.push({ what, seconds: Math.round((clock.monotonic() - begunAt) / 100) / 10 });
  };
  const has = (count: number) => (objects: readonly KubeObject[]) => {
    const { ready, isWhole } = settled(objects);
    return isWhole && ready.length === count;
  };

  await act(
    {
      what: "A cluster: one control plane machine, one worker",
      how: [
        "Objects of Cluster API describe it. Cluster API asks for machines, and writes what each is to do when it boots.",
        "capfn makes a container on LXD for each machine, and one with haproxy in front. In the containers kubeadm does the rest.",
      ],
    },
    () => installManifests(stage.client, clusterObjects(CLUSTER, stage.version), clock),
    has(2),
  );
  const kubeconfig = await stage.kubeconfig(CLUSTER);
  const showNodes = async (): Promise<void> => {
    terminal.say(
      `\n$ kubectl get nodes\n${await stage.kubectl("--kubeconfig", kubeconfig, "get", "nodes", "-o", "wide")}`,
    );
  };
  await showNodes();
  if (flags.keep === true) {
    terminal.print(
      `export KUBECONFIG=${kubeconfig}   # the cluster\nexport KUBECONFIG=${stage.plane.kubeconfigPath}   # the management cluster`,
    );
    terminal.say("Up until Ctrl-C, which deletes all of it");
    await ended;
    return;
  }

  const scale = (replicas: number) =>
    stage.client.mergePatch(
      machineDeployments,
      { namespace: NAMESPACE, name: workersOf(CLUSTER) },
      { spec: { replicas } },
    );
  await act(
    {
      what: "Scaled to two workers",
      how: [
        "The MachineDeployment is told to have two. It asks for one more machine, which joins by itself.",
      ],
    },
    () => scale(2),
    has(3),
  );
  await installManifests(stage.client, healthCheck, clock);
  const before = settled(await objectsOf(stage)).ready;
  const lost = before.find((name) => name.startsWith(workersOf(CLUSTER))) ?? "";
  await act(
    {
      what: `Somebody deletes the container of ${lost}`,
      how: [
        "LXD tells capfn at once, and capfn tells it on the machine. Kubernetes misses the Node after half a minute.",
        "Then a MachineHealthCheck has the machine replaced.",
      ],
    },
    () => stage.kill(lost),
    (objects) => has(3)(objects) && !settled(objects).ready.includes(lost),
  );
  await showNodes();
  await act(
    {
      what: "The Cluster is deleted",
      how: ["Its machines go with their containers: workers first, then the control plane, then haproxy."],
    },
    () => deleteCluster(stage),
    (objects) => objects.length === 0,
  );
  const left = await stage.instances();
  if (left.length > 0) throw new Error(`left behind on LXD: ${left.join(", ")}`);
  terminal.say("\nNothing is left on LXD. LXD itself, its network and its files go with this command.");
  if (flags.json === true) terminal.print(JSON.stringify({ acts, left }));
}

/** The cluster's objects, in the order in which they come to be. */
async function objectsOf({ client }: Pick<DemoStage, "client">): Promise<readonly KubeObject[]> {
  const found: KubeObject[] = [];
  for (const type of [lxcClusters, machines, lxcMachines, clusters])
    for await (const object of client.list(type, { namespace: NAMESPACE })) found.push(object);
  return found;
}

async function deleteCluster({ client }: Pick<DemoStage, "client">): Promise<void> {
  const found = await client.get(clusters, { namespace: NAMESPACE, name: CLUSTER });
  if (found !== undefined)
    await client.delete(clusters, found.metadata, { uid: found.metadata.uid, propagation: "Background" });
}
