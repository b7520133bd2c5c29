import { execFile } from "node:child_process";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cached } from "#lab/control-plane/asset-cache.ts";
import { goArchitecture } from "#lab/control-plane/envtest-download.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { downloadPinned, mirrorOf } from "#lab/control-plane/pinned-download.ts";

const run = promisify(execFile);

/** The package of Debian 13. Debian 12 and conda-forge have etcd 3.4, which lacks the watch progress requests of Kubernetes 1.34. */
const VERSION = "3.5.16-4";

const SHA256: Readonly<Record<string, string>> = {
  "linux-amd64": "0875921bb0d023f2af9b8e15cdfbe417a03e65731345fb832c40f9c2dd72967b",
  "linux-arm64": "5e21469a4f59f1cb2ed7af9c6eb9dda7d9734809c011cfa8a39b34f82a161a32",
};

const PROGRAM = "usr/bin/etcd";

/** Path of Debian's etcd, unpacked into the cache without root. Needs `dpkg-deb` and glibc 2.34, and throws without them. */
export async function debianEtcd(host: ControlPlaneHost): Promise<string> {
  const root = await cached(host, join("debian", `etcd-server-${VERSION}`), async (target) => {
    const digest = SHA256[goArchitecture()];
    if (digest === undefined) throw new Error(`no package is pinned for ${goArchitecture()}`);
    const env = { PATH: host.environment.get("PATH") ?? "" };
    await run("dpkg-deb", ["--version"], { env }).catch(() => {
      throw new Error("dpkg-deb is not installed");
    });
    const archive = mirrorOf(host, "CAPFN_DEBIAN_MIRROR", "https://deb.debian.org/debian");
    const file = `etcd-server_${VERSION}_${goArchitecture().replace("linux-", "")}.deb`;
    const url = `${archive}/pool/main/e/etcd/${file}`;
    const deb = join(target, file);
    await mkdir(target);
    await writeFile(deb, await downloadPinned(host, { url, algorithm: "sha256", digest }));
    await run("dpkg-deb", ["--extract", deb, target], { env });
    await rm(deb);
    await run(join(target, PROGRAM), ["--version"]).catch(() => {
      throw new Error("it does not run on this system; it needs glibc 2.34");
    });
  });
  return join(root, PROGRAM);
}
