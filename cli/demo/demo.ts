import { Acts } from "#cli/demo/acts.ts";
import { startDemoLab, whatIsReal } from "#cli/demo/demo-lab.ts";
import { keepDemo } from "#cli/demo/kept.ts";
import { leftovers } from "#cli/demo/leftovers.ts";
import { progressLines } from "#cli/demo/progress.ts";
import { report, resultOf } from "#cli/demo/report.ts";
import { prepare } from "#cli/demo/stage.ts";
import { startWitness } from "#cli/demo/witness.ts";
import { viewLab } from "#cli/view/view-lab.ts";
import { memoryLedger } from "#events/sources/memory-ledger.ts";
import { prepareDemo } from "#lab/control-plane/demo-programs.ts";
import { FAST_TIMES, REALISTIC_TIMES, type SimulatorTimes } from "#lab/harvester/times.ts";
import { labUsers, type Lab } from "#lab/lab.ts";
import { startRunningOperator, type RunningOperator } from "#operator/operator.ts";
import { createLog } from "#platform/observability/log.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface DemoOptions {
  readonly json?: boolean;
  readonly keep?: boolean;
  readonly realistic?: boolean;
  /** URL or path of an archive of a release. */
  readonly programs?: string;
  readonly view?: boolean;
}

/** VMs that take long enough to be watched: half a minute in all. */
const WATCHABLE_TIMES: SimulatorTimes = {
  ...FAST_TIMES,
  vmiAfterMs: 200,
  runningAfterMs: 1_500,
  addressAfterMs: 700,
  stopAfterMs: 1_000,
  nodeAfterMs: 1_500,
};

/** Longest one act may take, ms, by the times of the VMs. */
const ACT_MS = { quick: 60_000, realistic: 400_000 };

/** The whole story: start everything, 3 workers, 5, 1, none; then what it cost and whether anything is left. */
export async function runDemo(options: DemoOptions, terminal: Terminal): Promise<void> {
  const { clock, environment } = terminal;
  const lines = progressLines(terminal);
  const host = { environment, clock, progress: lines.detail };
  const isRealistic = options.realistic === true;
  const times = isRealistic ? REALISTIC_TIMES : WATCHABLE_TIMES;
  const timeoutMs = isRealistic ? ACT_MS.realistic : ACT_MS.quick;
  lines.headline("Starting control planes, Cluster API core and Harvester");
  await prepareDemo(host, options.programs ?? environment.get("CAPFN_DEMO_PROGRAMS"));
  if (options.keep === true) {
    const show =
      options.view === true ? (lab: Lab, hub: RunningOperator) => viewLab(lab, hub, terminal) : undefined;
    await keepDemo({ host, lines, times, timeoutMs, show }, terminal);
    return;
  }
  await using lab = await startDemoLab(host, { times, core: true, workload: true });
  for (const line of whatIsReal(lab)) lines.detail(line);
  await prepare(lab, clock);
  const running = await startRunningOperator({
    management: lab.management.clientConfigFor(labUsers.capfn),
    clock,
    random: terminal.random,
    log: createLog("error", clock),
    ledger: () => memoryLedger(),
    dispatch: true,
    requestsPerSecond: 200,
  });
  const page = options.view === true ? await viewLab(lab, running, terminal) : undefined;
  const witness = startWitness(lab.client, clock, lines.machine);
  try {
    const acts = new Acts({ lab, witness, clock, timeoutMs, headline: lines.headline });
    await acts.begin();
    await acts.goOn();
    const behind = await leftovers(lab, clock);
    const sightings = [...witness.machines.values()];
    const [creating, deleting] = await acts.costs();
    const result = resultOf({ sightings, left: behind, creating, deleting });
    for (const line of report(result, behind)) terminal.say(line);
    if (options.json === true) terminal.print(JSON.stringify(result));
    if (behind.length > 0) throw new Error(`left behind: ${behind.join(", ")}`);
  } finally {
    witness.stop();
    await page?.close();
    await running.stop();
  }
}
