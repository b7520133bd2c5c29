import { join } from "node:path";
import { condaPackage } from "#lab/control-plane/conda-package.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

/** The release that the lab runs, and the one that an upgrade starts from. */
export const condaVersions = { current: "1.34.3", older: "1.34.0" } as const;

type Version = (typeof condaVersions)[keyof typeof condaVersions];

/** conda-forge splits Kubernetes into the packages `kubernetes-<part>`. */
const PARTS = ["server", "node", "client"] as const;
type Part = (typeof PARTS)[number];

const PROGRAMS: Readonly<Record<Part, readonly string[]>> = {
  server: ["kube-apiserver", "kube-controller-manager", "kube-scheduler"],
  node: ["kubeadm", "kubelet", "kube-proxy"],
  client: ["kubectl"],
};

const BUILD = "h6950dcc_0";

const SHA256: Readonly<Record<Version, Readonly<Record<Part, string>>>> = {
  "1.34.3": {
    server: "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
    node: "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
    client: "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
  },
  "1.34.0": {
    server: "4c17b091d4a19ee33caf4bb0a693f200acdef2509956cbdf400f7fce4b35852a",
    node: "464c7f3aa374e023cdb066b32e1715141a8c41c71a9c4c21e3a3e31199cda5cf",
    client: "a6ea465425d8789a5210839c2ebfc1c8fbd6af5b99c786881229ca8b8d2e579e",
  },
};

/** Precompiled programs of one Kubernetes release. */
export interface CondaKubernetes {
  /** With its `v`. */
  readonly version: string;
  /** Paths by program name. */
  readonly programs: ReadonlyMap<string, string>;
}

/** Kubernetes from conda-forge, fetched once; or one sentence that says why it is unavailable. */
export async function condaKubernetes(
  host: ControlPlaneHost,
  version: Version = condaVersions.current,
  parts: readonly Part[] = PARTS,
): Promise<CondaKubernetes | { readonly missing: string }> {
  const paths = new Map<string, string>();
  for (const part of parts) {
    const programs = PROGRAMS[part];
    const pins = { "linux-amd64": { build: BUILD, sha256: SHA256[version][part] } };
    const found = await condaPackage(host, { name: `kubernetes-${part}`, version, programs, pins });
    if ("missing" in found) return found;
    for (const name of programs) paths.set(name, join(found.directory, name));
  }
  return { version: `v${version}`, programs: paths };
}

/** Path of one program of the current release. Fetches only its package, and throws if that is unavailable. */
export async function condaProgram(host: ControlPlaneHost, name: string): Promise<string> {
  const parts = PARTS.filter((part) => PROGRAMS[part].includes(name));
  const found = await condaKubernetes(host, condaVersions.current, parts);
  if ("missing" in found) throw new Error(found.missing);
  const path = found.programs.get(name);
  if (path === undefined) throw new Error(`${name} is not a program of Kubernetes`);
  return path;
}
