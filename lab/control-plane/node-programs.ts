import { createHash } from "node:crypto";
import { copyFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { cached } from "#lab/control-plane/asset-cache.ts";
import { builtBinary } from "#lab/control-plane/assets.ts";
import { type CondaKubernetes, condaProgram } from "#lab/control-plane/conda-kubernetes.ts";
import { buildGoProgram, moduleFolder } from "#lab/control-plane/go-build.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

/** What a node is made of. The Go modules in `modules/` pin the same versions, which a test compares; here they name images and are what programs report. */
export const nodeVersions = {
  kubernetes: "1.35.4",
  etcd: "3.6.8",
  coredns: "1.13.1",
  pause: "3.10.1",
  debian: "bookworm",
} as const;

/** Where a program comes from. */
export interface ProgramSource {
  /** Folder below `modules/`, or an absolute path. */
  readonly module: string;
  readonly package: string;
  readonly duration: string;
  readonly linkVariables?: Readonly<Record<string, string>>;
}

const [major = "", minor = ""] = nodeVersions.kubernetes.split(".");

/** Without the tree state kubeadm takes the version for that of a developer's build, and refuses it. */
const KUBERNETES = Object.fromEntries(
  ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].flatMap((name) => [
    [`${name}.gitVersion`, `v${nodeVersions.kubernetes}`],
    [`${name}.gitMajor`, major],
    [`${name}.gitMinor`, minor],
    [`${name}.gitTreeState`, "clean"],
  ]),
);

const kubernetes = (name: string, duration: string): ProgramSource => ({
  module: "kubernetes",
  package: `./cmd/${name}`,
  duration,
  linkVariables: KUBERNETES,
});

const sources = {
  "kube-apiserver": kubernetes("kube-apiserver", "about 5 minutes"),
  "kube-controller-manager": kubernetes("kube-controller-manager", "about 2 minutes"),
  "kube-scheduler": kubernetes("kube-scheduler", "about a minute"),
  "kube-proxy": kubernetes("kube-proxy", "about a minute"),
  kubelet: kubernetes("kubelet", "about 2 minutes"),
  kubeadm: kubernetes("kubeadm", "about a minute"),
  kubectl: kubernetes("kubectl", "about a minute"),
  coredns: { module: "coredns", package: ".", duration: "about 2 minutes" },
  pause: { module: "pause", package: ".", duration: "a few seconds" },
} as const satisfies Record<string, ProgramSource>;

/** A program of a node. */
export type NodeProgram = keyof typeof sources;

const names = Object.keys(sources).filter(isNodeProgram);

/** Whether a node has a program of this name. */
export function isNodeProgram(name: string): name is NodeProgram {
  return Object.hasOwn(sources, name);
}

/** Path of a program of a node, static, built once. */
export async function nodeProgram(host: ControlPlaneHost, name: NodeProgram): Promise<string> {
  return pinnedProgram(host, name, sources[name]);
}

/** Path of a kubectl: that of conda-forge, else one that is built. */
export async function kubectlProgram(host: ControlPlaneHost): Promise<string> {
  return condaProgram(host, "kubectl").catch(() => nodeProgram(host, "kubectl"));
}

/** Path of a program, static, built once from the Go module that pins it. */
export async function pinnedProgram(
  host: ControlPlaneHost,
  name: string,
  source: ProgramSource,
): Promise<string> {
  const folder = await moduleFolder(host, source.module);
  const hash = createHash("sha256").update(
    JSON.stringify([process.arch, source.package, source.linkVariables ?? {}]),
  );
  const files = [
    join(folder, "go.mod"),
    join(folder, "go.sum"),
    join(folder, source.package.startsWith(".") ? source.package : "", "main.go"),
  ];
  for (const file of files) hash.update(await readFile(file).catch(() => ""));
  return cached(host, join("bin", `${name}-${hash.digest("hex").slice(0, 16)}`), (target) =>
    buildGoProgram(host, { name, ...source }, target),
  );
}

/** Puts into a folder what an image of a node holds besides Debian's packages. Kubernetes is built unless it is given. */
export async function copyNodePrograms(
  host: ControlPlaneHost,
  folder: string,
  given?: CondaKubernetes,
): Promise<void> {
  for (const name of names)
    await copyFile(given?.programs.get(name) ?? (await nodeProgram(host, name)), join(folder, name));
  await copyFile(await builtBinary(host, "etcd"), join(folder, "etcd"));
}
