import { execFile } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { identityFinalizer } from "#api/names.ts";
import { secrets } from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { clusterProgram } from "#test/e2e/cluster/programs.ts";
import { privateControlPlane, testHost } from "#test/support/control-planes.ts";
import { deployTool } from "#test/support/deploy-tools.ts";
import { readPage, repository } from "#test/support/documentation.ts";
import { providerCrds } from "#test/support/provider-crds.ts";
import { runnerCrds } from "#test/support/runner-crds.ts";

/** Sections whose commands follow each other on one cluster. */
const sections = ["With Helm", "Upgrading, going back", "Uninstalling", "From CAPHV"];
/** The same, after the release of those before is uninstalled. */
const byKubectl = ["With kubectl", "With the operator of Cluster API"];

/** Commands that are run, or stood in for, by a test of their own. */
const elsewhere: readonly RegExp[] = [
  // npm run e2e -- cluster --only readme: it loads the image onto the node in place of the push.
  /^(npm run image|docker load|docker push) /,
  // test/release/installed.test.ts
  /^npm (pack git\+|install --global \.\/capfn-)/,
  /^kubectl capfn --help$/,
  // test/integration/clusterctl.test.ts
  /^clusterctl /,
  /^kubectl apply -f manifests\/clusterctl\/capiprovider-harvester\.yaml$/,
  // test/release/skaffold.test.ts
  /^skaffold /,
];

/**
 * Asks for objects of every type. A busy API server that deletes a type whose storage nobody has used yet gives up ("storage is (re)initializing"), and looks
 * again after five minutes only.
 */
const LOOK = `kubectl get -A "$(kubectl get crds -o jsonpath='{.items[*].metadata.name}' | tr ' ' ,)"`;

/** The commands of the page by their headings. */
function commands(): Map<string, string[]> {
  const parts = readPage("docs/install.md").text.split(/^## /m).slice(1);
  return new Map(
    parts.map((section) => {
      const [heading = ""] = section.split("\n");
      const blocks = [...section.matchAll(/^```sh\n(.*?)^```$/gms)];
      return [heading, blocks.flatMap(([, text = ""]) => text.trim().split("\n"))];
    }),
  );
}

describe("the commands of docs/install.md", () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "capfn-install-"));
    await mkdir(join(folder, "bin"));
    await symlink(await deployTool("helm"), join(folder, "bin", "helm"));
    await symlink(await clusterProgram(testHost(), "kubectl"), join(folder, "bin", "kubectl"));
    for (const name of ["chart", "manifests"]) await symlink(join(repository, name), join(folder, name));
    const values = {
      replicas: 1,
      webhooks: { enabled: true },
      serviceAccount: { create: true, name: "caphv" },
    };
    await writeFile(join(folder, "caphv-values.yaml"), JSON.stringify(values));
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  it("are each run here, or by a test that is named here", () => {
    const here = new Set([...sections, ...byKubectl]);
    const left = [...commands()]
      .filter(([heading]) => !here.has(heading))
      .flatMap(([, lines]) => lines)
      .filter((line) => !elsewhere.some((pattern) => pattern.test(line)));
    expect(left).toEqual([]);
  });

  it("are run as printed, one after the other", { timeout: 900_000 }, async () => {
    const plane = await privateControlPlane({ name: "install" }, [
      ...(await runnerCrds()),
      ...(await providerCrds()),
    ]);
    onTestFinished(() => plane.stop());
    const env = {
      PATH: [join(folder, "bin"), process.env["PATH"]].join(delimiter),
      HOME: folder,
      KUBECONFIG: plane.kubeconfigPath,
    };
    const follow = async (lines: readonly string[]): Promise<void> => {
      const run = (line: string) =>
        promisify(execFile)("bash", ["-c", line], { cwd: folder, env, maxBuffer: 1 << 26 });
      for (const line of lines) {
        if (/^kubectl delete .*crds/.test(line)) await run(LOOK);
        await run(line);
      }
    };
    const linesOf = (heading: string): string[] => commands().get(heading) ?? [];
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace: "default", name: "harvester" },
    };
    const finalizers = ["others.example/keep", identityFinalizer];
    const client = createKubeClient(plane.clientConfig, { clock: systemClock() });
    onTestFinished(() => client.close());
    await client.create(secrets, { ...secret, metadata: { ...secret.metadata, finalizers } });
    await follow(sections.flatMap(linesOf));
    expect((await client.get(secrets, secret.metadata))?.metadata.finalizers).toEqual([
      "others.example/keep",
    ]);
    await follow(["helm uninstall capfn --namespace capfn-system", ...byKubectl.flatMap(linesOf)]);
  });
});
