import { createHash } from "node:crypto";
import { constants } from "node:fs";
import { access, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { cacheDirectory, cached, exists } from "#lab/control-plane/asset-cache.ts";
import { condaProgram } from "#lab/control-plane/conda-kubernetes.ts";
import { debianEtcd } from "#lab/control-plane/debian-etcd.ts";
import { reasonOf } from "#lab/control-plane/download.ts";
import { envtestBinaries, goArchitecture, isEnvtestCached } from "#lab/control-plane/envtest-download.ts";
import { buildGoProgram, type GoProgram, moduleFolder } from "#lab/control-plane/go-build.ts";
import { GO_VERSION } from "#lab/control-plane/go-toolchain.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

/** The programs a control plane, and Cluster API on it, are made of. */
export type BinaryName =
  | "etcd"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "cluster-api-core"
  | "kubeadm-bootstrap"
  | "kubeadm-control-plane"
  | "docker-infrastructure"
  | "clusterctl"
  | "virt-api"
  | "virt-controller"
  | "harvester-load-balancer"
  | "harvester-machines";

type BinarySource = Omit<GoProgram, "name" | "architecture">;

/** What Kubernetes programs say they are; they are built without the release scripts that would set it. */
const KUBERNETES_VERSION = {
  "k8s.io/component-base/version.gitVersion": "v1.35.4",
  "k8s.io/component-base/version.gitMajor": "1",
  "k8s.io/component-base/version.gitMinor": "35",
};

const CLUSTER_API_VERSION = { "sigs.k8s.io/cluster-api/version.gitVersion": "v1.14.2" };

const SOURCES: Readonly<Record<BinaryName, BinarySource>> = {
  etcd: { module: "etcd", package: "./cmd/etcd", duration: "about a minute" },
  "kube-apiserver": {
    module: "control-plane",
    package: "./cmd/kube-apiserver",
    duration: "about 3 minutes",
    linkVariables: KUBERNETES_VERSION,
  },
  "kube-controller-manager": {
    module: "control-plane",
    package: "./cmd/kube-controller-manager",
    duration: "about 2 minutes",
    linkVariables: KUBERNETES_VERSION,
  },
  "cluster-api-core": {
    module: "capi",
    package: "sigs.k8s.io/cluster-api/core",
    duration: "about 3 minutes",
    linkVariables: CLUSTER_API_VERSION,
  },
  "kubeadm-bootstrap": {
    module: "capi",
    package: "sigs.k8s.io/cluster-api/bootstrap/kubeadm",
    duration: "about 3 minutes",
    linkVariables: CLUSTER_API_VERSION,
  },
  "kubeadm-control-plane": {
    module: "capi",
    package: "sigs.k8s.io/cluster-api/controlplane/kubeadm",
    duration: "about 3 minutes",
    linkVariables: CLUSTER_API_VERSION,
  },
  "docker-infrastructure": {
    module: "capi-docker",
    package: "sigs.k8s.io/cluster-api/test/infrastructure/docker",
    duration: "about 3 minutes",
    linkVariables: CLUSTER_API_VERSION,
  },
  clusterctl: {
    module: "capi",
    package: "sigs.k8s.io/cluster-api/cmd/clusterctl",
    duration: "about 3 minutes",
    linkVariables: CLUSTER_API_VERSION,
  },
  "virt-api": {
    module: "harvester-machines",
    package: "kubevirt.io/kubevirt/cmd/virt-api",
    duration: "about a minute",
  },
  "virt-controller": {
    module: "harvester-machines",
    package: "kubevirt.io/kubevirt/cmd/virt-controller",
    duration: "about a minute",
  },
  "harvester-load-balancer": {
    module: "harvester-load-balancer",
    package: ".",
    duration: "about 5 minutes",
  },
  "harvester-machines": {
    module: "harvester-machines",
    package: ".",
    duration: "about 7 minutes",
  },
};

/**
 * Path of a program, from the first source that has it: the directory `KUBEBUILDER_ASSETS`, the cache, a download, a build from the
 * Go modules in `modules/`. Throws one sentence that says what was tried and what to do.
 */
export async function findBinary(host: ControlPlaneHost, name: BinaryName): Promise<string> {
  const assets = host.environment.get("KUBEBUILDER_ASSETS") ?? "";
  if (assets !== "" && (await isExecutable(join(assets, name)))) return join(assets, name);

  const failures: string[] = [];
  for (const [source, fetch] of await downloadsOf(host, name)) {
    try {
      return await fetch();
    } catch (error) {
      failures.push(`${source}: ${messageOf(error)}`);
    }
  }
  if (failures.length > 0 && !(await isBuilt(host, name)))
    host.progress(`${name} cannot be downloaded, so it is compiled (${failures.join("; ")})`);
  try {
    return await builtBinary(host, name);
  } catch (error) {
    const local = `KUBEBUILDER_ASSETS ${assets === "" ? "is not set" : `(${assets}) does not hold it`}`;
    throw new Error(
      `${name} cannot be had: ${[local, ...failures, messageOf(error)].join("; ")}. Set KUBEBUILDER_ASSETS to a directory that ` +
        `holds ${name}, or install Go ${GO_VERSION} or newer and let it reach a module proxy (GOPROXY)`,
      { cause: error },
    );
  }
}

type Download = readonly [source: string, fetch: () => Promise<string>];

/** The downloads to try, in order. There are none for a program that is built already. */
async function downloadsOf(host: ControlPlaneHost, name: BinaryName): Promise<readonly Download[]> {
  const conda: Download = ["conda-forge", () => condaProgram(host, name)];
  const envtest: Download = ["envtest", async () => join(await envtestBinaries(host), name)];
  const debian: Download = ["Debian", () => debianEtcd(host)];
  switch (name) {
    case "etcd":
      if (await isBuilt(host, name)) return [];
      return (await isEnvtestCached(host)) ? [envtest] : [debian, envtest];
    case "kube-apiserver":
      return (await isBuilt(host, name)) ? [] : [conda, envtest];
    case "kube-controller-manager":
      // It follows the API server: a controller manager must not be the newer one.
      return (await isBuilt(host, "kube-apiserver")) ? [] : [conda];
    default:
      return [];
  }
}

/** Path of the program as it is built from its Go module, now if it is not in the cache; for this machine unless another architecture is given. */
export async function builtBinary(
  host: ControlPlaneHost,
  name: BinaryName,
  architecture?: string,
): Promise<string> {
  const program = { name, ...SOURCES[name], architecture };
  return cached(host, await builtPlace(host, name, architecture), (target) =>
    buildGoProgram(host, program, target),
  );
}

/** Whether the program is in the cache as it is built for this machine. */
export async function isBuilt(host: ControlPlaneHost, name: BinaryName): Promise<boolean> {
  return exists(join(cacheDirectory(host.environment), await builtPlace(host, name)));
}

/** Where a program that was built is in the cache: the same on every machine. */
export async function builtPlace(
  host: ControlPlaneHost,
  name: BinaryName,
  architecture = goArchitecture(),
): Promise<string> {
  return join("bin", `${name}-${await buildKey(host, SOURCES[name], architecture)}`);
}

/** Changes when what the program is built from changes: the pinned modules, its main package, the architecture. */
async function buildKey(host: ControlPlaneHost, source: BinarySource, architecture: string): Promise<string> {
  const root = await moduleFolder(host, source.module);
  const hash = createHash("sha256").update(
    JSON.stringify([architecture, source.package, source.linkVariables ?? {}]),
  );
  for (const file of ["go.mod", "go.sum"]) hash.update(await readFile(join(root, file)));
  if (source.package.startsWith(".")) {
    const directory = join(root, source.package);
    const files = (await readdir(directory)).filter((file) => file.endsWith(".go")).sort();
    for (const file of files) hash.update(await readFile(join(directory, file)));
  }
  return hash.digest("hex").slice(0, 16);
}

async function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}

function messageOf(error: unknown): string {
  return error instanceof Error && error.message !== "" ? error.message : reasonOf(error);
}
