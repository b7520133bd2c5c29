import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as z from "zod";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { clusters, ipPools, keyPairs, secrets, virtualMachineImages } from "#platform/kube/resources.ts";
import { commandHere } from "#test/support/command-here.ts";
import {
  clientOf,
  kubeconfigOf,
  newNamespace,
  sharedHarvester,
  sharedManagement,
} from "#test/support/control-planes.ts";
import { simulatedHarvester, type SimulatedHarvester } from "#test/support/simulated-harvester.ts";

const management = clientOf(sharedManagement());
const stack = new AsyncDisposableStack();
let harvester: SimulatedHarvester;
let folder = "";
let namespace = "";
let choice: string[] = [];

beforeAll(async () => {
  stack.defer(() => management.close());
  harvester = stack.use(await simulatedHarvester());
  folder = await mkdtemp(join(tmpdir(), "capfn-check-"));
  stack.defer(() => rm(folder, { recursive: true }));
  namespace = await newNamespace(management, "check");
  await writeFile(join(folder, "management"), kubeconfigOf(sharedManagement(), "admin"), { mode: 0o600 });
  await writeFile(join(folder, "admin"), kubeconfigOf(sharedHarvester(), "admin"), { mode: 0o600 });
  choice = ["--kubeconfig", join(folder, "management"), "-n", namespace];
});
afterAll(() => stack.disposeAsync());

/** With images, key pairs and pools in the namespace of this test. */
const identity = (...more: string[]) => {
  const target = ["--target-namespace", harvester.namespace, "--ingredients", harvester.namespace];
  return commandHere("identity", "--harvester-kubeconfig", join(folder, "admin"), ...target, ...more);
};

it("an identity is made once, with the rights that a check then finds", async () => {
  const made = await identity("--apply-to-management", ...choice);
  expect(made).toMatchObject({ code: 0, stdout: "" });
  const stored = await management.get(secrets, { namespace, name: "harvester-identity" });
  const { data } = z.looseObject({ data: z.object({ kubeconfig: z.string() }) }).parse(stored);
  const kubeconfig = Buffer.from(data.kubeconfig, "base64").toString();
  const { token } = parseKubeconfig(kubeconfig, "harvester");
  expect(made.stderr).not.toContain(String(token));

  const file = join(folder, "identity.yaml");
  const again = await identity("--apply-to-management", ...choice, "--output", file);
  const fates = again.stderr
    .trim()
    .split("\n")
    .map((line) => line.split(": ").at(-1));
  expect(new Set(fates.slice(0, -1))).toEqual(new Set(["unchanged"]));
  expect(await readFile(file, "utf8")).toBe(kubeconfig);

  const name = `${harvester.namespace}-vms`;
  const things = ["--target-namespace", harvester.namespace, "--image", "leap-15", "--ssh-keypair", "demo"];
  const check = () =>
    commandHere("check", ...choice, "--identity-secret", "harvester-identity", ...things, "--ip-pool", name);
  const before = await check();
  expect(before.code).toBe(1);
  expect(before.stdout).toMatch(/FAILED +image leap-15: there is none/);
  expect(before.stdout).toMatch(/FAILED +key pair demo: there is none/);
  expect(before.stdout).toMatch(/FAILED +IPPool .*: it does not exist/);
  expect(before.stdout).toMatch(/ok +rights of the identity\n/);

  const at = (kind: string) => ({ kind, metadata: { namespace: harvester.namespace, name: "demo" } });
  await harvester.client.create(virtualMachineImages, {
    apiVersion: "harvesterhci.io/v1beta1",
    ...at("VirtualMachineImage"),
    spec: { displayName: "leap-15", sourceType: "download", url: "https://example.com/leap-15.qcow2" },
  });
  await harvester.client.create(keyPairs, {
    apiVersion: "harvesterhci.io/v1beta1",
    ...at("KeyPair"),
    spec: {
      publicKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDemoDemoDemoDemoDemoDemoDemoDemoDemoDemoDem demo",
    },
  });
  await harvester.client.create(ipPools, {
    apiVersion: "loadbalancer.harvesterhci.io/v1beta1",
    kind: "IPPool",
    metadata: { name },
    spec: { ranges: [{ subnet: "10.99.0.0/24", gateway: "10.99.0.1" }], selector: {} },
  });
  expect(await check()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/ok +IPPool .* free addresses/),
  });

  // Nobody has installed the providers of RKE2 here.
  const flags = [
    "--name",
    "early",
    "--dhcp",
    ...things,
    "--network",
    "default/vlan1",
    "--harvester-kubeconfig",
    file,
  ];
  const refused = await commandHere("generate", "--apply", ...choice, ...flags);
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining("nothing was applied") });
  expect(refused.stderr).toContain("rke2controlplanetemplates is not installed");
  expect(await management.get(clusters, { namespace, name: "early" })).toBeUndefined();
});
