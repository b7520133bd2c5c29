import { clusterConditions } from "#api/condition-names.ts";
import { lookAtAnnotation } from "#api/names.ts";
import { defineFunction } from "#functions/contract/define.ts";
import type { Need } from "#functions/contract/function.ts";
import { isReported } from "#functions/lifecycle/cluster-report.ts";
import { provisionLoadBalancer } from "#functions/harvester/clusters/lb-provision/handler.ts";
import { planOf } from "#functions/harvester/clusters/lb-provision/plan.ts";
import {
  loadBalancerWorld,
  type LoadBalancerProvisionView,
} from "#functions/harvester/clusters/lb-provision/world.ts";
import { findCondition } from "#platform/cluster-api/conditions.ts";
import { harvesterClusterView } from "#platform/cluster-api/harvester-cluster.ts";

/** An address comes in less; only what lasts longer is worth a status that says "not yet". */
const GRACE_MS = 5_000;

export const lbProvision = defineFunction({
  name: "lb-provision",
  summary:
    "Reserves an address for the control plane, makes its load balancer and keeps it right, writes the endpoint once",
  on: [
    "dev.capfn.cluster.created",
    "dev.capfn.cluster.changed",
    "dev.capfn.machine.created",
    "dev.capfn.machine.changed",
    "dev.capfn.vm.created",
    "dev.capfn.ippool.changed",
    "dev.capfn.object.changed",
    "dev.capfn.connection.changed",
    "dev.capfn.step.due",
  ],
  for: harvesterClusterView,
  related: loadBalancerWorld,
  // The cluster's own key, also for a write to a pool: what is being reserved while the cluster's deletion ends would be left behind.
  needs,
  inputs: (view) => ({
    plan: planOf(view),
    shown: findCondition(view.object.status.conditions, clusterConditions.LoadBalancerReady),
    // The same step may be due once more, on the next object of the name.
    service: view.related.service?.meta.resourceVersion,
    balancer: view.related.balancer?.meta.resourceVersion,
    lookAt: view.object.metadata.annotations[lookAtAnnotation],
  }),
  condition: clusterConditions.LoadBalancerReady,
  rbac: [
    {
      api: "management",
      apiGroups: ["infrastructure.cluster.x-k8s.io"],
      resources: ["harvesterclusters"],
      verbs: ["get", "patch"],
    },
    {
      api: "management",
      apiGroups: ["infrastructure.cluster.x-k8s.io"],
      resources: ["harvesterclusters/status"],
      verbs: ["patch"],
    },
    { api: "management", apiGroups: ["cluster.x-k8s.io"], resources: ["clusters"], verbs: ["get"] },
    { api: "harvester", apiGroups: [""], resources: ["services"], verbs: ["get", "create", "patch"] },
    {
      api: "harvester",
      apiGroups: ["loadbalancer.harvesterhci.io"],
      resources: ["loadbalancers"],
      verbs: ["get", "create", "patch"],
    },
    {
      api: "harvester",
      apiGroups: ["loadbalancer.harvesterhci.io"],
      resources: ["ippools"],
      verbs: ["get", "patch"],
    },
  ],
  uses: ["management", "harvester"],
  handle: provisionLoadBalancer,
});

function needs(view: LoadBalancerProvisionView): Need {
  const { step, verdict, passing } = planOf(view);
  if (step.kind !== "none") return true;
  if (verdict === undefined || isReported(view.object, clusterConditions.LoadBalancerReady, verdict))
    return false;
  if (!passing) return true;
  const { service, balancer, vms } = view.related;
  const since = [service, balancer, ...vms].map((each) => Date.parse(each?.meta.creationTimestamp ?? ""));
  return new Date(Math.max(0, ...since.filter((time) => !Number.isNaN(time))) + GRACE_MS);
}
