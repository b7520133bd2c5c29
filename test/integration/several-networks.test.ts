import { expect, test } from "vitest";
import { vlanNetwork } from "#lab/harvester/base-objects.ts";
import {
  harvesterClusters,
  harvesterMachines,
  ipPools,
  networkAttachmentDefinitions,
  secrets,
  virtualMachines,
} from "#platform/kube/resources.ts";
import { expectSound, faultStage } from "#test/support/fault-stage.ts";
import { fromPools } from "#test/chaos/manifests.ts";
import { allocatedOf } from "#test/chaos/readings.ts";

const stage = faultStage();

/** What is made in a test, looked into without ceremony. */
type Loose = ReturnType<typeof JSON.parse>;

test("a machine in two networks has an address of each one's pool, in pool, VM and guest alike, and gives both back once", async () => {
  await using play = stage.open();
  const { actor, lives, names, history } = play;
  const { M, H } = actor.theatre.clients;
  const { vmNetworkConfig }: Loose = fromPools(names, "pool");
  const { gateway, subnetMask } = vmNetworkConfig;
  const interfaces = ["pool", "storage"].map((pool) => ({
    ipPoolRef: names.pool(pool),
    gateway,
    subnetMask,
  }));
  const pools = [
    ["pool", 10, 19],
    ["storage", 50, 51],
  ] as const;
  await actor.prepare(pools, { cluster: { vmNetworkConfig: { ...vmNetworkConfig, interfaces } } });
  const kept: Loose = await M.get(harvesterClusters, { namespace: names.namespace, name: names.cluster });
  expect(kept.spec.vmNetworkConfig.interfaces).toEqual(interfaces);
  // A network of the VMs' own namespace, which the machine names without it.
  await H.create(networkAttachmentDefinitions, vlanNetwork(names.target, "storage"));
  const selector = { network: `${names.target}/storage` };
  await H.mergePatch(ipPools, { name: names.pool("storage") }, { spec: { selector } });
  await lives.start();
  await actor.createMachine("m1", { spec: { networks: ["default/vlan1", "storage"] } });
  await actor.provisioned("m1");
  await play.rest();

  const held = (pool: string) =>
    [...allocatedOf(history.get("H", "ippools", `/${names.pool(pool)}`)!)].map(([address]) => address);
  const [[first], [second]] = [held("pool"), held("storage")];
  const name = names.machine("m1");
  const own: Loose = await M.get(harvesterMachines, { namespace: names.namespace, name });
  expect(own.status.allocatedIPAddresses).toEqual([
    { network: "default/vlan1", ipAddress: first, poolRef: names.pool("pool") },
    { network: "storage", ipAddress: second, poolRef: names.pool("storage") },
  ]);
  expect(own.status.addresses).toContainEqual({ type: "InternalIP", address: second });
  const vm: Loose = await H.get(virtualMachines, { namespace: names.target, name });
  const { networks, domain } = vm.spec.template.spec;
  expect(networks.map(({ multus }: Loose) => multus.networkName)).toEqual([
    "default/vlan1",
    selector.network,
  ]);
  const secret: Loose = await H.get(secrets, { namespace: names.target, name: `${name}-cloud-init` });
  const guest = Buffer.from(secret.data.networkdata, "base64").toString();
  for (const text of [first!, second!, ...domain.devices.interfaces.map((each: Loose) => each.macAddress)])
    expect(guest).toContain(text);

  await actor.deleteMachine("m1");
  await actor.gone("m1");
  await play.rest();
  expect([held("pool"), held("storage")]).toEqual([[], []]);
  expectSound(play);
});
