import { execFile } from "node:child_process";
import { readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cached, cacheDirectory } from "#lab/control-plane/asset-cache.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

const run = promisify(execFile);

/** What conda-forge has: the release that the lab runs, and the one that an upgrade starts from. */
export const condaVersions = { current: "1.34.3", older: "1.34.0" } as const;

/** After a failure nobody asks again for so long: each API server that starts would wait for the same one. */
const PAUSE_MS = 3_600_000;

/** A Kubernetes that somebody else has compiled. */
export interface CondaKubernetes {
  /** With its `v`. */
  readonly version: string;
  /** Folder with its programs: kubeadm, kubelet, kubectl, kube-apiserver, ... */
  readonly programs: string;
}

/** Kubernetes from conda-forge, fetched once by `micromamba`, or one sentence why it cannot be had. */
export async function condaKubernetes(
  host: ControlPlaneHost,
  version: string = condaVersions.current,
): Promise<CondaKubernetes | { readonly missing: string }> {
  try {
    const place = join("conda", `kubernetes-${version}`);
    const root = await cached(host, place, (target) => install(host, version, target));
    return { version: `v${version}`, programs: join(root, "bin") };
  } catch (error) {
    return { missing: lastLineOf(error) };
  }
}

async function install(host: ControlPlaneHost, version: string, target: string): Promise<void> {
  const sentence = (why: string): string => `Kubernetes ${version} cannot be had from conda-forge (${why})`;
  await micromamba(host, ["--version"]).catch(() => {
    throw new Error(sentence("micromamba is not installed"));
  });
  const failure = join(cacheDirectory(host.environment), "conda", `kubernetes-${version}.failed`);
  const failedAt = (await stat(failure).catch(() => undefined))?.mtimeMs ?? -Infinity;
  if (host.clock.now() - failedAt < PAUSE_MS) throw new Error(await readFile(failure, "utf8"));
  host.progress(`fetching Kubernetes ${version} from conda-forge, 125 MB, once`);
  const channel = ["--override-channels", "-c", "conda-forge"];
  const packages = ["client", "node", "server"].map((part) => `kubernetes-${part}=${version}`);
  try {
    await micromamba(host, ["create", "-y", "-p", target, ...channel, ...packages]);
  } catch (error) {
    const told = `${sentence(lastLineOf(error))}; it is tried again in an hour, or when ${failure} is deleted`;
    await writeFile(failure, told);
    host.progress(told);
    throw new Error(told, { cause: error });
  }
}

/** With this process's variables, which name proxies and mirrors. */
async function micromamba(host: ControlPlaneHost, args: readonly string[]): Promise<void> {
  const path = `PATH=${host.environment.get("PATH") ?? ""}`;
  await run("/usr/bin/env", [path, "micromamba", ...args], { timeout: 900_000 });
}

function lastLineOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).trim().split("\n").at(-1)?.trim() ?? "";
}
