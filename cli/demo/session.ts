import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Span } from "#cli/demo/cost.ts";
import { startDemoLab } from "#cli/demo/demo-lab.ts";
import type { ProgressLines } from "#cli/demo/progress.ts";
import { NAMESPACE, prepare } from "#cli/demo/stage.ts";
import { until } from "#cli/demo/until.ts";
import { startWitness, type Witness } from "#cli/demo/witness.ts";
import { memoryLedger } from "#events/sources/memory-ledger.ts";
import { startSimulatedCore } from "#lab/cluster-api/simulated-core.ts";
import { type EtcdQuorum, startEtcdQuorum } from "#lab/control-plane/etcd-quorum.ts";
import { freePort } from "#lab/control-plane/free-ports.ts";
import type { SimulatorTimes } from "#lab/harvester/times.ts";
import { type Lab, labUsers } from "#lab/lab.ts";
import { startIngress } from "#operator/http/ingress.ts";
import { type RunningOperator, startRunningOperator } from "#operator/operator.ts";
import { untilQuiet } from "#operator/quiet.ts";
import { createLog } from "#platform/observability/log.ts";
import type { Terminal } from "#platform/terminal.ts";

/** The machines of the demo's control plane, and their etcd members. */
export const CONTROL_PLANE = ["control-plane-1", "control-plane-2", "control-plane-3"] as const;

export interface SessionOptions {
  readonly hasRealCore: boolean;
  /** Whether Harvester's own programs run, if they are built. */
  readonly prefersRealHarvester: boolean;
  readonly times: SimulatorTimes;
  /** Limit of each wait. */
  readonly timeoutMs: number;
}

/** Everything that runs during the demo's story. */
export interface Session extends AsyncDisposable {
  readonly terminal: Terminal;
  readonly lines: ProgressLines;
  readonly lab: Lab;
  readonly hub: RunningOperator;
  readonly witness: Witness;
  readonly etcd: EtcdQuorum;
  /** The flags with which a command reaches the hub's ingress. */
  readonly ingress: { readonly hub: string; readonly tokenFile: string };
  /** When workers were created and deleted. `--json` counts capfn's requests within these spans. */
  readonly spans: { readonly creating: Span[]; readonly deleting: Span[] };
  until(what: string, holds: () => Promise<boolean> | boolean): Promise<void>;
  /** Resolves when no function has run or been queued for a moment. */
  untilIdle(): Promise<void>;
}

/** Starts the lab and a hub whose steps are printed. */
export async function openSession(
  options: SessionOptions,
  terminal: Terminal,
  lines: ProgressLines,
): Promise<Session> {
  const { clock, environment, random } = terminal;
  const host = { environment, clock, progress: lines.detail };
  await using stack = new AsyncDisposableStack();
  const { times, hasRealCore, prefersRealHarvester, timeoutMs } = options;
  const etcd = stack.use(await startEtcdQuorum(host, CONTROL_PLANE));
  const labOptions = { times, core: hasRealCore, workload: true };
  const lab = stack.use(await startDemoLab(host, labOptions, prefersRealHarvester));
  const { workload } = lab.client;
  if (!hasRealCore && workload !== undefined)
    stack.use(await startSimulatedCore(host, { ...lab.client, workload }));
  // The story adds the kubeconfig later, as a control plane provider does.
  await prepare({ ...lab, workload: undefined }, clock);

  const management = lab.management.clientConfigFor(labUsers.capfn);
  const process = { management, clock, random, log: createLog("error", clock) };
  const hub = await startRunningOperator({
    ...process,
    ledger: () => memoryLedger(),
    dispatch: true,
    requestsPerSecond: 200,
    broadcast: { observe: (event) => void (event.kind === "outcome" && lines.step(event)) },
  });
  stack.defer(() => hub.stop());

  const { ingressConfig, tokenFile } = await writeIngressConfig(lab.management.directory);
  const ingressBindAddress = `127.0.0.1:${await freePort()}`;
  const flags = { ingressBindAddress, ingressConfig, ledgerNamespace: NAMESPACE, requestRate: 200 };
  const ingress = await startIngress(flags, { ...process, running: () => hub });
  stack.defer(() => ingress?.close());

  const witness = stack.adopt(
    startWitness(lab.client, clock, () => undefined, lines.machine),
    (started) => started.stop(),
  );
  const running = stack.move();
  return {
    terminal,
    lines,
    lab,
    hub,
    witness,
    etcd,
    ingress: { hub: `http://${ingressBindAddress}`, tokenFile },
    spans: { creating: [], deleting: [] },
    until: (what, holds) => until(clock, what, holds, timeoutMs),
    untilIdle: async () => {
      if (!(await untilQuiet(hub.operator, clock, { quietMs: 700, timeoutMs })))
        throw new Error(`functions still run after ${timeoutMs / 1000} s`);
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function writeIngressConfig(directory: string) {
  const tokenFile = join(directory, "alertmanager.token");
  const ingressConfig = join(directory, "ingress.yaml");
  await writeFile(tokenFile, randomBytes(16).toString("hex"), { mode: 0o600 });
  const senders = [{ name: "alertmanager", tokenFile, paths: ["/alerts"] }];
  // capfn leaves a machine alone after its start, for the longer of these two times. By default that is ten minutes.
  const remediation = { stepTimeoutSeconds: 10, cooldownSeconds: 0 };
  await writeFile(ingressConfig, stringify({ senders, remediation }));
  return { ingressConfig, tokenFile };
}
