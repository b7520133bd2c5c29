import { createHash } from "node:crypto";
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { zipSync } from "fflate";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { cached, cacheDirectory } from "#lab/control-plane/asset-cache.ts";
import { builtBinary, findBinary } from "#lab/control-plane/assets.ts";
import { condaKubernetes } from "#lab/control-plane/conda-kubernetes.ts";
import { condaPackage } from "#lab/control-plane/conda-package.ts";
import { goArchitecture } from "#lab/control-plane/envtest-download.ts";
import { modulePath } from "#lab/control-plane/go-build.ts";
import { GO_VERSION } from "#lab/control-plane/go-toolchain.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { systemClock } from "#platform/process/clock.ts";

let root: string;
let variables: Record<string, string>;
let lines: string[];
let host: ControlPlaneHost;
let servers: Server[];

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "capfn-assets-test-"));
  lines = [];
  servers = [];
  // Nothing can be had: no Go, no proxy, and nobody listens on port 1.
  variables = {
    XDG_CACHE_HOME: join(root, "cache"),
    HOME: join(root, "home"),
    PATH: "",
    GOPROXY: "off",
    CAPFN_ENVTEST_INDEX: "http://127.0.0.1:1/index.yaml",
    CAPFN_CONDA_MIRROR: "http://127.0.0.1:1",
    CAPFN_DEBIAN_MIRROR: "http://127.0.0.1:1",
  };
  host = {
    environment: { get: (name) => variables[name] },
    clock: systemClock(),
    progress: (line) => void lines.push(line),
  };
});

afterEach(async () => {
  for (const server of servers) server.close();
  await rm(root, { recursive: true, force: true });
});

async function program(path: string, script: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, `#!/bin/sh\n${script}\n`);
  await chmod(path, 0o755);
  return path;
}

/** A `go` that says its version and "builds" whatever it is asked for. */
async function fakeGo(version: string): Promise<void> {
  const script = `
if [ "$1" = env ]; then echo go${version}; exit; fi
while [ $# -gt 0 ]; do [ "$1" = -o ] && out=$2; shift; done
echo "built by a fake" > "$out"; echo run >> ${join(root, "builds")}; pwd >> ${join(root, "builds")}`;
  await program(join(root, "go-bin", "go"), script);
  // One that this machine may have stays out of it.
  await program(join(root, "go-bin", "micromamba"), "exit 127");
  variables["PATH"] = `${join(root, "go-bin")}:/bin:/usr/bin`;
}

/** A `micromamba` beside that `go`, which does `create` with a script that knows the `$prefix`. */
async function fakeMicromamba(create: string): Promise<void> {
  await fakeGo(GO_VERSION);
  const script = `
[ "$1" = --version ] && exit
while [ $# -gt 0 ]; do [ "$1" = -p ] && prefix=$2; shift; done
${create}`;
  await program(join(root, "go-bin", "micromamba"), script);
}

const INSTALLS = `mkdir -p "$prefix/bin"; for name in kube-apiserver kube-controller-manager; do echo "$name of conda" > "$prefix/bin/$name"; done`;

/** A release index and an archive with two programs, as controller-tools publishes them. */
async function envtestServer(options: { wrongHash?: boolean } = {}): Promise<void> {
  const archive = gzipSync(
    Buffer.concat([
      tarEntry("controller-tools/envtest/etcd", "etcd of envtest"),
      tarEntry("controller-tools/envtest/kube-apiserver", "kube-apiserver of envtest"),
      Buffer.alloc(1024),
    ]),
  );
  const hash = createHash("sha512").update(archive).digest("hex");
  const origin = await serve((path) => {
    if (path.includes("v1.35.11")) return archive;
    const entry = (release: string): string =>
      `  ${release}:\n    envtest-${release}-${goArchitecture()}.tar.gz:\n      hash: ${
        options.wrongHash === true ? "0".repeat(128) : hash
      }\n      selfLink: ${origin}/envtest-${release}-archive\n`;
    return `releases:\n${entry("v1.35.9")}${entry("v1.35.11")}${entry("v1.36.0")}`;
  });
  variables["CAPFN_ENVTEST_INDEX"] = `${origin}/index.yaml`;
}

