import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { ProgressLines } from "#cli/demo/progress.ts";
import { addControlPlane, addVersion, applyExample, CLUSTER, NAMESPACE, prepare } from "#cli/demo/stage.ts";
import { until } from "#cli/demo/until.ts";
import { startWitness, up } from "#cli/demo/witness.ts";
import { configMapLedger } from "#events/sources/config-map-ledger.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import type { SimulatorTimes } from "#lab/harvester/times.ts";
import { labUsers, startLab, type Lab } from "#lab/lab.ts";
import { startRke2Providers } from "#lab/rke2/providers.ts";
import { startServers } from "#operator/http/servers.ts";
import { startRunningOperator, type RunningOperator } from "#operator/operator.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { clusters, namespaces } from "#platform/kube/resources.ts";
import { createLog } from "#platform/observability/log.ts";
import { projectFiles } from "#platform/project-files.ts";
import type { Terminal } from "#platform/terminal.ts";

/** Where `capfn why` and `capfn trace` look for a hub, and for what it has stored. */
const HUB_PORT = 9440;
const LEDGER_NAMESPACE = "capfn-system";

/** A Cluster asks for its API server as soon as it has an address, which here takes less than the server needs to be known. */
const LOAD_BALANCER_MS = 1_500;

export interface KeptDemo {
  readonly host: ControlPlaneHost;
  readonly lines: ProgressLines;
  readonly times: SimulatorTimes;
  readonly timeoutMs: number;
  /** Shows the hub in another way, as soon as it runs. */
  readonly show?: ((lab: Lab, hub: RunningOperator) => Promise<{ close(): Promise<void> }>) | undefined;
}

/** Three workers and a control plane, and all that the pages of the documentation need, until the process is asked to end. */
export async function keepDemo(demo: KeptDemo, terminal: Terminal): Promise<void> {
  const { host, lines, timeoutMs } = demo;
  const { clock } = terminal;
  await using stack = new AsyncDisposableStack();
  const lab = stack.use(
    await startLab(host, {
      times: { ...demo.times, loadBalancerAfterMs: LOAD_BALANCER_MS },
      core: "published",
      workload: false,
      accountTokens: true,
      harvester: "strict",
    }),
  );
  const { management } = lab.client;
  const place = { etcd: lab.etcd, guests: lab.simulator, ahead: 2 };
  const { servers } = stack.use(await startRke2Providers(host, management, place));
  await prepare(lab, clock);
  await management.create(namespaces, {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: LEDGER_NAMESPACE },
  });
  const { hub, port } = await startHub(lab, terminal, stack);
  const shown = await demo.show?.(lab, hub);
  stack.defer(() => shown?.close());
  const workload = await servers.serverOf(CLUSTER);
  const nodes = stack.adopt(createKubeClient(workload.clientConfig, { clock }), (client) => client.close());
  const witness = startWitness({ ...lab.client, workload: nodes }, clock, lines.machine);
  stack.defer(() => witness.stop());
  lines.headline("Cluster demo with three workers");
  await applyExample(management, clock, "cluster.yaml", addControlPlane);
  // Cluster API only polls whether workers may follow a control plane that was not ready.
  const isReady = async (): Promise<boolean> => {
    const cluster = await management.get(clusters, { namespace: NAMESPACE, name: CLUSTER });
    return JSON.stringify(cluster?.["status"] ?? {}).includes('"readyReplicas":1');
  };
  await until(clock, "the control plane is ready", isReady, timeoutMs);
  await applyExample(management, clock, "workers.yaml", addVersion);
  await witness.until("three workers up", up(4), timeoutMs);
  await tellWhatIsThere({ lab, workload, port }, terminal);
  await terminal.ended();
}

/** The hub with its ledger and its health address; another port when that is taken. */
async function startHub(
  lab: Lab,
  terminal: Terminal,
  stack: AsyncDisposableStack,
): Promise<{ readonly hub: RunningOperator; readonly port: number }> {
  const { clock, random } = terminal;
  let running: RunningOperator | undefined;
  const open = (port: number) =>
    startServers({
      metricsAddress: undefined,
      metricsProtection: undefined,
      healthAddress: { host: "127.0.0.1", port },
      running: () => running,
      role: () => "leads",
    });
  const servers = await open(HUB_PORT).catch(() => open(0));
  stack.defer(() => servers.close());
  running = await startRunningOperator({
    management: lab.management.clientConfigFor(labUsers.capfn),
    clock,
    random,
    log: createLog("error", clock),
    ledger: (client) => configMapLedger(client, LEDGER_NAMESPACE),
    dispatch: true,
    requestsPerSecond: 200,
  });
  const hub = running;
  stack.defer(() => hub.stop());
  const [address = ""] = servers.addresses;
  return { hub, port: Number(/\d+$/.exec(address)?.[0] ?? HUB_PORT) };
}

interface Kept {
  readonly lab: Lab;
  readonly workload: ControlPlane;
  /** Of the hub's health address. */
  readonly port: number;
}

async function tellWhatIsThere({ lab, workload, port }: Kept, terminal: Terminal): Promise<void> {
  const { management, harvester } = lab;
  const planes = { management, harvester, workload };
  for (const [name, { kubeconfigPath }] of Object.entries(planes))
    terminal.print(`export KUBECONFIG=${kubeconfigPath}   # ${name}`);
  // Goes with the control plane, however this process ends.
  const folder = join(management.directory, "pages");
  const files = [...(await projectFiles()), ["admin-of-harvester.yaml", harvester.kubeconfig] as const];
  for (const [path, text] of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text, { mode: 0o600 });
  }
  const elsewhere =
    port === HUB_PORT
      ? ""
      : `\nPort ${HUB_PORT} is in use: add --hub http://127.0.0.1:${port} to capfn trace.\n`;
  terminal.say(`
Up until Ctrl-C. In another terminal:

  cd ${folder}
  export KUBECONFIG=${management.kubeconfigPath}
  capfn status
  kubectl -n demo scale machinedeployment demo-workers --replicas 5
${elsewhere}
That folder has the files that the documentation names, so you can type the quick start and the task pages there.
Real: etcd, the API servers, Cluster API core, capfn. Simulated: Harvester, its VMs, the providers of RKE2, the kubelets.`);
}
