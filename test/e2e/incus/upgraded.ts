import { kubeadmControlPlanes, machineDeployments, nodes } from "#platform/kube/resources.ts";
import { machinesOf, untilAvailable } from "#test/e2e/contract/machines.ts";
import { NAMESPACE, workersOf } from "#test/e2e/contract/names.ts";
import { etcdMembers } from "#test/e2e/incus/etcd.ts";
import { BOOTS_MS, CLUSTER, instancesOn, type OnIncus } from "#test/e2e/incus/stage.ts";
import { workloadClient } from "#test/e2e/incus/workload.ts";
import type { Scenario } from "#test/e2e/scenario.ts";
import { claim } from "#test/e2e/until.ts";

export const upgraded: Scenario<OnIncus> = {
  name: "upgraded",
  summary: "a newer Kubernetes replaces control plane and worker, and etcd moves to the new machine",
  order: "alone",
  play: async (stage) => {
    await stage.cluster();
    const { client } = stage.management;
    const { version } = stage.image;
    const before = await machinesOf(client, CLUSTER);
    const older = await kubeletVersions(stage);
    claim(`the Nodes do not run ${version} yet`, !older.includes(version));
    const at = (name: string) => ({ namespace: NAMESPACE, name });
    await client.mergePatch(kubeadmControlPlanes, at(CLUSTER), { spec: { version } });
    await client.mergePatch(machineDeployments, at(workersOf(CLUSTER)), {
      spec: { template: { spec: { version } } },
    });
    const after = await untilAvailable(
      client,
      { name: CLUSTER, controlPlanes: 1, workers: 1, version },
      BOOTS_MS,
    );
    const newer = await kubeletVersions(
      stage,
      after.map(({ node }) => node),
    );
    claim(`the Nodes run ${version}, not ${newer}`, newer === version);
    const members = (await etcdMembers(stage)).join();
    claim(
      `etcd is on the new machine alone, not on ${members}`,
      after.some(({ node }) => node === members),
    );
    const left = (await instancesOn(stage)).filter(({ name }) => before.some((each) => each.name === name));
    claim("the old instances are gone", left.length === 0);
    return `Nodes went from ${older} to ${newer}; the old instances and their etcd member are gone`;
  },
};

/** What the kubelets say of themselves: all, or those of these names. */
async function kubeletVersions(stage: OnIncus, names?: readonly unknown[]): Promise<string> {
  using workload = await workloadClient(stage);
  const versions = new Set<string>();
  for await (const node of workload.client.list(nodes))
    if (names?.includes(node.metadata.name) ?? true)
      versions.add((node["status"] as { nodeInfo: { kubeletVersion: string } }).nodeInfo.kubeletVersion);
  return [...versions].join();
}
