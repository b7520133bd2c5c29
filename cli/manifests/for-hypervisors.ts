import { hypervisorOf, hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { ProjectFiles } from "#platform/project-files.ts";
import { deployManifests } from "#render/deploy/index.ts";
import { worksOn } from "#render/deploy/words.ts";

/** The condition under which the hub is told of Harvester, which else goes without saying. */
const ON_BOTH = `and ${worksOn("incus")} ${worksOn("harvester")}`;

/** The manifests of an installation on these hypervisors. The repository's hub works on Harvester alone. */
export function filesOn(on: readonly Hypervisor[], files: ProjectFiles): ProjectFiles {
  if (!on.includes("incus")) return files;
  const given = new Map(hypervisors.map((each) => [worksOn(each), on.includes(each)]));
  const hub = deployManifests(given.set(ON_BOTH, on.includes("harvester")));
  const kept = [...files].filter(([path]) => on.includes("harvester") || !isOfHarvester(path));
  return new Map([...kept, ...hub]);
}

function isOfHarvester(path: string): boolean {
  if (path.startsWith("manifests/crds/")) return hypervisorOf(path.replace(/^.*_/, "")) === "harvester";
  return path.startsWith("manifests/admission/") || path.startsWith("manifests/clusterctl/");
}
