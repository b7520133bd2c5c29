import { whatIsReal } from "#cli/demo/demo-lab.ts";
import { keepDemo } from "#cli/demo/kept.ts";
import { leftovers } from "#cli/demo/leftovers.ts";
import { progressLines } from "#cli/demo/progress.ts";
import { resultOf } from "#cli/demo/result.ts";
import { openSession } from "#cli/demo/session.ts";
import { parts, runPart } from "#cli/demo/story/story.ts";
import { viewLab } from "#cli/view/view-lab.ts";
import { prepareDemo } from "#lab/control-plane/demo-programs.ts";
import { FAST_TIMES, REALISTIC_TIMES, type SimulatorTimes } from "#lab/harvester/times.ts";
import type { Lab } from "#lab/lab.ts";
import type { RunningOperator } from "#operator/operator.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface DemoOptions {
  readonly json?: boolean;
  readonly keep?: boolean;
  readonly realCore?: boolean;
  readonly realistic?: boolean;
  /** URL or path of an archive of a release. */
  readonly programs?: string;
  readonly view?: boolean;
}

/** VMs that take long enough to be watched. */
const WATCHABLE_TIMES: SimulatorTimes = {
  ...FAST_TIMES,
  vmiAfterMs: 200,
  runningAfterMs: 1_500,
  addressAfterMs: 700,
  stopAfterMs: 1_000,
  nodeAfterMs: 1_500,
};

/** Starts the lab and runs the story. With `keep` it brings up a cluster instead and stays. */
export async function runDemo(options: DemoOptions, terminal: Terminal): Promise<void> {
  const { clock, environment } = terminal;
  const lines = progressLines(terminal);
  const host = { environment, clock, progress: lines.detail };
  const pace =
    options.realistic === true
      ? { times: REALISTIC_TIMES, timeoutMs: 400_000 }
      : { times: WATCHABLE_TIMES, timeoutMs: 120_000 };
  const command = environment.get("npm_lifecycle_event") === "demo" ? "npm run demo --" : "capfn demo";
  lines.headline("Starting three Kubernetes API servers, a simulated Harvester and capfn");
  const { hasRealCore } = await prepareDemo(host, {
    archive: options.programs ?? environment.get("CAPFN_DEMO_PROGRAMS"),
    needsCore: options.keep === true || options.realCore === true,
  });
  const show =
    options.view === true ? (lab: Lab, hub: RunningOperator) => viewLab(lab, hub, terminal) : undefined;
  if (options.keep === true) return keepDemo({ host, lines, show, ...pace }, terminal);

  await using stack = new AsyncDisposableStack();
  const choice = { hasRealCore, prefersRealHarvester: true, ...pace };
  const session = stack.use(await openSession(choice, terminal, lines));
  const page = await show?.(session.lab, session.hub);
  stack.defer(() => page?.close());
  for (const line of whatIsReal(session.lab, hasRealCore)) lines.detail(line);
  if (!hasRealCore)
    lines.detail(
      `The lab does the part of Cluster API's core; \`${command} --real-core\` builds the real one.`,
    );
  lines.detail(
    "Each step is one line: the event, the function that it woke, the outcome, the time, the object.",
  );
  for (const part of Object.values(parts)) await runPart(session, part);

  const left = await leftovers(session.lab, clock);
  if (left.length === 0) terminal.say(nextCommands(command));
  if (options.json === true) terminal.print(JSON.stringify(await resultOf(session, left)));
  if (left.length > 0) throw new Error(`left behind: ${left.join(", ")}`);
}

function nextCommands(command: string): string {
  const next = [
    ["--keep", "keep a cluster running, and try kubectl and capfn on it"],
    ["--view", "watch this story in a browser"],
    ["--on incus", "create a real cluster in containers (root on Debian 12)"],
  ] as const;
  return `\nTry next:\n${next.map(([flag, what]) => `  ${command} ${flag.padEnd(12)} # ${what}`).join("\n")}`;
}
