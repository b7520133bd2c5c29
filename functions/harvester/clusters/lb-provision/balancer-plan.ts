import { clusterReasons } from "#api/condition-names.ts";
import { loadBalancerHolder, loadBalancerName } from "#functions/harvester/clusters/cluster-names.ts";
import {
  exhausted,
  isExhausted,
  wantedAddress,
} from "#functions/harvester/clusters/lb-provision/pool-address.ts";
import {
  nothing,
  stuck,
  todo,
  underWay,
  type LoadBalancerPlan,
} from "#functions/harvester/clusters/lb-provision/steps.ts";
import {
  allocatedAddress,
  API_PORT,
  balancerRepair,
} from "#functions/harvester/clusters/lb-provision/wanted.ts";
import {
  poolNameOf,
  type LoadBalancerProvisionView,
} from "#functions/harvester/clusters/lb-provision/world.ts";
import { endpointOf } from "#functions/lifecycle/owner-cluster.ts";
import { ENDPOINT_ANNOTATION } from "#platform/cluster-api/harvester-cluster.ts";
import { givenAddress, ingressAddress, type LoadBalancer } from "#platform/harvester/load-balancer.ts";
import type { Seen } from "#platform/kube/view.ts";

/** What a LoadBalancer that is there needs, and what is to be said of it. */
export function planWithBalancer(
  view: LoadBalancerProvisionView,
  balancer: Seen<LoadBalancer>,
): LoadBalancerPlan {
  const { object } = view;
  const name = loadBalancerHolder(object);
  if (balancer.meta.deletionTimestamp !== undefined)
    return underWay(`LoadBalancer ${name} is being deleted; capfn creates it again when it is gone`);
  const patch = balancerRepair(view);
  if (patch !== undefined) return todo({ kind: "repairBalancer", patch });
  const { ipam, ipPool = "" } = balancer.spec;
  const pool = poolNameOf(object) ?? "";
  if (ipam !== object.spec.loadBalancerConfig.ipamType || ipPool !== pool) {
    const from = ipam === "pool" ? `IPPool ${ipPool}` : String(ipam);
    return stuck(
      clusterReasons.LoadBalancerNotReady,
      `LoadBalancer ${name} takes its address from ${from}, and would lose it if that were changed; put spec.loadBalancerConfig back`,
    );
  }
  const back = lostAddress(view, balancer);
  if (back !== undefined) return back;
  const promised = givenAddress(balancer.status.allocatedAddress.ip);
  const { service } = view.related;
  const served = promised && service && ingressAddress(service);
  // The status follows the Service only when Harvester looks at the load balancer again.
  const address = served ?? givenAddress(balancer.status.address);
  if (address !== undefined && promised !== undefined && address !== promised)
    return underWay(`LoadBalancer ${name} still has address ${address}, not yet ${promised}`);
  if (address === undefined)
    return isExhausted(view) ? exhausted(view) : underWay(`LoadBalancer ${name} has no address yet`);
  return surplus(view, address) ?? withAddress(view, address, health(name, address, balancer));
}

/** The endpoint is written once and never moved: machines, kubeconfigs and certificates name it. */
export function withAddress(
  view: LoadBalancerProvisionView,
  address: string,
  said: LoadBalancerPlan,
): LoadBalancerPlan {
  const endpoint = endpointOf(view.object);
  if (endpoint !== undefined && endpoint.host !== address) {
    return stuck(
      clusterReasons.LoadBalancerAddressChanged,
      `the load balancer ${loadBalancerName(view.object)} has address ${address}, but spec.controlPlaneEndpoint names ${endpoint.host}, which is never moved; give the load balancer its former address back`,
    );
  }
  const isWritten = endpoint !== undefined && isMarked(view);
  const step = isWritten ? nothing.step : ({ kind: "writeEndpoint", host: address } as const);
  return { ...said, step };
}

/** Whether the object says that its endpoint is the address of a load balancer of ours. */
export function isMarked({ object }: LoadBalancerProvisionView): boolean {
  return object.metadata.annotations[ENDPOINT_ANNOTATION] !== undefined;
}

/**
 * Of a LoadBalancer that Harvester has given another address of the pool than the endpoint's, or none: the way back. It is given the endpoint's as soon
 * as nobody else holds that.
 */
function lostAddress(
  view: LoadBalancerProvisionView,
  { spec, status }: Seen<LoadBalancer>,
): LoadBalancerPlan | undefined {
  const endpoint = endpointOf(view.object)?.host;
  const given = givenAddress(status.allocatedAddress.ip) ?? givenAddress(status.address);
  if (spec.ipam !== "pool" || endpoint === undefined || given === endpoint) return undefined;
  const wanted = wantedAddress(view);
  if ("verdict" in wanted) return wanted;
  const patch = { status: { allocatedAddress: allocatedAddress(view, wanted.address) } };
  return todo({ kind: "repairBalancer", patch });
}

/** What the pool holds for a load balancer besides the address it serves at. */
function surplus(
  { object, related }: LoadBalancerProvisionView,
  inUse: string,
): LoadBalancerPlan | undefined {
  const held = related.pool?.summary.addressesOf(loadBalancerHolder(object)) ?? [];
  return related.pool !== undefined && held.length > 1 && held.includes(inUse)
    ? todo({ kind: "giveBack", pool: related.pool.meta.name, inUse })
    : undefined;
}

/** What Harvester says of a LoadBalancer that has its address, in our words: its own message is the text of an error. */
function health(name: string, address: string, { status }: Seen<LoadBalancer>): LoadBalancerPlan {
  const ready = status.conditions.find(({ type }) => type === "Ready");
  if (ready?.status === "True") {
    const message = `LoadBalancer ${name} serves at ${address}`;
    return { ...nothing, verdict: { status: "True", reason: clusterReasons.LoadBalancerReady, message } };
  }
  if (ready?.status !== "False") {
    return underWay(
      `LoadBalancer ${name} has address ${address}; Harvester has not said yet whether it is ready`,
    );
  }
  const [, cause] = causes.find(([words]) => ready.message.includes(words)) ?? [
    "",
    "Harvester says that it is not ready: its condition Ready says why",
  ];
  const message = `LoadBalancer ${name} has address ${address} and serves nobody: ${cause}`;
  return stuck(clusterReasons.LoadBalancerHealthcheckFailed, message);
}

/** Harvester's errors (harvester-load-balancer, `pkg/controller/loadbalancer`), and what they mean. */
const causes = [
  ["no running backend servers", "no VM of the control plane runs and has an address"],
  ["not probed as healthy", `no VM of the control plane answers at port ${API_PORT}`],
] as const;
