import * as z from "zod";
import { compareQuantities, quantitySchema, quantityToBytes } from "#api/quantity.ts";
import { resourceQuotas } from "#lab/harvester/admission/storage-quota.ts";
import type { GuestSpec, VirtualMachine } from "#lab/harvester/guest-objects.ts";
import type { SimulatedWorld } from "#lab/harvester/simulated-world.ts";
import { virtualMachines } from "#platform/kube/resources.ts";

const REASON = "harvesterhci.io/insufficient-resource-quota";

const amounts = z.record(z.string(), quantitySchema).default({});
const quotaSchema = z.looseObject({ spec: z.looseObject({ hard: amounts }).prefault({}) });
const domainSchema = z.looseObject({ resources: z.looseObject({ limits: amounts }).prefault({}) });

/**
 * Halts a VM that is about to start, if a quota of its namespace has no room for its CPUs or its memory, and notes why. Takes the note off one that fits.
 * Resolves to whether it was halted.
 */
export async function haltAtQuota(world: SimulatedWorld, vm: VirtualMachine): Promise<boolean> {
  const { metadata } = vm;
  const why = await exceededQuota(world, vm);
  if (why === undefined && metadata.annotations?.[REASON] === undefined) return false;
  const patch = {
    metadata: { uid: metadata.uid, annotations: { [REASON]: why ?? null } },
    ...(why !== undefined && { spec: { runStrategy: "Halted" } }),
  };
  world.vms.put(await world.client.mergePatch(virtualMachines, metadata, patch, { signal: world.signal }));
  return why !== undefined;
}

async function exceededQuota(world: SimulatedWorld, vm: VirtualMachine): Promise<string | undefined> {
  const { namespace = "", name, uid } = vm.metadata;
  const refused = `failed to create virtual machine pod: pods "virt-launcher-${name}-${uid.slice(0, 5)}" is forbidden`;
  for await (const quota of world.client.list(resourceQuotas, { namespace, signal: world.signal })) {
    const running = [...world.instances.values()].filter(({ metadata }) => metadata.namespace === namespace);
    const guests = [vm.spec.template.spec, ...running.map(({ spec }) => spec)];
    for (const resource of ["cpu", "memory"]) {
      const hard = quotaSchema.parse(quota).spec.hard[`limits.${resource}`];
      const needed = guests.reduce((sum, guest) => sum + limitOf(guest, resource), 0n);
      if (hard !== undefined && (compareQuantities(String(needed), hard) ?? 0) > 0)
        return `${refused}: exceeded quota: ${quota.metadata.name}, requested: limits.${resource}=${limitOf(vm.spec.template.spec, resource)}, limited: limits.${resource}=${hard}`;
    }
  }
  return undefined;
}

function limitOf({ domain }: GuestSpec, resource: string): bigint {
  return quantityToBytes(domainSchema.parse(domain).resources.limits[resource] ?? 0) ?? 0n;
}