/** Starts an HTTP server and resolves to its origin. */
async function serve(respond: (path: string) => string | Uint8Array): Promise<string> {
  const server = createServer((request, response) => response.end(respond(request.url ?? "")));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function tarEntry(name: string, content: string): Buffer {
  const header = Buffer.alloc(512);
  header.write(name, 0);
  header.write(content.length.toString(8).padStart(11, "0"), 124);
  header.write("0", 156);
  header.write("ustar", 257);
  const body = Buffer.alloc(Math.ceil(content.length / 512) * 512);
  body.write(content);
  return Buffer.concat([header, body]);
}

describe("findBinary", () => {
  test("takes a program from KUBEBUILDER_ASSETS before anything else", async () => {
    await fakeGo(GO_VERSION);
    await findBinary(host, "etcd");
    variables["KUBEBUILDER_ASSETS"] = join(root, "assets");
    const wanted = await program(join(root, "assets", "etcd"), "exit");
    expect(await findBinary(host, "etcd")).toBe(wanted);
  });

  test("goes on when KUBEBUILDER_ASSETS holds other programs only", async () => {
    await fakeGo(GO_VERSION);
    variables["KUBEBUILDER_ASSETS"] = dirname(await program(join(root, "assets", "etcd"), "exit"));
    expect(await findBinary(host, "kube-controller-manager")).toContain(cacheDirectory(host.environment));
  });

  test("downloads the newest envtest release of its Kubernetes version before it builds", async () => {
    await envtestServer();
    await fakeGo(GO_VERSION);
    const path = await findBinary(host, "kube-apiserver");
    expect(await readFile(path, "utf8")).toBe("kube-apiserver of envtest");
    expect((await stat(path)).mode & 0o111).not.toBe(0);
    expect(lines.join()).toContain("envtest-v1.35.11-");
  });

  test("does not download twice", async () => {
    await envtestServer();
    const first = await findBinary(host, "etcd");
    for (const server of servers) server.close();
    expect(await findBinary(host, "etcd")).toBe(first);
    expect(lines).toHaveLength(1);
  });

  test("does not use a download whose digest is not the one in the index", async () => {
    await envtestServer({ wrongHash: true });
    await expect(findBinary(host, "etcd")).rejects.toThrow(/SHA-512/);
    expect(await leftFiles()).toEqual([]);
  });

  test("does not unpack a Debian package whose digest differs from the pinned one", async () => {
    await program(join(root, "bin", "dpkg-deb"), `[ "$1" = --version ] || echo unpacked > ${root}/unpacked`);
    variables["PATH"] = join(root, "bin");
    variables["CAPFN_DEBIAN_MIRROR"] = await serve(() => "another package");
    await expect(findBinary(host, "etcd")).rejects.toThrow(/Debian: .*\.deb: its SHA-256 differs/);
    expect(await readdir(root)).not.toContain("unpacked");
    expect(await leftFiles()).toEqual([]);
  });

  test("builds from the pinned Go module when there is no download, once, and keeps the result", async () => {
    await fakeGo(GO_VERSION);
    const path = await findBinary(host, "etcd");
    expect(await readFile(path, "utf8")).toBe("built by a fake\n");
    expect(await findBinary(host, "etcd")).toBe(path);
    expect(await readFile(join(root, "builds"), "utf8")).toBe(`run\n${modulePath("etcd")}\n`);
    expect(lines.slice(-2)).toEqual([
      expect.stringMatching(/^etcd cannot be downloaded, so it is compiled \(Debian: .*; envtest: /),
      "building etcd from Go modules, about a minute, once",
    ]);
  });

  test("two callers at once build once, and nobody is told that one waits for the other", async () => {
    await fakeGo(GO_VERSION);
    const [first, second] = await Promise.all([findBinary(host, "etcd"), findBinary(host, "etcd")]);
    expect(first).toBe(second);
    expect(lines.filter((line) => /^(building|waiting)/.test(line))).toEqual([
      "building etcd from Go modules, about a minute, once",
    ]);
    expect((await readFile(join(root, "builds"), "utf8")).match(/run/g)).toHaveLength(1);
  });

  test("falls back to micromamba when the download from conda-forge fails, once for both servers", async () => {
    await fakeMicromamba(INSTALLS);
    for (const name of ["kube-apiserver", "kube-controller-manager"] as const)
      expect(await readFile(await findBinary(host, name), "utf8")).toBe(`${name} of conda\n`);
    expect(lines.filter((line) => line.includes("micromamba"))).toEqual([
      expect.stringMatching(/^installing kubernetes-server [\d.]+ with/),
    ]);
  });

  test("keeps to a Kubernetes that is built already, as a release's archive brings it", async () => {
    await fakeMicromamba(INSTALLS);
    const built = await builtBinary(host, "kube-apiserver");
    expect(await findBinary(host, "kube-apiserver")).toBe(built);
  });

  test("builds Kubernetes when conda-forge fails, says why, and keeps nothing half fetched", async () => {
    await fakeMicromamba(`${INSTALLS}; echo "critical libmamba Download error" >&2; exit 1`);
    expect(await readFile(await findBinary(host, "kube-apiserver"), "utf8")).toBe("built by a fake\n");
    expect(lines.join()).toMatch(/conda-forge \(.*; critical libmamba Download error\)/);
    expect(await readdir(join(cacheDirectory(host.environment), "conda"))).toEqual([
      expect.stringMatching(/\.failed$/),
    ]);
  });

  test("asks conda-forge again two minutes after it has failed, and not before", async () => {
    await fakeMicromamba("exit 1");
    await condaKubernetes(host);
    await fakeMicromamba(INSTALLS);
    expect(await condaKubernetes(host)).toEqual({
      missing: expect.stringContaining("tried again in two minutes"),
    });
    const clock = { ...host.clock, now: () => host.clock.now() + 121_000 };
    expect(await condaKubernetes({ ...host, clock })).toHaveProperty("programs");
  });

  test("takes no newer controller manager for an API server of conda-forge", async () => {
    await fakeMicromamba(INSTALLS);
    await builtBinary(host, "kube-controller-manager");
    expect(await findBinary(host, "kube-controller-manager")).toContain("conda");
  });

  test("says in one sentence what is missing and what to do", async () => {
    await expect(findBinary(host, "kube-apiserver")).rejects.toThrow(
      new RegExp(
        "^kube-apiserver cannot be had: KUBEBUILDER_ASSETS is not set; conda-forge: .*micromamba is not installed.*; envtest: .*; " +
          `Go is not installed and Go ${GO_VERSION} cannot be fetched .*GOPROXY.*. ` +
          "Set KUBEBUILDER_ASSETS to a directory that holds kube-apiserver, or install Go .*$",
      ),
    );
  });

  test("says which Go is too old", async () => {
    await fakeGo("1.21.3");
    await expect(findBinary(host, "etcd")).rejects.toThrow(/Go 1\.21\.3 is too old/);
  });

  test("shows the end of the compiler's output when a build fails and leaves nothing", async () => {
    await fakeGo(GO_VERSION);
    await program(
      join(root, "go-bin", "go"),
      `[ "$1" = env ] && echo go${GO_VERSION} && exit; echo sync/atomic >&2; echo "cannot find module" >&2; exit 3`,
    );
    await expect(findBinary(host, "etcd")).rejects.toThrow(/code 3:\ncannot find module/);
    expect(await leftFiles()).toEqual([]);
  });

  test("builds for another architecture beside its own", async () => {
    await fakeGo(GO_VERSION);
    const own = await findBinary(host, "etcd");
    const other = await builtBinary(host, "etcd", "linux-s390x");
    expect(dirname(other)).toBe(dirname(own));
    expect(other).not.toBe(own);
  });

  test("every pinned module asks for the Go version that is fetched", async () => {
    for (const module of ["etcd", "control-plane", "capi", "harvester-machines"]) {
      const goMod = await readFile(join(modulePath(module), "go.mod"), "utf8");
      expect(/^go (\S+)$/m.exec(goMod)?.[1], module).toBe(GO_VERSION);
    }
  });
});

describe("condaPackage", () => {
  const files = Buffer.concat([
    tarEntry("bin/tool", "the tool"),
    tarEntry("bin/other", "x"),
    Buffer.alloc(1024),
  ]);
  const zip = zipSync({ "pkg-tool-1.0-h0.tar.zst": zstdCompressSync(files) });
  const sha256 = createHash("sha256").update(zip).digest("hex");
  const pinned = (digest: string) => ({ [goArchitecture()]: { build: "h0", sha256: digest } });
  const tool = { name: "tool", version: "1.0", programs: ["tool"], pins: pinned(sha256) };

  beforeEach(async () => {
    variables["CAPFN_CONDA_MIRROR"] = await serve((path) => (path.endsWith("/tool-1.0-h0.conda") ? zip : ""));
  });

  test("unpacks the named programs of a pinned package without micromamba", async () => {
    const { directory } = (await condaPackage(host, tool)) as { directory: string };
    expect(await readdir(directory)).toEqual(["tool"]);
    expect(await readFile(join(directory, "tool"), "utf8")).toBe("the tool");
    expect((await stat(join(directory, "tool"))).mode & 0o111).not.toBe(0);
  });

  test.each([
    ["has another digest", { pins: pinned("0".repeat(64)) }, /SHA-256 differs from the pinned digest/],
    ["lacks a program", { programs: ["tool", "absent"] }, /lacks bin\/absent/],
  ])("rejects a package that %s, and keeps nothing of it", async (_, change, reason) => {
    expect(await condaPackage(host, { ...tool, ...change })).toEqual({
      missing: expect.stringMatching(reason),
    });
    expect(await leftFiles()).toEqual(["tool-1.0.failed"]);
  });
});

describe("cached", () => {
  test("breaks the lock of a process that no longer runs, and removes what it had half made", async () => {
    const path = join(cacheDirectory(host.environment), "thing");
    await mkdir(dirname(path), { recursive: true });
    // Process ids end far below this on every system that is supported.
    await writeFile(`${path}.lock`, "2147483646");
    await program(`${path}.2147483646-0123abcd.tmp/bin/half`, "exit");
    const made = await cached(host, "thing", (target) => writeFile(target, "made"));
    expect(await readFile(made, "utf8")).toBe("made");
    expect(await leftFiles()).toEqual(["thing"]);
  });

  test("waits for a process that is making the same thing and says so", async () => {
    const path = join(cacheDirectory(host.environment), "thing");
    await mkdir(dirname(path), { recursive: true });
    await writeFile(`${path}.lock`, String(process.ppid));
    const waiting = cached(host, "thing", () => Promise.reject(new Error("made twice")));
    await expect.poll(() => lines).toEqual([`waiting for process ${process.ppid}, which is making thing`]);
    await writeFile(path, "by the other");
    await rm(`${path}.lock`);
    expect(await readFile(await waiting, "utf8")).toBe("by the other");
  });

  test("leaves neither a half-made file nor a lock when making fails", async () => {
    const failing = cached(host, "thing", async (target) => {
      await writeFile(target, "half");
      throw new Error("disk full");
    });
    await expect(failing).rejects.toThrow("disk full");
    expect(await leftFiles()).toEqual([]);
  });

  test("needs to know where the cache is", () => {
    variables = {};
    expect(() => cacheDirectory(host.environment)).toThrow(/HOME and XDG_CACHE_HOME are not set; set one/);
  });
});

async function leftFiles(): Promise<string[]> {
  const entries = await readdir(cacheDirectory(host.environment), { recursive: true, withFileTypes: true });
  return entries.filter((entry) => !entry.isDirectory()).map((entry) => entry.name);
}
