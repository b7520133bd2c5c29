import { mkdir, writeFile } from "node:fs/promises";
import { arch, platform } from "node:os";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import * as z from "zod";
import { cached, cacheDirectory, exists } from "#lab/control-plane/asset-cache.ts";
import { download } from "#lab/control-plane/download.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { downloadPinned, type PinnedFile } from "#lab/control-plane/pinned-download.ts";
import { readTar } from "#lab/control-plane/tar.ts";

/** The Kubernetes minor version that the Go modules here pin. */
const KUBERNETES_MINOR = "1.35";

const RELEASE = `envtest-v${KUBERNETES_MINOR}.0`;

/** Digests of that release's archives, from the release index of controller-tools. */
const SHA512: Readonly<Record<string, string>> = {
  "linux-amd64":
    "130369c16f076e724d089189afaede960316f5f5dea6cf57be7a4fc6f09c77342893192509790e4056e116e232dff832ed863f5bd55dcb55d38f3ab834828a11",
  "linux-arm64":
    "e53e2b88398f5b9503e3f074d82a2dcb090c708b34940848607ce658138a5d4a25962e042ab683ccc026a8a6c90c0be7f658e42dde0887369d73c3b68e2fc86c",
};

/** The release index. It is read only for a platform without a pinned digest, or when `CAPFN_ENVTEST_INDEX` names a mirror. */
const INDEX_URL =
  "https://raw.githubusercontent.com/kubernetes-sigs/controller-tools/HEAD/envtest-releases.yaml";

/** Shape of the index (controller-tools, envtest-releases.yaml): release, archive name, SHA-512 and address. */
const indexSchema = z.looseObject({
  releases: z.record(
    z.string(),
    z.record(z.string(), z.looseObject({ hash: z.string(), selfLink: z.string() })),
  ),
});

function cachePlace(): string {
  return join("envtest", `${KUBERNETES_MINOR}-${platform()}-${arch()}`);
}

/** Whether {@link envtestBinaries} resolves without a download. */
export function isEnvtestCached(host: ControlPlaneHost): Promise<boolean> {
  return exists(join(cacheDirectory(host.environment), cachePlace()));
}

/** Directory with the `etcd` and `kube-apiserver` that controller-tools publishes for tests. Throws if they are unavailable. */
export async function envtestBinaries(host: ControlPlaneHost): Promise<string> {
  return cached(host, cachePlace(), async (target) => {
    const bytes = await downloadPinned(host, await archiveFor(host, goArchitecture()));
    await mkdir(target, { recursive: true });
    for (const entry of readTar(gunzipSync(bytes))) {
      const name = basename(entry.path);
      if (name === "etcd" || name === "kube-apiserver") {
        await writeFile(join(target, name), entry.content, { mode: 0o755 });
      }
    }
  });
}

/** `linux-amd64` and the like, as Go names operating systems and processors. */
export function goArchitecture(): string {
  return `${platform()}-${arch() === "x64" ? "amd64" : arch()}`;
}

async function archiveFor(host: ControlPlaneHost, architecture: string): Promise<PinnedFile> {
  const mirror = host.environment.get("CAPFN_ENVTEST_INDEX");
  const digest = SHA512[architecture];
  if (mirror === undefined && digest !== undefined) {
    const url = `https://github.com/kubernetes-sigs/controller-tools/releases/download/${RELEASE}/${RELEASE}-${architecture}.tar.gz`;
    return { url, algorithm: "sha512", digest };
  }
  const text = Buffer.from(await download(host, mirror ?? INDEX_URL)).toString("utf8");
  return newestArchive(indexSchema.parse(parse(text, { schema: "failsafe" })), architecture);
}

function newestArchive(index: z.infer<typeof indexSchema>, architecture: string): PinnedFile {
  const candidates = Object.entries(index.releases)
    .filter(([release]) => release.startsWith(`v${KUBERNETES_MINOR}.`) && !release.includes("-"))
    .sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  for (const [release, archives] of candidates.toReversed()) {
    const archive = archives[`envtest-${release}-${architecture}.tar.gz`];
    if (archive !== undefined) return { url: archive.selfLink, algorithm: "sha512", digest: archive.hash };
  }
  throw new Error(`the release index has no archive of Kubernetes ${KUBERNETES_MINOR} for ${architecture}`);
}
