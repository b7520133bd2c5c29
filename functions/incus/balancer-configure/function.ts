import { lxcClusterConditions } from "#api/lxc-condition-names.ts";
import { lookAtAnnotation } from "#api/names.ts";
import { defineFunction } from "#functions/contract/define.ts";
import { configureBalancer } from "#functions/incus/balancer-configure/handler.ts";
import { haproxySettings, ovnBackends } from "#functions/incus/balancer-configure/config.ts";
import { balancerScope } from "#functions/incus/balancer.ts";
import { isIdle } from "#functions/lifecycle/owner-cluster.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";

export const balancerConfigure = defineFunction({
  name: "balancer-configure",
  summary: "Puts the control plane machines of a cluster on LXD or Incus behind its load balancer",
  on: [
    "dev.capfn.machine.changed",
    "dev.capfn.machine.deleting",
    "dev.capfn.machine.deleted",
    "dev.capfn.cluster.changed",
    "dev.capfn.vm.created",
    "dev.capfn.vm.changed",
  ],
  for: lxcClusterView,
  related: balancerScope("controlPlaneOf", { optional: false }),
  // Always while there is one: what it has is remembered as done, and read again when that is forgotten.
  needs: (view) =>
    !isIdle(view.object, view.related.cluster) && (haproxySettings(view) ?? ovnBackends(view)) !== undefined,
  inputs: (view) => {
    const { balancer } = view.related;
    return {
      config: haproxySettings(view) ?? ovnBackends(view),
      balancer: balancer && [balancer.meta.uid, balancer.startedAt],
      lookAt: view.object.metadata.annotations[lookAtAnnotation],
    };
  },
  condition: lxcClusterConditions.LoadBalancerConfigured,
  rbac: [
    {
      api: "management",
      apiGroups: ["infrastructure.cluster.x-k8s.io"],
      resources: ["lxcclusters/status"],
      verbs: ["patch"],
    },
  ],
  uses: ["management", "incus"],
  timeoutMs: 120_000,
  handle: configureBalancer,
});
