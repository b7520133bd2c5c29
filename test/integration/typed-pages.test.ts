import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { clusterProgram } from "#test/e2e/cluster/programs.ts";
import { endCapfn, type RunningCommand, startCapfn } from "#test/support/command-line.ts";
import { testHost } from "#test/support/control-planes.ts";
import { commandsOf, newestBackup, type Typed, typist } from "#test/support/typed-pages.ts";

/** What the demo cannot show. Whatever is not typed is printed with its reason. */
const untyped: readonly (readonly [RegExp, string])[] = [
  [/^helm |deployment\/capfn-hub|^capfn run /, "capfn runs in the process of the demo"],
  [/^clusterctl |new\.yaml|old\.txt|clusterclass --all/, "it takes another management cluster"],
  [/harvesterippool /, "the demo has no HarvesterIPPool"],
];

/** Machines of the pages are those of somebody else. */
const MACHINE = /\b(?:demo-workers-[a-z0-9]{5}(?:-[a-z0-9]{5})?|worker-1)\b/g;
const BACKUP = /\bcapfn-backup-\d{8}-\d{6}\b/g;

let demo: RunningCommand;
let folder: string;
let type: (command: string) => Promise<Typed>;

/** Types a command as it is on a page, but for names that only its reader can know. */
async function typed(command: string): Promise<string> {
  let text = command.replaceAll("/var/backups/", "");
  if (text.search(MACHINE) >= 0) {
    const { output } = await type(
      "kubectl -n demo get machines -l cluster.x-k8s.io/deployment-name=demo-workers --sort-by=.metadata.creationTimestamp -o name",
    );
    text = text.replaceAll(MACHINE, output.trim().split("\n").at(-1)?.split("/")[1] ?? "");
  }
  text = text.replaceAll(BACKUP, newestBackup(folder) ?? "");
  // Who watches ends it at some time.
  const isEndless = /\s--watch\b/.test(text);
  const { code, output } = await type(isEndless ? `timeout 3 ${text} || [ $? = 124 ]` : text);
  // Steps of an installation that the demo has taken already.
  const isDone = /\(AlreadyExists\)/.test(output);
  expect(isDone ? 0 : code, `${text}\n${output}`).toBe(0);
  return output;
}

async function typePage(path: string, wanted: (command: string) => boolean = () => true): Promise<void> {
  const commands = commandsOf(path);
  expect(commands.length).toBeGreaterThan(0);
  for (const command of commands.filter(wanted)) {
    const reason = untyped.find(([pattern]) => pattern.test(command))?.[1];
    if (reason === undefined) await typed(command);
    else process.stderr.write(`${path}: not typed, because ${reason}: ${command}\n`);
  }
}

beforeAll(async () => {
  const kubectl = await clusterProgram(testHost(), "kubectl");
  demo = startCapfn("demo", "--keep");
  const last = /^ +cd (\S+)$/m;
  // Once more on a machine that much else runs on.
  const [, there = ""] = await demo.line(last).catch(() => demo.line(last));
  const [, kubeconfig = ""] = await demo.line(/^ +export KUBECONFIG=(\S+)$/m);
  folder = there;
  type = await typist(folder, { kubeconfig, kubectl });
}, 400_000);

afterAll(async () => {
  demo.process.kill("SIGINT");
  await demo.ended;
  endCapfn();
});

const isOfClass = (command: string): boolean =>
  command.includes("/spec/topology") || command.includes('"topology"');

describe("what the pages say, typed against capfn demo --keep", { timeout: 400_000 }, () => {
  it.each(["stuck-machine", "parked-work"])("works on docs/tasks/%s.md", (page) =>
    typePage(`docs/tasks/${page}.md`),
  );

  it("makes a backup and restores it", async () => {
    const page = "docs/tasks/backup.md";
    const isRestore = (command: string): boolean => command.startsWith("capfn restore");
    await typePage(page, (command) => !isRestore(command));
    // The page restores into another management cluster; where the clusters are still there, they have to be paused.
    const pause = (paused: boolean) =>
      typed(`kubectl -n demo patch cluster demo --type merge -p '{"spec":{"paused":${paused}}}'`);
    await pause(true);
    await typePage(page, isRestore);
    await pause(false);
  });

  // Before any rollout, which might delete just the machine that is given up.
  it("deletes machines", async () => {
    await typePage("docs/tasks/deleting.md");
    // A machine that is given up would leave its address in the pool, which the next page deletes.
    await typed("kubectl -n demo annotate harvestermachines --all capfn.dev/abandon-external-");
  });

  it("scales and changes machines of a cluster of objects of its own", () =>
    typePage("docs/tasks/scaling-and-upgrading.md", (command) => !isOfClass(command)));

  it("makes a first cluster and clears it away", () => typePage("docs/tasks/first-cluster.md"));

  it("makes a cluster by the quick start, changes it in every way there is, and deletes it", async () => {
    const page = "docs/quick-start.md";
    const isEnd = (command: string): boolean => /\bdelete (?:cluster|namespace)\b/.test(command);
    await typePage(page, (command) => !isEnd(command));
    // The page on changes calls the cluster demo.
    for (const command of commandsOf("docs/tasks/scaling-and-upgrading.md").filter(isOfClass))
      await typed(command.replace("-n demo patch cluster demo", "-n first patch cluster first"));
    await typePage(page, isEnd);
  });
});
