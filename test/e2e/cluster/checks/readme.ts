import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { up } from "#cli/demo/witness.ts";
import { ACT_MS, watched, withoutCluster } from "#test/e2e/cluster/checks/workers.ts";
import { run } from "#test/e2e/cluster/machine/command.ts";
import { clusterProgram } from "#test/e2e/cluster/programs.ts";
import type { Stage } from "#test/e2e/cluster/stage-on.ts";
import type { Scenario } from "#test/e2e/scenario.ts";
import { claim } from "#test/e2e/until.ts";

const root = join(import.meta.dirname, "..", "..", "..", "..");

/** There is no registry, so the image is loaded onto the node instead. */
const PUSH = /^docker push (\S+)$/;

/** What a person reads first, done as it is printed. */
export const readme: Scenario<Stage> = {
  name: "readme",
  summary:
    "the lines of README, Install on your cluster, as printed; only docker push is replaced, by loading the image onto the node",
  play: async (stage) => {
    const { cluster, host, helm, values } = stage;
    const { node } = cluster;
    if (node === undefined) return "not done: a given cluster's node takes no image from here";
    const lines = installLines(await readFile(join(root, "README.md"), "utf8"));
    claim(
      "README pushes an image",
      lines.some((line) => PUSH.test(line)),
    );
    await helm.uninstall();
    const done: string[] = [];
    try {
      const programs = [await clusterProgram(host, "helm"), await clusterProgram(host, "kubectl")] as const;
      const functions = `helm() { ${programs[0]} "$@"; }\nkubectl() { ${programs[1]} "$@"; }\n`;
      const variables = { ...node.docker.variables, KUBECONFIG: cluster.kubeconfigPath };
      for (const line of lines) {
        const [, image] = PUSH.exec(line) ?? [];
        if (image !== undefined) {
          await node.load([image]);
          continue;
        }
        await run("bash", ["-c", `cd "$0" && ${functions}set -e\n${line}`, root], { variables });
        done.push(line);
      }
      await watched(stage, (witness) => witness.until("three workers are up", up(3), ACT_MS));
    } finally {
      await helm.upgrade(values);
    }
    await withoutCluster(stage);
    return `${done.length} of ${lines.length} lines run as printed; three workers joined`;
  },
};

/** The commands of the section, without what is said beside them. */
export function installLines(text: string): string[] {
  const section = /^## Install on your cluster\n(.*?)(?=^## |$(?![\s\S]))/ms.exec(text)?.[1] ?? "";
  const block = /```sh\n(.*?)```/s.exec(section)?.[1] ?? "";
  const lines = block
    .split("\n")
    .map((line) => line.replace(/\s+#.*$/, "").trim())
    .filter((line) => line !== "");
  if (lines.length === 0) throw new Error("README has no commands below Install on your cluster");
  return lines;
}
