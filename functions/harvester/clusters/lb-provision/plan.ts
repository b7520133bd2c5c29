import { clusterConditions, clusterReasons } from "#api/condition-names.ts";
import { harvesterNames } from "#api/names.ts";
import { claimOn, hasOwnName, loadBalancerHolder } from "#functions/harvester/clusters/cluster-names.ts";
import {
  isMarked,
  planWithBalancer,
  withAddress,
} from "#functions/harvester/clusters/lb-provision/balancer-plan.ts";
import { poolProblem, wantedAddress } from "#functions/harvester/clusters/lb-provision/pool-address.ts";
import {
  nothing,
  stuck,
  todo,
  underWay,
  type LoadBalancerPlan,
} from "#functions/harvester/clusters/lb-provision/steps.ts";
import {
  ANY_ADDRESS,
  isReservation,
  listenerProblem,
  serviceRepair,
} from "#functions/harvester/clusters/lb-provision/wanted.ts";
import {
  controlPlaneVms,
  poolNameOf,
  type LoadBalancerProvisionView,
} from "#functions/harvester/clusters/lb-provision/world.ts";
import { machineTypeOf } from "#functions/harvester/ownership.ts";
import { mayProvide } from "#functions/harvester/clusters/cluster-lifecycle.ts";
import { endpointOf } from "#functions/lifecycle/owner-cluster.ts";
import { findCondition } from "#platform/cluster-api/conditions.ts";
import type { HarvesterClusterBody } from "#platform/cluster-api/harvester-cluster.ts";
import { ingressAddress } from "#platform/harvester/load-balancer.ts";
import type { Seen } from "#platform/kube/view.ts";

/** Pure. What stands between the cluster and an endpoint that works, in order; told from the world alone. */
export function planOf(view: LoadBalancerProvisionView): LoadBalancerPlan {
  const { object, related } = view;
  if (!mayProvide(object, related.cluster)) return nothing;
  const given = related.cluster && endpointOf(related.cluster);
  if (given !== undefined && endpointOf(object) === undefined)
    return todo({ kind: "takeEndpoint", endpoint: given });
  const { balancer, service } = related;
  if (!isEndpointOurs(view)) return providedElsewhere(view);
  const problem = listenerProblem(view) ?? poolProblem(view);
  if (problem !== undefined) return stuck(clusterReasons.LoadBalancerNotReady, problem);
  const taken = nameTaken(view);
  if (taken !== undefined) {
    return hasOwnName(object, "lb")
      ? stuck(clusterReasons.LoadBalancerNameTaken, taken)
      : todo({ kind: "useOwnName" });
  }
  if (balancer !== undefined) return planWithBalancer(view, balancer);
  const wanted = wantedAddress(view);
  if ("verdict" in wanted) return wanted;
  if (controlPlaneVms(view).length > 0) return todo({ kind: "createBalancer", address: wanted.address });
  if (service === undefined) return todo({ kind: "createService", address: wanted.address });
  const patch = serviceRepair(view, wanted.address);
  if (patch !== undefined) return todo({ kind: "repairService", patch });
  const address = ingressAddress(service);
  if (address === undefined) return underWay(`Service ${loadBalancerHolder(object)} has no address yet`);
  if (endpointOf(object) === undefined && ![address, ANY_ADDRESS].includes(wanted.address))
    return underWay(
      `Service ${loadBalancerHolder(object)} still has address ${address}, not yet ${wanted.address}`,
    );
  const pool = formerPool(view, address);
  if (pool !== undefined) return todo({ kind: "giveBack", pool, inUse: address });
  const message = `address ${address} is reserved; the load balancer is made with the first control plane VM`;
  return withAddress(view, address, stuck(clusterReasons.LoadBalancerNoBackendMachine, message));
}

/** The pool that the spec named before, when it still holds an address for the load balancer, and not the one in use. */
function formerPool({ object, related }: LoadBalancerProvisionView, inUse: string): string | undefined {
  const id = loadBalancerHolder(object);
  const others = related.heldIn.filter(({ meta }) => meta.name !== poolNameOf(object));
  return others.find(({ summary }) => !summary.addressesOf(id).includes(inUse))?.meta.name;
}

/** Nothing to do, but that what was said of a load balancer while there was no endpoint must not keep the cluster from being Ready. */
function providedElsewhere({ object }: LoadBalancerProvisionView): LoadBalancerPlan {
  const said = findCondition(object.status.conditions, clusterConditions.LoadBalancerReady);
  if (said === undefined || said.status === "True") return nothing;
  const message = "the endpoint is provided by somebody else";
  const verdict = { status: "True", reason: clusterReasons.LoadBalancerReady, message } as const;
  return { ...nothing, verdict };
}

/**
 * Whether the endpoint is for us to provide: it is not set yet, or we, or the Go provider, took it from a load balancer. One that a person or
 * another system has set is left alone (Cluster API contract, InfraCluster: control plane endpoint).
 */
function isEndpointOurs(view: LoadBalancerProvisionView): boolean {
  const { object, related } = view;
  const endpoint = endpointOf(object);
  if (endpoint === undefined || isMarked(view)) return true;
  const addresses = [
    related.balancer === undefined || claimOn(related.balancer, object) === "foreign"
      ? undefined
      : related.balancer.status.address,
    related.service === undefined || claimOn(related.service, object) === "foreign"
      ? undefined
      : ingressAddress(related.service),
  ];
  return addresses.includes(endpoint.host);
}

/**
 * Why an object of the load balancer's name cannot be used; undefined when none is in the way. Without labels it must be what the Go provider makes, and
 * made for this cluster: one that was there before the cluster, which has no endpoint yet, serves a cluster of its name elsewhere.
 */
function nameTaken({ object, related }: LoadBalancerProvisionView): string | undefined {
  const { balancer, service, cluster } = related;
  const machineType = machineTypeOf(cluster?.meta.name ?? "");
  const name = loadBalancerHolder(object);
  if (balancer !== undefined) {
    const claim = claimOn(balancer, object);
    const fits =
      balancer.spec.backendServerSelector[harvesterNames.machineType]?.includes(machineType) === true;
    if (claim === "foreign" || (claim === "unclaimed" && (!fits || isOlder(balancer, object))))
      return `LoadBalancer ${name} exists on Harvester and serves somebody else; give the cluster another name`;
    // Its Service is Harvester's own.
    return undefined;
  }
  if (service === undefined) return undefined;
  const claim = claimOn(service, object);
  return claim === "foreign" ||
    (claim === "unclaimed" && (!isReservation(service) || isOlder(service, object)))
    ? `Service ${name} exists on Harvester and serves somebody else; give the cluster another name`
    : undefined;
}

function isOlder({ meta }: Seen<unknown>, own: Seen<HarvesterClusterBody>): boolean {
  const [made, asked] = [meta, own.meta].map((each) => Date.parse(each.creationTimestamp ?? ""));
  return endpointOf(own) === undefined && made !== undefined && asked !== undefined && made < asked;
}
