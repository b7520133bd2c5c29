import { type BinaryName, findBinary, isBuilt } from "#lab/control-plane/assets.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installPrograms } from "#lab/control-plane/program-archive.ts";
import { clusterApiManifests, publishedHarvesterCrds } from "#lab/control-plane/third-party-manifests.ts";

/** Two rows that are built side by side. Programs of one Go module stand in one row: side by side, each would compile the packages they share. */
const rows: readonly (readonly BinaryName[])[] = [
  ["cluster-api-core", "etcd"],
  ["kube-apiserver", "kube-controller-manager"],
];

/** What the demo starts. */
export const demoPrograms: readonly BinaryName[] = rows.flat();

/** Reads the definitions that the demo installs out of their Go modules, into the cache. */
export async function readDemoDefinitions(host: ControlPlaneHost): Promise<void> {
  await Promise.all([publishedHarvesterCrds(host), clusterApiManifests(host)]);
}

/**
 * Has everything that the demo starts at hand: out of `archive`, which `npm run release` makes, if that is given and something is missing; else downloaded
 * or built, side by side.
 *
 * @param archive URL or path
 */
export async function prepareDemo(host: ControlPlaneHost, archive: string | undefined): Promise<void> {
  if (archive !== undefined && !(await allBuilt(host))) await installPrograms(host, archive);
  const work = async (row: readonly BinaryName[]): Promise<void> => {
    for (const name of row) await findBinary(host, name);
  };
  await Promise.all([readDemoDefinitions(host), ...rows.map(work)]);
}

async function allBuilt(host: ControlPlaneHost): Promise<boolean> {
  return (await Promise.all(demoPrograms.map((name) => isBuilt(host, name)))).every(Boolean);
}
