import { execFile } from "node:child_process";
import { mkdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { zstdDecompress } from "node:zlib";
import { unzipSync } from "fflate";
import { cached, cacheDirectory } from "#lab/control-plane/asset-cache.ts";
import { goArchitecture } from "#lab/control-plane/envtest-download.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { downloadPinned, mirrorOf } from "#lab/control-plane/pinned-download.ts";
import { readTar } from "#lab/control-plane/tar.ts";

const run = promisify(execFile);

/** A package of conda-forge whose programs need no other package. */
export interface CondaPackage {
  readonly name: string;
  readonly version: string;
  /** Build string and digest by platform, such as `linux-amd64`. A platform without a pin needs `micromamba`. */
  readonly pins: Readonly<Record<string, { readonly build: string; readonly sha256: string }>>;
  /** The files of `bin/` that are kept. */
  readonly programs: readonly string[];
}

/** Backoff after a failure. Without it, every API server that starts would wait for the same timeout. */
const RETRY_AFTER_MS = 120_000;

/** The directory with the package's programs, fetched once; or one sentence that says why it is unavailable. */
export async function condaPackage(
  host: ControlPlaneHost,
  wanted: CondaPackage,
): Promise<{ readonly directory: string } | { readonly missing: string }> {
  try {
    const place = join("conda", `${wanted.name}-${wanted.version}`);
    return { directory: join(await cached(host, place, (target) => install(host, wanted, target)), "bin") };
  } catch (error) {
    return { missing: lastLineOf(error) };
  }
}

async function install(host: ControlPlaneHost, wanted: CondaPackage, target: string): Promise<void> {
  const { name, version } = wanted;
  const failure = join(cacheDirectory(host.environment), "conda", `${name}-${version}.failed`);
  const failedAt = (await stat(failure).catch(() => undefined))?.mtimeMs ?? -Infinity;
  if (host.clock.now() - failedAt < RETRY_AFTER_MS) throw new Error(await readFile(failure, "utf8"));
  const reasons: string[] = [];
  for (const attempt of [unpackDownload, installByMicromamba]) {
    try {
      return await attempt(host, wanted, target);
    } catch (error) {
      reasons.push(lastLineOf(error));
      await rm(target, { recursive: true, force: true });
    }
  }
  const message = `${name} ${version} is not available from conda-forge (${reasons.join("; ")}); it is tried again in two minutes, or when ${failure} is deleted`;
  await writeFile(failure, message);
  host.progress(message);
  throw new Error(message);
}

/** A `.conda` file is a zip archive. Its member `pkg-*.tar.zst` holds the files. */
async function unpackDownload(host: ControlPlaneHost, wanted: CondaPackage, target: string): Promise<void> {
  const pin = wanted.pins[goArchitecture()];
  if (pin === undefined) throw new Error(`no download is pinned for ${goArchitecture()}`);
  const channel = mirrorOf(host, "CAPFN_CONDA_MIRROR", "https://conda.anaconda.org/conda-forge");
  const file = `${wanted.name}-${wanted.version}-${pin.build}`;
  const url = `${channel}/${goArchitecture().replace("amd64", "64").replace("arm64", "aarch64")}/${file}.conda`;
  const zip = await downloadPinned(host, { url, algorithm: "sha256", digest: pin.sha256 });
  const [packed] = Object.values(unzipSync(zip, { filter: ({ name }) => name === `pkg-${file}.tar.zst` }));
  if (packed === undefined) throw new Error(`${url} is not a conda package`);
  const paths = new Set(wanted.programs.map((program) => `bin/${program}`));
  await mkdir(join(target, "bin"), { recursive: true });
  const archive = await promisify(zstdDecompress)(packed, { chunkSize: 4 * 1024 * 1024 });
  for (const { path, content } of readTar(archive))
    if (paths.delete(path)) await writeFile(join(target, path), content, { mode: 0o755 });
  if (paths.size > 0) throw new Error(`${url} lacks ${[...paths].join(", ")}`);
}

/** `micromamba` serves the other platforms, and honours the user's proxy and mirror settings. */
async function installByMicromamba(
  host: ControlPlaneHost,
  { name, version }: CondaPackage,
  target: string,
): Promise<void> {
  const path = `PATH=${host.environment.get("PATH") ?? ""}`;
  const micromamba = (...args: string[]) =>
    run("/usr/bin/env", [path, "micromamba", ...args], { timeout: 900_000 });
  await micromamba("--version").catch(() => {
    throw new Error("micromamba is not installed");
  });
  host.progress(`installing ${name} ${version} with micromamba, once`);
  const channel = ["--override-channels", "-c", "conda-forge"];
  await micromamba("create", "-y", "-p", target, ...channel, `${name}=${version}`);
}

function lastLineOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).trim().split("\n").at(-1)?.trim() ?? "";
}
