import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { cached } from "#lab/control-plane/asset-cache.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

const run = promisify(execFile);

/** What conda-forge has: the release that the lab runs, and the one that an upgrade starts from. */
export const condaVersions = { current: "1.34.3", older: "1.34.0" } as const;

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
  const packages = ["client", "node", "server"].map((part) => `kubernetes-${part}=${version}`);
  let isInstalled = false;
  try {
    const root = await cached(host, join("conda", `kubernetes-${version}`), async (target) => {
      await micromamba(host, ["--version"]);
      isInstalled = true;
      host.progress(`fetching Kubernetes ${version} from conda-forge, 125 MB, once`);
      const channel = ["--override-channels", "-c", "conda-forge"];
      await micromamba(host, ["create", "-y", "-p", target, ...channel, ...packages]);
    });
    return { version: `v${version}`, programs: join(root, "bin") };
  } catch (error) {
    const why = isInstalled ? lastLineOf(error) : "micromamba is not installed";
    const missing = `Kubernetes ${version} cannot be had from conda-forge (${why})`;
    if (isInstalled) host.progress(missing);
    return { missing };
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
