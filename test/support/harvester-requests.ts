import * as z from "zod";
import { isKubeError } from "#platform/kube/errors.ts";
import { apiVersionOf, type KubeObject, type NewObject, type ResourceType } from "#platform/kube/resource.ts";
import {
  ipPools,
  keyPairs,
  loadBalancers,
  namespaces,
  networkAttachmentDefinitions,
  virtualMachineImages,
  virtualMachines,
} from "#platform/kube/resources.ts";
import { resourceQuotas } from "#lab/harvester/admission/storage-quota.ts";
import { newVm, type VmVariation } from "#test/support/simulated-harvester.ts";

/** An object to ask for. */
interface Wanted {
  readonly type: ResourceType;
  readonly object: NewObject;
}

/** An IPPool; its subnet is the /24 around its first address when none is given. */
export function pool(
  name: string,
  rangeStart: string,
  rangeEnd: string,
  { network, subnet, ranges }: { network?: string; subnet?: string; ranges?: readonly object[] } = {},
): Wanted {
  const around = `${rangeStart.split(".").slice(0, 3).join(".")}.0/24`;
  // Harvester refuses two pools for the same guests.
  const scope = [{ project: "", namespace: name, guestCluster: "" }];
  const spec = {
    ranges: ranges ?? [{ subnet: subnet ?? around, rangeStart, rangeEnd }],
    selector: { scope, ...(network === undefined ? {} : { network }) },
  };
  return wanted(ipPools, { name }, spec);
}

/** A LoadBalancer of virtual machines in namespace `default`. */
export function balancer(name: string, spec: Readonly<Record<string, unknown>>): Wanted {
  return wanted(
    loadBalancers,
    { namespace: "default", name },
    {
      workloadType: "vm",
      ipam: "pool",
      listeners: [{ name: "api-server", port: 6443, backendPort: 6443, protocol: "TCP" }],
      ...spec,
    },
  );
}

/** A VirtualMachine that does not run, as capfn makes them. */
export function machine(namespace: string, name: string, variation: VmVariation = {}): Wanted {
  return { type: virtualMachines, object: newVm(namespace, name, { runStrategy: "Halted", ...variation }) };
}

/** A network without anything in it. */
export function network(namespace: string, name: string): Wanted {
  return wanted(networkAttachmentDefinitions, { namespace, name }, { config: "{}" });
}

export function emptyNamespace(name: string): Wanted {
  return wanted(namespaces, { name }, {});
}

/** A namespace whose disks may have so many bytes together, as Rancher limits it. */
export function smallNamespace(name: string, storage: string): readonly [Wanted, Wanted] {
  const quota = { limit: { requestsStorage: storage } };
  const annotations = { "field.cattle.io/resourceQuota": JSON.stringify(quota) };
  const labels = { "resourcequota.management.cattle.io/default-resource-quota": "true" };
  const hard = { "requests.storage": storage };
  return [
    wanted(namespaces, { name, annotations }, {}),
    wanted(resourceQuotas, { namespace: name, name: "default", labels }, { hard }),
  ];
}

/** A quota of the CPUs that all of a namespace may have together. */
export function cpuQuota(namespace: string, cpus: string): Wanted {
  return wanted(resourceQuotas, { namespace, name: "team" }, { hard: { "limits.cpu": cpus } });
}

export function keyPair(name: string, publicKey: string): Wanted {
  return wanted(keyPairs, { namespace: "default", name }, { publicKey });
}

export function image(name: string, spec: object): Wanted {
  return wanted(virtualMachineImages, { namespace: "default", name }, { displayName: name, ...spec });
}

function wanted(type: ResourceType, metadata: NewObject["metadata"], spec: object): Wanted {
  return { type, object: { apiVersion: apiVersionOf(type), kind: type.kind, metadata, spec } };
}

/** What an API server answers: `created`, `deleted`, or the HTTP code and the message of its refusal. */
export async function said(request: Promise<KubeObject | boolean>): Promise<string> {
  try {
    return (await request) === true ? "deleted" : "created";
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return error.message.replace(/^.*?HTTP (\d+): /s, "$1 ");
  }
}

const poolSchema = z.looseObject({
  status: z
    .looseObject({
      available: z.number().optional(),
      allocated: z.record(z.string(), z.string()).optional(),
    })
    .prefault({}),
});

const balancerSchema = z.looseObject({
  status: z
    .looseObject({
      address: z.string().optional(),
      conditions: z
        .array(z.looseObject({ type: z.string(), status: z.string(), message: z.string().optional() }))
        .default([]),
    })
    .prefault({}),
});

export function poolState(found: unknown) {
  return poolSchema.parse(found ?? {}).status;
}

export function balancerState(found: unknown) {
  const { address, conditions } = balancerSchema.parse(found ?? {}).status;
  return { address, ready: conditions.find(({ type }) => type === "Ready") };
}
