import { readDevices } from "#functions/incus/devices.ts";
import { readBootstrapValue } from "#platform/cluster-api/bootstrap-secret.ts";
import { machineView } from "#platform/cluster-api/cluster.ts";
import { lxcMachineView } from "#platform/cluster-api/lxc-machine.ts";
import { readInstance } from "#platform/incus/instance.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import { lxcClusters, lxcMachines, machines, secrets } from "#platform/kube/resources.ts";
import { machinesOf } from "#test/e2e/contract/machines.ts";
import { NAMESPACE } from "#test/e2e/contract/names.ts";
import { BOOTS_MS, PROJECT, type OnIncus } from "#test/e2e/incus/stage.ts";
import { until } from "#test/e2e/until.ts";

/**
 * The least that any provider must do for a cluster of one control plane machine and one worker, as a yardstick for time: no finalizer, no owner, no
 * condition. It looks ten times a second.
 */
export async function provideLeast(
  { server, image, management: { client } }: OnIncus,
  cluster: string,
): Promise<void> {
  const at = (name: string) => ({ namespace: NAMESPACE, name });
  const launch = async (name: string, alias: string, settings: object = {}): Promise<string> => {
    await server.call("POST", `/instances?project=${PROJECT}`, {
      name,
      source: { type: "image", alias },
      ...settings,
    });
    await server.call("PUT", `/instances/${name}/state?project=${PROJECT}`, { action: "start" });
    const look = () => server.call("GET", `/instances/${name}?recursion=1&project=${PROJECT}`);
    return until(`${name} has an address`, async () => readInstance(await look())?.addresses[0]?.address);
  };
  const provided = async (type: ResourceType, name: string, spec: object): Promise<void> => {
    await client.mergePatch(type, at(name), { spec });
    const status = { ready: true, initialization: { provisioned: true } };
    await client.mergePatch(type, at(name), { status }, { subresource: "status" });
  };
  const bootstrapped = async (isControlPlane: boolean) => {
    const name = (await machinesOf(client, cluster)).find(
      (each) => each.controlPlane === isControlPlane,
    )?.name;
    if (name === undefined) return undefined;
    const { dataSecretName } = machineView.schema.parse(await client.get(machines, at(name))).spec.bootstrap;
    const secret = dataSecretName === undefined ? undefined : await client.get(secrets, at(dataSecretName));
    return secret && { name, userData: readBootstrapValue(secret)?.toString() };
  };
  const machine = async (isControlPlane: boolean): Promise<string> => {
    const { name, userData } = await until(
      "a machine has bootstrap data",
      () => bootstrapped(isControlPlane),
      BOOTS_MS,
    );
    const { spec } = lxcMachineView.schema.parse(await client.get(lxcMachines, at(name)));
    const { devices } = readDevices(spec.devices ?? []);
    const address = await launch(name, image.alias, {
      config: { ...spec.config, "cloud-init.user-data": userData },
      devices,
    });
    await provided(lxcMachines, name, { providerID: `lxc:///${name}` });
    return address;
  };

  const balancer = `${cluster}-lb`;
  await provided(lxcClusters, cluster, {
    controlPlaneEndpoint: { host: await launch(balancer, "haproxy"), port: 6443 },
  });
  const config = `global\n maxconn 1000\nlisten api\n bind :6443\n server one ${await machine(true)}:6443`;
  const command = ["sh", "-c", 'echo "$0" > /etc/haproxy/haproxy.cfg && systemctl', config];
  await server.call("POST", `/instances/${balancer}/exec?project=${PROJECT}`, { command });
  await machine(false);
}
