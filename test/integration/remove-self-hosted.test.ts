import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { clusters, lxcClusters, lxcMachines } from "#platform/kube/resources.ts";
import { commandHere } from "#test/support/command-here.ts";
import { selfHostedCluster } from "#test/support/self-hosted.ts";

const here = await lxdLabHere();
if ("missing" in here) console.warn(`no self-hosted cluster on a real LXD: ${here.missing}`);
const PROJECT = "mgmt";
const namespace = "default";
const api = "infrastructure.cluster.x-k8s.io/v1alpha2";

describe.skipIf("missing" in here)("a management cluster on its own machines", () => {
  const stack = new AsyncDisposableStack();
  let lab: LxdLab;
  let client: KubeClient;
  let kubeconfig: string;

  beforeAll(async () => {
    lab = stack.use(await startLxdLab("tree" in here ? here.tree : ""));
    ({ client, kubeconfig } = await selfHostedCluster(stack, await projectWithIdentity(lab, PROJECT)));
    for (const name of ["mgmt-cp", "mgmt-md", "taken"]) {
      const labels = {
        "cluster.x-k8s.io/cluster-name": "mgmt",
        ...(name === "mgmt-cp" && { "cluster.x-k8s.io/control-plane": "" }),
      };
      await client.create(lxcMachines, {
        apiVersion: api,
        kind: "LXCMachine",
        metadata: { namespace, name, labels },
      });
    }
    const keys = (of: string, more: object = {}) => ({
      "user.cluster-name": of,
      "user.cluster-namespace": namespace,
      ...more,
    });
    const make = async (name: string, config: object) => {
      await lab.call("POST", `/instances?project=${PROJECT}`, {
        name,
        source: { type: "image", alias: "tiny" },
        config,
      });
      await lab.call("PUT", `/instances/${name}/state?project=${PROJECT}`, { action: "start" });
    };
    await make("mgmt-37a8e-lb", keys("mgmt", { "user.cluster-role": "loadbalancer" }));
    await make("mgmt-md", keys("mgmt"));
    await make("mgmt-cp", keys("mgmt"));
    await make("taken", keys("somebody-elses"));
  });
  afterAll(() => stack.disposeAsync());

  const remove = (...more: string[]) =>
    commandHere("remove-self-hosted", "mgmt", "--kubeconfig", kubeconfig, ...more);
  const left = async () =>
    ((await lab.call("GET", `/instances?recursion=1&project=${PROJECT}`)) as { name: string }[])
      .map(({ name }) => name)
      .toSorted();
  const all = ["mgmt-37a8e-lb", "mgmt-cp", "mgmt-md", "taken"];

  test("is reported on, and stays while there are other clusters, or a move, or nobody has said its name [check 301]", async () => {
    const report = await remove();
    expect(report.code).toBe(0);
    expect(report.stdout).toMatch(
      /mgmt-md +worker\nmgmt-cp +control plane\nmgmt-37a8e-lb +load balancer\ntaken belongs/,
    );
    expect(await remove("--execute")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("--confirm mgmt"),
    });

    const other = {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Cluster",
      metadata: { namespace, name: "shop" },
    };
    const { uid } = (await client.create(clusters, { ...other, spec: { paused: false } })).metadata;
    const refused = await remove("--execute", "--confirm", "mgmt");
    expect(refused).toMatchObject({ code: 1, stdout: expect.stringContaining("other clusters") });
    await client.delete(clusters, other.metadata, { uid });

    const at = { namespace, name: "mgmt" };
    await client.mergePatch(clusters, at, { spec: { paused: true } });
    const paused = await remove("--execute", "--confirm", "mgmt");
    expect(paused).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("as while clusterctl moves it"),
    });
    await client.mergePatch(clusters, at, { spec: { paused: null } });
    expect(await left()).toEqual(all);
  });

  test("is deleted from outside with all that is its own, and with nothing else", async () => {
    const removed = await remove("--execute", "--confirm", "mgmt");
    expect(removed).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("nothing of the cluster is left"),
    });
    expect(await left()).toEqual(["taken"]);
    const own = await client.get(lxcClusters, { namespace, name: "mgmt" });
    expect(own?.metadata.annotations).toHaveProperty(["clusterctl.cluster.x-k8s.io/block-move"]);
  });
});
