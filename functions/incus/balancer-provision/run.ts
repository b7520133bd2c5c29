import { isIPv4 } from "node:net";
import type { Deps } from "#functions/contract/deps.ts";
import { addOciFiles, ociConfig } from "#functions/incus/balancer-provision/oci.ts";
import type { BalancerView } from "#functions/incus/balancer-provision/plan.ts";
import { balancerName, balancerOwner, haproxyOf, isOci, isOwnBalancer } from "#functions/incus/balancer.ts";
import { balancerSource } from "#functions/incus/image-source.ts";
import { identitySecretOf } from "#functions/incus/machine-scope.ts";
import { ensureCreated, isStillWanted } from "#functions/incus/unstarted-instance.ts";
import type { Instances, NewInstance } from "#platform/incus/instances.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { lxcClusters } from "#platform/kube/resources.ts";

/** Makes the load balancer's instance unless there is one, at the endpoint's address if that is known, and starts it. */
export async function runBalancer(
  view: BalancerView,
  deps: Deps,
): Promise<"runs" | "taken" | "addressTaken" | "beingMade"> {
  const { object: own, related } = view;
  const identity = identitySecretOf(own);
  if (identity === undefined) return "runs";
  const instances = await deps.instances(identity);
  const name = balancerName(own);
  const host = own.spec.controlPlaneEndpoint?.host ?? "";
  if (related.balancer?.isNew !== false) {
    const target = haproxyOf(own)?.instanceSpec?.target;
    const state = await ensureCreated(instances, {
      name,
      isSeen: related.balancer !== undefined,
      isOwn: (found) => isOwnBalancer(found, own, related.cluster),
      isWanted: () => isStillWanted(deps, { type: lxcClusters, meta: own.meta }, related.cluster),
      create: () => instances.create(manifest(view), { target, start: host === "" && !isOci(own) }),
    });
    if (state !== "created") return state === "started" ? "runs" : state;
    if (isOci(own)) await addOciFiles(instances, name);
  }
  if (isIPv4(host) && !(await pin(instances, name, host))) return "addressTaken";
  await instances.start(name);
  return "runs";
}

function manifest({ object: own, related }: BalancerView): NewInstance {
  const { flavor = "", profiles } = haproxyOf(own)?.instanceSpec ?? {};
  return {
    name: balancerName(own),
    type: "container",
    source: balancerSource(own),
    ...(flavor !== "" && { instance_type: flavor }),
    ...(profiles !== undefined && { profiles }),
    config: { ...balancerOwner(own, related.cluster?.meta.name ?? ""), ...(isOci(own) && ociConfig) },
    devices: {},
  };
}

/**
 * Has the network give the instance this address from now on. Only one that the server manages can; elsewhere the address is for others to keep. False: another
 * instance has it.
 */
async function pin(instances: Instances, name: string, address: string): Promise<boolean> {
  const found = await instances.get(name);
  const nic = Object.entries(found?.expandedDevices ?? {}).find(
    ([, device]) => device["type"] === "nic" && device["network"] !== undefined,
  );
  if (found === undefined || nic === undefined || nic[1]["ipv4.address"] === address) return true;
  const [device, settings] = nic;
  try {
    await instances.changeDevices(found, { [device]: { ...settings, "ipv4.address": address } });
    return true;
  } catch (error) {
    if (isKubeError(error, "alreadyExists")) return false;
    throw error;
  }
}
