import { leftovers } from "#cli/demo/leftovers.ts";
import { NAMESPACE } from "#cli/demo/stage.ts";
import type { Lab } from "#lab/lab.ts";
import { persistentVolumeClaims } from "#platform/kube/resources.ts";
import { until } from "#test/e2e/until.ts";

/** What clusters that are gone have left. A deleted disk stays until Kubernetes lifts its protection, for which capfn does not wait. */
export async function leftBehind(lab: Pick<Lab, "client">): Promise<string[]> {
  const { harvester } = lab.client;
  await until("the disks that were deleted are gone", async () => {
    for await (const { metadata } of harvester.list(persistentVolumeClaims, { namespace: NAMESPACE }))
      if (metadata.deletionTimestamp !== undefined) return false;
    return true;
  });
  return leftovers(lab);
}
