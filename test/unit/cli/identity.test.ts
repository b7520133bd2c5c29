import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writePrivateFile } from "#cli/identity/delivery.ts";
import { identityDocuments } from "#cli/identity/documents.ts";
import { directServer } from "#cli/identity/kubeconfig.ts";
import { commandHere } from "#test/support/command-here.ts";

test.each([
  ["https://10.0.0.5:6443", "https://10.0.0.5:6443"],
  // What Harvester's own page gives leads through its Rancher.
  ["https://10.0.0.5/k8s/clusters/local", "https://10.0.0.5:6443"],
  ["https://rancher.example.com/k8s/clusters/c-m-x7k2p", undefined],
])("an account of %s is served at %s", (server, direct) => {
  expect(directServer(server)).toBe(direct);
});

test("a file gets the kubeconfig for its owner alone, and somebody's own file stays as it is", async () => {
  const folder = await mkdtemp(join(tmpdir(), "capfn-identity-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, "identity.yaml");
  expect(await writePrivateFile(path, "a: 1\n")).toBe("created");
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(await writePrivateFile(path, "a: 1\n")).toBe("unchanged");
  await writeFile(path, "mine\n");
  await expect(writePrivateFile(path, "a: 1\n")).rejects.toThrow(/something else in it; delete it/);
  expect(await readFile(path, "utf8")).toBe("mine\n");
});

test("two identities share roles and have bindings of their own", () => {
  const of = (targetNamespace: string) =>
    identityDocuments({ name: "capfn", targetNamespace, ingredients: ["default"], cloudProvider: true });
  const names = (kind: RegExp, namespace: string) =>
    of(namespace)
      .filter((each) => kind.test(each.kind))
      .map(({ metadata }) => metadata.name);
  expect(names(/Role$/, "a")).toEqual(names(/Role$/, "b"));
  expect(names(/Binding$/, "a").filter((name) => names(/Binding$/, "b").includes(name))).toEqual([]);
});

test.each([
  ["--project demo", "--project says nothing without --on incus"],
  ["--dry-run", "--target-namespace is missing"],
  [
    "--on incus --socket absent --project demo --output - --dry-run",
    "--dry-run says nothing with --on incus",
  ],
  ["--on incus --socket absent --output -", "--project is missing"],
  ["--on incus --socket absent --project demo", "say where to write the Secret"],
  ["--on incus --socket absent --project demo --output - --server lab:8443", "write https://<host>:8443"],
  ["--on incus --socket absent --project demo --output -", "no LXD or Incus answers you at absent"],
])("identity %s says what to change", async (flags, said) => {
  const { code, stdout, stderr } = await commandHere("identity", ...flags.split(" "));
  expect({ code, stdout, stderr }).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining(said) });
});
