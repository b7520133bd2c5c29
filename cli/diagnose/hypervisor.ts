import { notServed } from "#operator/served-kinds.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { ObjectName, ResourceType } from "#platform/kube/resource.ts";
import { harvesterMachines, lxcMachines } from "#platform/kube/resources.ts";

/** Where the machine of this name runs. Of one that does not exist: the hypervisor that is installed. */
export async function hypervisorOfMachine(
  client: Pick<KubeReader, "get">,
  at: ObjectName,
): Promise<Hypervisor> {
  const missing = await notServed(client, [harvesterMachines, lxcMachines]);
  if (missing.includes(lxcMachines)) return "harvester";
  if (missing.includes(harvesterMachines)) return "incus";
  const exists = async (type: ResourceType): Promise<boolean> => {
    try {
      return (await client.get(type, at)) !== undefined;
    } catch (error) {
      if (isKubeError(error, "forbidden")) return false;
      throw error;
    }
  };
  return !(await exists(harvesterMachines)) && (await exists(lxcMachines)) ? "incus" : "harvester";
}
