import { afterAll, afterEach, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { adminIdentity, identitySecret } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { lxcClusters, lxcMachines, namespaces, secrets } from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { commandHere } from "#test/support/command-here.ts";
import { connectionTo, sharedManagement } from "#test/support/control-planes.ts";
import { debianPackageWithNeeds } from "#test/support/debian-programs.ts";
import { lxcFunctions, playedCore } from "#test/support/lxc-clusters.ts";
import { operatorWith } from "#test/support/operator-with.ts";
import { addOvnNetwork } from "#test/support/ovn.ts";
import { selfHostedCluster } from "#test/support/self-hosted.ts";

const here = await lxdLabHere("incus");
const packages =
  "missing" in here
    ? []
    : await Promise.all(["ovn-central", "openvswitch-switch"].map(debianPackageWithNeeds));
const missing = [here, ...packages].find((each) => "missing" in each)?.missing;
if (missing !== undefined) console.warn(`no load balancer of OVN: ${missing}`);
const namespace = "incus-ovn";
const BALANCERS = "/networks/ovn0/load-balancers";

describe.skipIf(missing !== undefined)("a load balancer of an OVN network of a real Incus", () => {
  const started = new AsyncDisposableStack();
  let lab: LxdLab;
  let client: KubeClient;
  const writes: string[] = [];
  const core = playedCore(() => client, namespace);

  beforeAll(async () => {
    lab = started.use(await startLxdLab("tree" in here ? here.tree : ""));
    await addOvnNetwork(
      lab,
      packages.flatMap((each) => ("root" in each ? [each.root] : [])),
    );
    client = createKubeClient(connectionTo(sharedManagement(), "admin"), { clock: systemClock() });
    started.defer(() => client.close());
    await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    await client.create(
      secrets,
      identitySecret(await adminIdentity(lab, "default"), { namespace, name: "incus" }),
    );
    const operator = await operatorWith({
      management: client,
      functions: lxcFunctions,
      namespace,
      onIncusRequest: ({ verb, resource }) => {
        if (verb !== "get" && resource === "networks") writes.push(verb);
      },
    });
    started.defer(() => operator.stop());
  });
  afterAll(() => started.disposeAsync());

  const makeCluster = (name: string, host: string, networkName = "ovn0") =>
    core.makeCluster(name, "incus", {
      spec: { loadBalancer: { ovn: { networkName } }, controlPlaneEndpoint: { host, port: 6443 } },
    });
  const available = async (name: string) =>
    (await core.statusOf(lxcClusters, name)).conditions?.find(({ type }) => type === "LoadBalancerAvailable");
  const removeCluster = async (name: string) => {
    await core.remove(lxcClusters, name);
    await expect.poll(() => client.get(lxcClusters, { namespace, name })).toBeUndefined();
  };

  test("follows the control plane machines, and goes with its cluster [check 233]", async () => {
    await makeCluster("demo", "192.0.2.130");
    await expect.poll(() => available("demo")).toMatchObject({ status: "True" });
    await core.allowMachines();
    for (const name of ["cp-0", "cp-1"])
      await core.makeMachine(name, { "cluster.x-k8s.io/control-plane": "" });
    const balancer = () => lab.call("GET", `${BALANCERS}/192.0.2.130`);
    onTestFailed(async () => console.log(await core.statusOf(lxcClusters, "demo")));
    await expect.poll(balancer).toMatchObject({
      config: { healthcheck: "true", "user.cluster-name": "demo" },
      ports: [{ protocol: "tcp", listen_port: "6443", target_backend: ["cp-0", "cp-1"] }],
    });
    await core.remove(lxcMachines, "cp-0");
    const { addresses = [] } = await core.statusOf(lxcMachines, "cp-1");
    const address = addresses.find(({ type }) => type === "InternalIP")?.address;
    await expect
      .poll(balancer)
      .toMatchObject({ backends: [{ name: "cp-1", target_address: address, target_port: "6443" }] });
    await core.remove(lxcMachines, "cp-1");
    await removeCluster("demo");
    expect(await lab.call("GET", BALANCERS)).toEqual([]);
  });

  test("of somebody else is neither changed nor deleted [check 233]", async () => {
    const config = { "user.cluster-name": "second", "user.cluster-namespace": "elsewhere" };
    await lab.call("POST", BALANCERS, { listen_address: "192.0.2.131", config });
    writes.length = 0;
    await makeCluster("second", "192.0.2.131");
    await expect.poll(() => available("second")).toMatchObject({ reason: "LoadBalancerNameTaken" });
    await removeCluster("second");
    expect(writes).toEqual([]);
  });

  test("that the Go provider made is taken over as it is", async () => {
    const config = { "user.cluster-name": "old", "user.cluster-namespace": namespace };
    await lab.call("POST", BALANCERS, { listen_address: "192.0.2.132", config });
    writes.length = 0;
    await makeCluster("old", "192.0.2.132");
    await expect.poll(() => available("old")).toMatchObject({ status: "True" });
    await removeCluster("old");
    expect(writes).toEqual(["delete"]);
  });

  test.each([
    ["no-network", "192.0.2.133", "nowhere", /not found/i],
    ["bridge", "192.0.2.133", "lab", /does not support/],
    ["no-route", "203.0.113.1", "ovn0", /routes/],
    ["no-address", "api.example.com", "ovn0", /an IP address/],
  ])("that cannot be made says why, and its cluster can be deleted: %s", async (name, host, network, why) => {
    await makeCluster(name, host, network);
    await expect.poll(async () => (await available(name))?.message ?? "").toMatch(why);
    await removeCluster(name);
  });

  describe("of a management cluster on its own machines", () => {
    const host = "192.0.2.140";
    const which = `load balancer ${host} of network ovn0`;
    let kubeconfig: string;

    beforeAll(async () => {
      const spec = {
        loadBalancer: { ovn: { networkName: "ovn0" } },
        controlPlaneEndpoint: { host, port: 6443 },
      };
      ({ kubeconfig } = await selfHostedCluster(started, await adminIdentity(lab, "default"), spec));
    });
    afterEach(async () => {
      if (await isThere()) await lab.call("DELETE", `${BALANCERS}/${host}`);
    });

    const isThere = async () => String(await lab.call("GET", BALANCERS)).includes(host);
    const makeBalancer = (of: string) =>
      lab.call("POST", BALANCERS, {
        listen_address: host,
        config: { "user.cluster-name": "mgmt", "user.cluster-namespace": of },
      });
    const capfn = (...words: string[]) => commandHere(...words, "--kubeconfig", kubeconfig);
    const remove = () => capfn("remove-self-hosted", "mgmt", "--execute", "--confirm", "mgmt");

    test.each([
      ["missing", undefined, `^note .*its ${which} is not there: capfn makes it`],
      ["its own", "default", "^fine .*0 machines"],
      ["somebody else's", "elsewhere", `^blocks .*${which} is somebody else's`],
    ])("is in the report of migrate: %s", async (_, of, line) => {
      if (of !== undefined) await makeBalancer(of);
      const { stdout } = await capfn("migrate", "--from", "capn");
      expect(stdout).toMatch(new RegExp(line, "m"));
      expect(await isThere()).toBe(of !== undefined);
    });

    test("is named by remove-self-hosted, and deleted only with --execute", async () => {
      await makeBalancer("default");
      expect((await capfn("remove-self-hosted", "mgmt")).stdout).toContain(`and the ${which}`);
      expect(await isThere()).toBe(true);
      expect(await remove()).toMatchObject({ code: 0 });
      expect(await isThere()).toBe(false);
      expect(await remove()).toMatchObject({ code: 0, stdout: expect.not.stringContaining(which) });
    });

    test("is left alone by remove-self-hosted when it is somebody else's", async () => {
      await makeBalancer("elsewhere");
      expect(await remove()).toMatchObject({
        code: 0,
        stdout: expect.stringContaining(`${which} belongs to somebody else`),
      });
      expect(await isThere()).toBe(true);
    });
  });
});
