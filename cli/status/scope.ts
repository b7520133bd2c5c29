import type { FleetScope } from "#cli/status/fleet.ts";
import { allFunctions } from "#operator/functions.ts";
import { lacks, reachOf } from "#operator/served-kinds.ts";
import { hypervisorOf, hypervisors } from "#platform/cluster-api/hypervisors.ts";
import { infrastructureClusters, infrastructureMachines } from "#platform/cluster-api/infrastructure.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { clusters } from "#platform/kube/resources.ts";

const infrastructure = [...infrastructureClusters, ...infrastructureMachines];

/**
 * What there is to see of clusters: theirs and their machines' kinds on the hypervisors that are installed, and all on which functions note what they have
 * parked.
 *
 * @throws Error with the mend when there are no clusters, or no hypervisor.
 */
export async function fleetScope(
  client: Pick<KubeReader, "get">,
  namespace: string | undefined,
): Promise<FleetScope> {
  const types = [clusters, ...infrastructure];
  const reach = await Promise.all(types.map((type) => reachOf(client, type, namespace)));
  const missing = types.filter((_, at) => reach[at] === "missing");
  const served = types.filter((_, at) => reach[at] === "served");
  const ofHypervisor = hypervisors.map((each) =>
    infrastructure.filter(({ plural }) => hypervisorOf(plural) === each),
  );
  const installed = ofHypervisor.filter((kinds) => !kinds.some((type) => missing.includes(type)));
  if (missing.includes(clusters) || installed.length === 0) {
    const wanted = [clusters, ...(installed[0] ?? ofHypervisor[0] ?? [])];
    throw new Error(
      wanted
        .filter((type) => missing.includes(type))
        .map(lacks)
        .join("\n"),
    );
  }
  // Rights for one hypervisor are enough. Without any, the list fails and names the right.
  const readable = installed.filter((kinds) => kinds.some((type) => served.includes(type)));
  const needed = [clusters, ...(readable.length > 0 ? readable : installed).flat()];
  const noted = allFunctions.map((fn) => fn.for.type).filter((type) => !infrastructure.includes(type));
  return { needed, further: [...new Set(noted)].filter((type) => type !== clusters), namespace };
}
