import { leftovers } from "#cli/demo/leftovers.ts";
import { DEPLOYMENT, NAMESPACE } from "#cli/demo/stage.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { IDENTITY_CONSENT_ANNOTATION } from "#platform/cluster-api/identity-consent.ts";
import { ipPools, machineDeployments, secrets, virtualMachines } from "#platform/kube/resources.ts";
import { untilJoined } from "#test/e2e/day2/machines.ts";
import { byPool, shared, twoNetworks } from "#test/e2e/harvester/addresses.ts";
import { createCluster, deleteClusters, untilServed } from "#test/e2e/harvester/clusters.ts";
import { holders } from "#test/e2e/harvester/pools.ts";
import { networkMade, quotaRaised } from "#test/e2e/harvester/refusals.ts";
import { openOnHarvester, type OnHarvester } from "#test/e2e/harvester/stage.ts";
import { zoneInMaintenance } from "#test/e2e/harvester/zones.ts";
import { suiteOf, type Scenario } from "#test/e2e/scenario.ts";
import { claim } from "#test/e2e/until.ts";

const byDhcp: Scenario<OnHarvester> = {
  name: "created-dhcp",
  summary: "a cluster whose load balancer has its address by DHCP is served there, and its machines join",
  play: async (stage) => {
    await createCluster(stage, "demo");
    const address = await untilServed(stage, "demo");
    await untilJoined(stage, 4);
    return `served at ${address}, a control plane machine and 3 workers`;
  },
};

const scaled: Scenario<OnHarvester> = {
  name: "scaled",
  summary: "workers go from 3 to 5 and to 1",
  play: async (stage) => {
    const { management } = stage.lab.client;
    for (const replicas of [5, 1]) {
      await management.mergePatch(
        machineDeployments,
        { namespace: NAMESPACE, name: DEPLOYMENT },
        { spec: { replicas } },
      );
      await untilJoined(stage, replicas + 1);
    }
    return "3, 5, 1 workers";
  },
};

const namesMeet: Scenario<OnHarvester> = {
  name: "names-meet",
  summary: "two clusters whose load balancers and VMs would have one name have one each",
  order: "beside",
  play: async (stage) => {
    const { lab, host } = stage;
    const namespace = `${NAMESPACE}-x`;
    const { management } = lab.client;
    const name = "demo-workers-bootstrap";
    const bootstrap = await management.get(secrets, { namespace: NAMESPACE, name });
    const objects = [
      { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
      { apiVersion: "v1", kind: "Secret", metadata: { namespace, name }, data: bootstrap?.["data"] },
    ];
    await installManifests(management, objects, host.clock);
    const annotations = { [IDENTITY_CONSENT_ANNOTATION]: namespace };
    const identity = { namespace: NAMESPACE, name: "harvester-identity" };
    await management.mergePatch(secrets, identity, { metadata: { annotations } });
    await createCluster(stage, "x-meet");
    await createCluster(stage, "meet", { namespace, machines: ["x-meet-cp-0"] });
    const addresses = await Promise.all([
      untilServed(stage, "x-meet"),
      untilServed(stage, "meet", namespace),
    ]);
    claim(`each has an address, but both have ${addresses[0]}`, addresses[0] !== addresses[1]);
    return `${NAMESPACE}/x-meet at ${addresses[0]}, ${namespace}/meet at ${addresses[1]}`;
  },
};

const deleted: Scenario<OnHarvester> = {
  name: "deleted",
  summary: "clusters that are deleted leave nothing of their own on Harvester",
  order: "alone",
  play: async (stage) => {
    await deleteClusters(stage);
    const { harvester } = stage.lab.client;
    const left = await leftovers(stage.lab, stage.host.clock);
    for await (const { metadata } of harvester.list(virtualMachines)) left.push(metadata.name);
    for await (const { metadata } of harvester.list(ipPools)) {
      const held = Object.values(await holders(stage, metadata.name));
      left.push(...held.map((holder) => `address of ${holder}`));
    }
    claim(`nothing is left, but there is: ${left.join(", ")}`, left.length === 0);
    return "no VM, disk, Secret, Service, load balancer or address";
  },
};

/** A cluster's life where Harvester's own programs say what goes. */
export const onHarvester = suiteOf({
  name: "harvester",
  summary: "clusters' lives on Harvester's own controllers and webhooks",
  open: openOnHarvester,
  scenarios: [
    byPool,
    shared,
    twoNetworks,
    quotaRaised,
    networkMade,
    zoneInMaintenance,
    namesMeet,
    byDhcp,
    scaled,
    deleted,
  ],
});
