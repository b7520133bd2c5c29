import { createHash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { cacheDirectory } from "#lab/control-plane/asset-cache.ts";
import { builtPlace, findBinary } from "#lab/control-plane/assets.ts";
import { demoPrograms, prepareDemo } from "#lab/control-plane/demo-programs.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installPrograms } from "#lab/control-plane/program-archive.ts";
import { systemClock } from "#platform/process/clock.ts";
import { type Member, tar } from "#release/image/tar.ts";

const NAME = "capfn-demo-0.1.0-linux-amd64.tar.gz";
const DEFINITIONS = ["harvester-v1.6.0", "multus-v1.7.7", "kubevirt-v1.5.0", "cluster-api-v1.14.2"];

let root: string;
let host: ControlPlaneHost;
let server: Server;
let address: string;
let served: Map<string, Uint8Array>;
let asked: string[];

const file = (path: string, text: string): Member => ({
  type: "file",
  uid: 0,
  mode: 0o600,
  path,
  content: Buffer.from(text),
});

/** Puts an archive and its checksums on the server. */
function publish(members: readonly Member[], { wrong = false } = {}): void {
  const archive = gzipSync(tar(members, 1));
  const digest = createHash("sha256")
    .update(wrong ? "something else" : archive)
    .digest("hex");
  served.set(`/v1/${NAME}`, archive);
  served.set("/v1/SHA256SUMS", Buffer.from(`${"0".repeat(64)}  other.tgz\n${digest}  ${NAME}\n`));
}

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "capfn-archive-test-"));
  // Whatever is not in the archive cannot be had.
  const variables: Record<string, string> = {
    XDG_CACHE_HOME: root,
    GOPROXY: "off",
    GOMODCACHE: join(root, "go"),
    CAPFN_ENVTEST_INDEX: "http://127.0.0.1:1/index.yaml",
    CAPFN_CONDA_MIRROR: "http://127.0.0.1:1",
    CAPFN_DEBIAN_MIRROR: "http://127.0.0.1:1",
  };
  host = {
    environment: { get: (name) => variables[name] },
    clock: systemClock(),
    progress: () => undefined,
  };
  served = new Map();
  asked = [];
  server = createServer((request, response) => {
    asked.push(request.url ?? "");
    const found = served.get(request.url ?? "");
    response.writeHead(found === undefined ? 404 : 200).end(found);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const at = server.address();
  if (at === null || typeof at === "string") throw new Error("no port");
  address = `http://127.0.0.1:${at.port}/v1/${NAME}`;
});

afterEach(async () => {
  server.close();
  await rm(root, { recursive: true, force: true });
});

describe("the archive of the demo's programs", () => {
  test("brings all that the demo starts, once", async () => {
    const programs = await Promise.all(demoPrograms.map((name) => builtPlace(host, name)));
    const manifest = { apiVersion: "v1", kind: "CustomResourceDefinition", metadata: { name: "x" } };
    const rke2 = {
      ...manifest,
      spec: { names: { kind: "X" }, versions: [{ name: "v1beta1", schema: { openAPIV3Schema: {} } }] },
    };
    publish([
      ...programs.map((path) => file(path, `program ${path}`)),
      ...DEFINITIONS.map((name) => file(`manifests/${name}.json`, JSON.stringify([manifest]))),
      file("manifests/rke2-v0.21.0.json", JSON.stringify([rke2])),
    ]);
    await prepareDemo(host, { archive: address, needsCore: false });
    const path = await findBinary(host, "etcd");
    expect(await readFile(path, "utf8")).toMatch(/^program bin\/etcd-/);
    expect((await stat(path)).mode & 0o777).toBe(0o755);
    expect(asked).toEqual(["/v1/SHA256SUMS", `/v1/${NAME}`]);
    await prepareDemo(host, { archive: address, needsCore: false });
    expect(asked).toHaveLength(2);
  });

  test("can be a file", async () => {
    publish([file("bin/etcd-1", "etcd")]);
    for (const [path, content] of served) await writeFile(join(root, path.slice("/v1/".length)), content);
    await installPrograms(host, join(root, NAME));
    expect(await readdir(join(cacheDirectory(host.environment), "bin"))).toEqual(["etcd-1"]);
  });

  test("is not used when its checksum is another", async () => {
    publish([file("bin/etcd-1", "etcd")], { wrong: true });
    await expect(installPrograms(host, address)).rejects.toThrow(/SHA-256 is not the one in SHA256SUMS/);
    await expect(readdir(cacheDirectory(host.environment))).rejects.toThrow(/ENOENT/);
  });

  test("puts nothing outside of the cache, nor where programs and definitions are not", async () => {
    publish([file("bin/../../x", "x"), file("go/bin/go", "x"), file("bin/etcd-1", "etcd")]);
    await installPrograms(host, address);
    expect(await readdir(cacheDirectory(host.environment), { recursive: true })).toEqual([
      "bin",
      "bin/etcd-1",
    ]);
  });

  test.each([
    ["has no checksum", "/v1/SHA256SUMS", /SHA256SUMS: status 404/],
    ["is not there", `/v1/${NAME}`, /tar\.gz: status 404/],
  ])("that %s is told with its address", async (_, gone, message) => {
    publish([]);
    served.delete(gone);
    await expect(installPrograms(host, address)).rejects.toThrow(message);
  });
});
