import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build, type OutputChunk } from "rolldown";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type * as Protocol from "#platform/etcd/protocol.ts";
import { allFunctions } from "#operator/functions.ts";
import { functionBundle } from "#release/image/bundles.ts";
import { declaredFunctions } from "#release/image/function-entries.ts";
import { makeImage } from "#release/image/make-image.ts";
import { ownArchitecture } from "#release/image/platform.ts";
import { softwareBill } from "#release/image/sbom.ts";
import { copyProgram } from "#test/support/command-line.ts";
import { isCapfn, nodeIn, serveFromCache } from "#test/support/image-tree.ts";

const root = join(import.meta.dirname, "..", "..");
const source = { revision: "0".repeat(40), changed: false, time: 1_700_000_000 };
const bundles = new Map<string, OutputChunk>();
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "capfn-image-test-"));
  const dist = join(folder, "dist");
  await copyProgram(dist);
  for (const fn of await declaredFunctions()) {
    const { output } = await build(functionBundle(fn, join(dist, "functions")));
    expect(output, `${fn.name} is one file`).toHaveLength(1);
    bundles.set(fn.name, output[0]);
  }
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Functions in whose bundle some module's path matches. */
function holding(path: RegExp): string[] {
  return [...bundles]
    .filter(([, { moduleIds }]) => moduleIds.some((id) => path.test(id)))
    .map(([name]) => name);
}

describe("the bundle of a function", () => {
  it("is there for every function, by itself", () => {
    expect([...bundles.keys()].toSorted()).toEqual(allFunctions.map(({ name }) => name).toSorted());
    const builtIn = /^(node:)?[a-z_]+(\/[a-z]+)?$/;
    // What is imported late lies in the same file.
    for (const { fileName, imports, dynamicImports } of bundles.values())
      expect(
        [...imports, ...dynamicImports].filter((name) => name !== fileName && !builtIn.test(name)),
      ).toEqual([]);
  });

  it("holds no other function, no hub, and no client that costs a start hundreds of milliseconds", async () => {
    const folders = new Map((await declaredFunctions()).map(({ name, path }) => [name, join(path, "..")]));
    for (const [name, { moduleIds }] of bundles) {
      const foreign = moduleIds.filter((id) =>
        [...folders.values()].some((other) => other !== folders.get(name) && id.startsWith(`${other}/`)),
      );
      expect(foreign, name).toEqual([]);
    }
    expect(holding(/@kubernetes\/client-node/)).toEqual([]);
    expect(holding(/\/events\/hub\/hub\.ts$|\/platform\/(simulator|control-plane)\//)).toEqual([]);
  });

  it("holds the clients of SSH, the object store and etcd only where they are used", () => {
    expect(holding(/\/node_modules\/(node-ssh|ssh2)\//).toSorted()).toEqual([
      "etcd-relieve",
      "etcd-remove",
      "etcd-snapshot",
      "machine-diagnose",
      "node-cert-reissue",
      "node-cert-reissue-incus",
    ]);
    expect(holding(/\/node_modules\/@aws-sdk\//)).toEqual(["etcd-snapshot"]);
    expect(holding(/\/node_modules\/(@grpc|protobufjs)\//).toSorted()).toEqual([
      "etcd-relieve",
      "etcd-remove",
      "etcd-snapshot",
    ]);
  });

  it("writes and reads 64-bit ids of etcd digit by digit", async () => {
    const [fn = expect.fail()] = await declaredFunctions();
    const input = { protocol: join(root, "platform/etcd/protocol.ts") };
    const made = await build({ ...functionBundle(fn, folder), input });
    const { methodOf } = (await import(join(folder, made.output[0].fileName))) as typeof Protocol;
    const { requestSerialize, requestDeserialize } = methodOf("Cluster/MemberRemove");
    for (const ID of ["18446744073709551615", "9007199254740993"])
      expect(requestDeserialize(requestSerialize({ ID }))).toEqual({ ID });
  });

  it("is at most 1 MB, but for those with a large client", () => {
    const large = new Set(holding(/\/node_modules\/(ssh2|@aws-sdk|@peculiar)\//));
    for (const [name, { code }] of bundles)
      if (!large.has(name)) expect(code.length, name).toBeLessThan(1_000_000);
  });

  it("fails in one sentence without a management cluster", async () => {
    const path = join(folder, "dist", "functions", "vm-create.mjs");
    const failed = spawn(process.execPath, [path], { env: {}, stdio: ["ignore", "ignore", "pipe"] });
    let said = "";
    failed.stderr.on("data", (chunk: Buffer) => (said += chunk.toString()));
    expect(await once(failed, "close")).toEqual([1, null]);
    expect(said).toBe("error: this is no pod, so say where the management cluster is: --kubeconfig <path>\n");
  });
});

describe("the image", () => {
  const architectures = [ownArchitecture()];
  const parts = { root, source, reference: "capfn:test", architectures };
  let tree: string;
  beforeAll(async () => {
    const image = await makeImage({ ...parts, dist: join(folder, "dist") });
    const unpacked = join(folder, "archive");
    tree = join(folder, "tree");
    mkdirSync(unpacked);
    mkdirSync(tree);
    execFileSync("tar", ["-xf", "-", "-C", unpacked], { input: image.archive });
    const [{ Layers }] = JSON.parse(readFileSync(join(unpacked, "manifest.json"), "utf8"));
    for (const layer of Layers) execFileSync("tar", ["-xpf", join(unpacked, layer), "-C", tree]);
  }, 600_000);

  // One function of each size stands for all: each has a file of the compile cache to itself.
  it("has the same digest when it is made again", async () => {
    const dist = join(folder, "few");
    await copyProgram(dist);
    for (const name of ["vm-create", "instance-create", "etcd-snapshot"])
      cpSync(join(folder, "dist", "functions", `${name}.mjs`), join(dist, "functions", `${name}.mjs`));
    const first = await makeImage({ ...parts, dist });
    const again = await makeImage({ ...parts, dist });
    expect(again.digest).toBe(first.digest);
  }, 600_000);

  it("has its bill of materials in it", () => {
    expect(readFileSync(join(tree, "app", "sbom.cdx.json"), "utf8")).toBe(softwareBill(root, source.time));
  });

  it("is written by nobody", () => {
    const writable = execFileSync("find", [tree, "-mindepth", "1", "-perm", "/022", "!", "-type", "l"]);
    expect(String(writable).trim()).toBe(join(tree, "tmp"));
  });

  // As the user of the image, which takes root to become.
  describe.skipIf(process.getuid?.() !== 0)("run as its user, which takes root to become", () => {
    it("is capfn", () => isCapfn(nodeIn(tree)));

    it("serves every function for Harvester out of its compile cache", { timeout: 600_000 }, () =>
      serveFromCache(nodeIn(tree), tree, () => true),
    );
  });

  it("weighs less than Node itself, beside it", () => {
    const { size } = statSync(join(tree, "usr", "local", "bin", "node"));
    expect(size).toBeGreaterThan(100_000_000);
    const kilobytes = Number(String(execFileSync("du", ["-sk", join(tree, "app")])).split("\t")[0]);
    expect(kilobytes * 1024).toBeLessThan(size);
  });
});
