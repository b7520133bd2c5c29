import type { View } from "#functions/contract/function.ts";
import { relations } from "#functions/contract/relations.ts";
import {
  loadBalancerHolder,
  loadBalancerName,
  loadBalancerPoolName,
} from "#functions/harvester/clusters/cluster-names.ts";
import { poolNames } from "#functions/harvester/network-config.ts";
import { isOurs } from "#functions/harvester/ownership.ts";
import { isNeighbours, vmName } from "#functions/harvester/vm-name.ts";
import { endpointOf, isIdle, ownerCluster } from "#functions/lifecycle/owner-cluster.ts";
import { clusterView, type Cluster } from "#platform/cluster-api/cluster.ts";
import {
  connectionStateRef,
  connectionStateView,
  mayNotList,
  type ConnectionState,
} from "#platform/cluster-api/connection-state.ts";
import { harvesterClusterView, type HarvesterClusterBody } from "#platform/cluster-api/harvester-cluster.ts";
import { harvesterMachineView, type HarvesterMachineBody } from "#platform/cluster-api/harvester-machine.ts";
import { ipPoolView, type IpPool } from "#platform/harvester/ip-pool.ts";
import {
  loadBalancerView,
  serviceView,
  type LoadBalancer,
  type Service,
} from "#platform/harvester/load-balancer.ts";
import { virtualMachineView, type VirtualMachine } from "#platform/harvester/virtual-machine.ts";
import { ipPools } from "#platform/kube/resources.ts";
import { harvesterConnection, MANAGEMENT, type ObjectRef, type Seen } from "#platform/kube/view.ts";

/** What the control plane's endpoint rests on. */
export interface LoadBalancerWorld {
  readonly cluster: Seen<Cluster> | undefined;
  /** Machines of the cluster's control plane. */
  readonly machines: readonly Seen<HarvesterMachineBody>[];
  /** The VMs that have their names, whosever they are. */
  readonly vms: readonly Seen<VirtualMachine>[];
  /** The Service of the load balancer's name, whosever it is. */
  readonly service: Seen<Service> | undefined;
  /** The LoadBalancer of that name, whosever it is. */
  readonly balancer: Seen<LoadBalancer> | undefined;
  /** The pool its address comes from. */
  readonly pool: Seen<IpPool> | undefined;
  /** State of the connection to Harvester. */
  readonly connection: Seen<ConnectionState> | undefined;
  /** While there is no endpoint: pools that hold an address for it, among them one that the spec no longer names. */
  readonly heldIn: readonly Seen<IpPool>[];
}

export type LoadBalancerProvisionView = View<HarvesterClusterBody, LoadBalancerWorld>;

export const loadBalancerWorld = relations(harvesterClusterView)
  .one("cluster", clusterView, ownerCluster)
  .matching("machines", harvesterMachineView, (own, { cluster }) =>
    cluster === undefined || isIdle(own, cluster)
      ? []
      : [
          {
            connection: MANAGEMENT,
            namespace: own.meta.namespace,
            index: "controlPlaneOf",
            value: cluster.meta.name,
          },
        ],
  )
  .several(
    "vms",
    virtualMachineView,
    (own, { machines }) => machines.map((machine) => ({ ...inTarget(own), name: vmName(machine) })),
    { wake: "membership" },
  )
  .one("service", serviceView, (own, { cluster }) => loadBalancerRef(own, cluster))
  .one("balancer", loadBalancerView, (own, { cluster }) => loadBalancerRef(own, cluster))
  .one(
    "pool",
    ipPoolView,
    (own, { cluster }) => {
      const name = poolNameOf(own);
      return isIdle(own, cluster) || name === undefined
        ? undefined
        : { connection: harvesterConnection(own.spec.identitySecret), name };
    },
    { wake: "places" },
  )
  .one("connection", connectionStateView, (own) =>
    connectionStateRef(harvesterConnection(own.spec.identitySecret)),
  )
  .matching(
    "heldIn",
    ipPoolView,
    (own, { cluster, connection: state }) => {
      const connection = harvesterConnection(own.spec.identitySecret);
      const isDenied = poolNameOf(own) === undefined && mayNotList(state, ipPools);
      return isIdle(own, cluster) || endpointOf(own) !== undefined || isDenied
        ? []
        : [{ connection, index: "holder", value: loadBalancerHolder(own) }];
    },
    { wake: "membership" },
  );

/** The VMs of the control plane, as far as they exist. Not another cluster's, which has the name of a machine until that has taken one of its own. */
export function controlPlaneVms({
  object,
  related,
}: LoadBalancerProvisionView): readonly Seen<VirtualMachine>[] {
  return related.vms.filter((vm) =>
    related.machines.some(
      (machine) => isOurs(vm, machine) || !isNeighbours(vm.metadata.labels, machine, object),
    ),
  );
}

/** The pool the spec names, or the one that is made from its inline pool, else the first of the machines; undefined with DHCP and when it names none. */
export function poolNameOf(own: Seen<HarvesterClusterBody>): string | undefined {
  const { ipamType, ipPoolRef = "", ipPool } = own.spec.loadBalancerConfig;
  if (ipamType !== "pool") return undefined;
  if (ipPoolRef !== "") return ipPoolRef;
  if (ipPool !== undefined) return loadBalancerPoolName(own);
  const { vmNetworkConfig } = own.spec;
  return vmNetworkConfig === undefined ? undefined : poolNames(vmNetworkConfig)[0];
}

/** Where the load balancer and its Service are, which have one name; undefined for a cluster that is not looked after. */
export function loadBalancerRef(
  own: Seen<HarvesterClusterBody>,
  cluster: Seen<Cluster> | undefined,
): ObjectRef | undefined {
  return isIdle(own, cluster) ? undefined : { ...inTarget(own), name: loadBalancerName(own) };
}

function inTarget(own: Seen<HarvesterClusterBody>): Omit<ObjectRef, "name"> {
  return { connection: harvesterConnection(own.spec.identitySecret), namespace: own.spec.targetNamespace };
}
