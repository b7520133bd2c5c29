import type { ClusterAsFound } from "#cli/takeover/machines.ts";
import type { Finding } from "#cli/takeover/report.ts";
import { hasOwnName, loadBalancerName } from "#functions/harvester/clusters/cluster-names.ts";
import { vmName } from "#functions/harvester/vm-name.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import { harvesterClusterView } from "#platform/cluster-api/harvester-cluster.ts";
import { harvesterMachineView } from "#platform/cluster-api/harvester-machine.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { MANAGEMENT, type ResourceView, type Seen } from "#platform/kube/view.ts";

/** What blocks the way back: the Go provider takes over and deletes by the usual name alone, and what has that name may serve another cluster. */
export function ownNameFindings({ cluster, machines }: ClusterAsFound): Finding[] {
  const balancers = readable(harvesterClusterView, [cluster]).filter((own) => hasOwnName(own, "lb"));
  const renamed = readable(harvesterMachineView, machines).filter((own) => vmName(own) !== own.meta.name);
  return [
    ...balancers.map((own) => ({
      about: `HarvesterCluster ${placeOf(own)}`,
      state: "blocks" as const,
      message: `its load balancer is called ${loadBalancerName(own)}, and CAPHV would take another cluster's; leave it with capfn, or make it anew under another name`,
    })),
    ...renamed.map((own) => ({
      about: `HarvesterMachine ${placeOf(own)}`,
      state: "blocks" as const,
      message: `its VM is called ${vmName(own)}, and CAPHV would take whichever has the machine's name; replace the machine by one whose name is free, short and without dots`,
    })),
  ];
}

function readable<P>(view: ResourceView<P>, objects: readonly KubeObject[]): Seen<P>[] {
  const fitting = objects.filter((object) => view.schema.safeParse(object).success);
  return fitting.map((object) => seenAs(view, object, MANAGEMENT));
}

function placeOf({ meta }: Seen<unknown>): string {
  return `${meta.namespace ?? ""}/${meta.name}`;
}
