import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { filesOf, setNames } from "#cli/manifests/sets.ts";
import { projectFiles } from "#platform/project-files.ts";
import { commandHere } from "#test/support/command-here.ts";
import { repository } from "#test/support/documentation.ts";

/** What stands between the lines that begin a document. */
const documentsOf = (text: string) => text.split(/^---\n/m).slice(1);

test("every set prints documents that stay apart when they are joined", async () => {
  const files = await projectFiles();
  for (const name of setNames) expect([...filesOf([name], files)], name).not.toEqual([]);
  const { stdout } = await commandHere("manifests", "harvester", "examples", "dashboards");
  expect(stdout).toMatch(/^---\n/);
  const kinds = documentsOf(stdout).map((text) => /^kind: (.*)/m.exec(text)?.[1]);
  expect(kinds.slice(0, 5)).toEqual([
    "VirtualMachineImage",
    "KeyPair",
    "IPPool",
    "Cluster",
    "HarvesterCluster",
  ]);
  expect(kinds.slice(-3)).toEqual(["ConfigMap", "ConfigMap", "ConfigMap"]);
});

test("sets are printed together, each file once, with the image that is named", async () => {
  const image = "registry.example.com/capfn:1";
  const { stdout } = await commandHere("manifests", "crds", "keda", "rbac", "--image", image);
  const documents = documentsOf(stdout);
  expect(documents[0]).toMatch(/^kind: CustomResourceDefinition$/m);
  expect(new Set(documents).size).toBe(documents.length);
  expect([...new Set(stdout.match(/(?<= image: ).*/g))]).toEqual([image]);
});

test("resource types come with the rights that Cluster API needs on them", async () => {
  const { stdout } = await commandHere("manifests", "crds");
  expect(stdout).toContain("cluster.x-k8s.io/aggregate-to-manager");
});

test("files are written as the repository has them", async () => {
  const folder = await mkdtemp(join(tmpdir(), "capfn-manifests-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await commandHere("manifests", "examples", "--output", join(folder, "new"));
  expect(await readdir(join(folder, "new"))).toEqual(["cluster.yaml", "workers.yaml"]);
  expect(await readFile(join(folder, "new", "cluster.yaml"), "utf8")).toBe(
    await readFile(join(repository, "docs/examples/cluster.yaml"), "utf8"),
  );
});

test("a set that does not exist is told with those that do", async () => {
  const { code, stderr } = await commandHere("manifests", "crd");
  expect(code).toBe(1);
  expect(stderr).toMatch(/There is no set "crd".*\n +crds +capfn's resource types/);
  expect((await commandHere("manifests")).stdout).toMatch(/^ +crds +capfn's resource types/);
});

test("with --on incus the sets are those for LXD and Incus, and both hypervisors can be named", async () => {
  const sets = ["crds", "admission", "in-process", "cluster-class"];
  const { stdout } = await commandHere("manifests", ...sets, "--on", "incus");
  for (const name of ["lxcmachines.infrastructure", "remediationrequests.capfn.dev", "capfn-lxcclusters"])
    expect(stdout).toContain(`\n  name: ${name}`);
  expect(stdout).toContain("name: capn-v1beta2\n");
  expect(stdout).not.toMatch(/name: (?:capfn-)?harvester/);
  expect([...new Set(stdout.match(/--on=\w+/g))]).toEqual(["--on=incus"]);
  const both = await commandHere("manifests", ...sets, "--on", "harvester", "incus");
  expect(both.stdout).toContain("\n  name: harvestermachines.infrastructure");
  for (const plural of ["harvestermachines", "lxcmachines"])
    expect(both.stdout).toContain(`- ${plural}/status\n`);
  expect([...new Set(both.stdout.match(/--on=\w+/g))]).toEqual(["--on=harvester", "--on=incus"]);
});

test("a set that has nothing for LXD and Incus says what to take instead", async () => {
  const { code, stdout, stderr } = await commandHere("manifests", "crds", "keda", "--on", "incus");
  expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
  expect(stderr).toMatch(/set keda is for Harvester only; .*hypervisors\.incus=true/);
});
