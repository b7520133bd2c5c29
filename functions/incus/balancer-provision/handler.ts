import { lxcClusterConditions, lxcClusterReasons } from "#api/lxc-condition-names.ts";
import type { Deps } from "#functions/contract/deps.ts";
import { done, failed, refused, requeueAfter, waitFor, type Outcome } from "#functions/contract/outcome.ts";
import { whyNoOci } from "#functions/incus/balancer-provision/oci.ts";
import { balancerStep, provided, type BalancerView } from "#functions/incus/balancer-provision/plan.ts";
import { runBalancer } from "#functions/incus/balancer-provision/run.ts";
import { balancerName, isOci, serverOf } from "#functions/incus/balancer.ts";
import { missingHold } from "#functions/incus/cluster-lifecycle.ts";
import { keepOvnBalancer } from "#functions/incus/ovn-balancer.ts";
import { mergeConditions } from "#platform/cluster-api/conditions.ts";
import { FIRST_PROVIDER_ANNOTATION } from "#platform/cluster-api/lxc-cluster.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { lxcClusters } from "#platform/kube/resources.ts";
import { whyDenied } from "#platform/kube/why-denied.ts";

/** Nothing tells when a server is through with an instance that somebody else asked for. */
const SOON_MS = 2_000;
/** The event of a start ends this wait. Without it the instance was lost again before anybody saw it run. */
const UNHEARD_MS = 10_000;

/** One step towards an endpoint that answers. Of a load balancer that was lost the next one gets the address, so nothing else of the cluster changes. */
export async function provisionBalancer(view: BalancerView, deps: Deps): Promise<Outcome> {
  const step = balancerStep(view);
  switch (step.kind) {
    case "none":
    case "waitForAddress":
      return done();
    case "unfit":
      return failed(lxcClusterReasons.LoadBalancerProvisioningAborted, step.message);
    case "taken":
      return taken(view);
    case "run": {
      // A start needs no extension: early releases of the Go provider made such instances on older servers.
      const isToMake = view.related.balancer?.isNew !== false;
      const identity = isToMake && isOci(view.object) ? serverOf(view.object) : undefined;
      const lack = identity && (await whyNoOci(await deps.instances(identity)));
      if (lack !== undefined) return failed(lxcClusterReasons.LoadBalancerProvisioningAborted, lack);
      await hold(view, deps);
      try {
        const made = await runBalancer(view, deps);
        if (made === "beingMade") return requeueAfter(SOON_MS, "the load balancer is still being made");
        if (made === "taken") return taken(view);
        if (made === "addressTaken") return addressTaken(view);
        // The instance is no target: that it has appeared would end the wait. Its start changes the inputs.
        return waitFor([], { timeoutMs: UNHEARD_MS, reason: "the load balancer starts" });
      } catch (error) {
        const denied = isKubeError(error, "notFound") ? { message: error.said ?? "" } : whyDenied(error);
        if (denied === undefined) throw error;
        return refused(
          lxcClusterReasons.LoadBalancerProvisioningFailed,
          `there is no load balancer: ${denied.message}`,
        );
      }
    }
    case "tell":
      return tell(view, step, deps);
  }
}

function taken({ object }: BalancerView): Outcome {
  const message = `instance ${balancerName(object)} exists and is not the load balancer of this cluster; delete it if nobody needs it`;
  return failed(lxcClusterReasons.LoadBalancerNameTaken, message);
}

/** Nothing tells when the address is free again. */
function addressTaken({ object }: BalancerView): Outcome {
  const host = object.spec.controlPlaneEndpoint?.host ?? "";
  const message = `load balancer ${balancerName(object)} cannot start: another instance has its address ${host}, such as a former load balancer that was renamed; delete that instance, or give it another address`;
  return refused(lxcClusterReasons.LoadBalancerProvisioningFailed, message);
}

/** Our finalizer, before anything is made outside. Returns the version the object has then. */
async function hold({ object }: BalancerView, deps: Deps, spec?: object): Promise<string> {
  const { resourceVersion } = object.meta;
  const missing = missingHold(object);
  if (missing === undefined && spec === undefined) return resourceVersion;
  // The Go provider sets the same finalizer first of all. A restore may lose that, but not the endpoint.
  const isFirst = missing?.finalizers !== undefined && (object.spec.controlPlaneEndpoint?.host ?? "") === "";
  const mark = isFirst && { annotations: { ...missing.annotations, [FIRST_PROVIDER_ANNOTATION]: "capfn" } };
  const patch = { metadata: { resourceVersion, ...missing, ...mark }, ...(spec !== undefined && { spec }) };
  return (await deps.management.mergePatch(lxcClusters, object.meta, patch)).metadata.resourceVersion;
}

/** Writes the endpoint once, then that the infrastructure is there, in the fields of both contracts. */
async function tell(
  view: BalancerView,
  { host, port }: { readonly host: string; readonly port: number },
  deps: Deps,
): Promise<Outcome> {
  const { meta, spec, status } = view.object;
  const known = spec.controlPlaneEndpoint;
  const isKnown = known?.host === host && known.port === port;
  const resourceVersion = await hold(
    view,
    deps,
    isKnown ? undefined : { controlPlaneEndpoint: { host, port } },
  );
  const trouble = await keepOvnBalancer(view, deps);
  if (trouble !== undefined) return trouble;
  const { LoadBalancerAvailable, Ready } = lxcClusterConditions;
  const wanted = [
    { type: LoadBalancerAvailable, ...provided },
    { type: Ready, status: "True", reason: "Ready", message: "" } as const,
  ];
  const conditions = mergeConditions(status.conditions, wanted, deps.now());
  const domains = await failureDomains(view, deps);
  const patch = {
    metadata: { resourceVersion },
    status: {
      ready: true,
      initialization: { provisioned: true },
      conditions,
      ...(domains.length > 0 && { failureDomains: domains }),
    },
  };
  await deps.management.mergePatch(lxcClusters, meta, patch, { subresource: "status" });
  const message = `the control plane endpoint is ${host}:${port}`;
  deps.announce({ type: lxcClusters, meta }, { type: "Normal", reason: provided.reason, message });
  return done();
}

/** The members of the server: Cluster API spreads machines of the control plane over them. Nothing is asked for a cluster whose endpoint others provide. */
async function failureDomains({ object: own }: BalancerView, deps: Deps) {
  const identity = serverOf(own);
  if (identity === undefined) return [];
  const names = await (await deps.instances(identity)).members();
  return names.toSorted().map((name) => ({ name, controlPlane: true }));
}
