import { type BinaryName, findBinary, isBuilt } from "#lab/control-plane/assets.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installPrograms } from "#lab/control-plane/program-archive.ts";
import { clusterApiManifests, publishedHarvesterCrds } from "#lab/control-plane/third-party-manifests.ts";

/** What the demo starts. */
export const demoPrograms: readonly BinaryName[] = [
  "cluster-api-core",
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
];

/** Reads the definitions that the demo installs out of their Go modules, into the cache. */
export async function readDemoDefinitions(host: ControlPlaneHost): Promise<void> {
  await Promise.all([publishedHarvesterCrds(host), clusterApiManifests(host)]);
}

export interface DemoNeeds {
  /** URL or path of the archive that `npm run release` makes. It is fetched only if a program is missing. */
  readonly archive?: string | undefined;
  /** Build Cluster API's core if it is not built yet. It is the only program that cannot be downloaded. */
  readonly needsCore: boolean;
}

/** Fetches the demo's programs and definitions in parallel. */
export async function prepareDemo(
  host: ControlPlaneHost,
  { archive, needsCore }: DemoNeeds,
): Promise<{ readonly hasRealCore: boolean }> {
  if (archive !== undefined && !(await allBuilt(host))) await installPrograms(host, archive);
  const hasRealCore = needsCore || (await isBuilt(host, "cluster-api-core"));
  // The two lists run in parallel. Programs of one Go module are built in sequence, so that their shared packages compile once.
  const rows: readonly (readonly BinaryName[])[] = [
    ["etcd", ...(hasRealCore ? (["cluster-api-core"] as const) : [])],
    ["kube-apiserver", "kube-controller-manager"],
  ];
  const fetchRow = async (row: readonly BinaryName[]): Promise<void> => {
    for (const name of row) await findBinary(host, name);
  };
  await Promise.all([readDemoDefinitions(host), ...rows.map(fetchRow)]);
  return { hasRealCore };
}

async function allBuilt(host: ControlPlaneHost): Promise<boolean> {
  return (await Promise.all(demoPrograms.map((name) => isBuilt(host, name)))).every(Boolean);
}
