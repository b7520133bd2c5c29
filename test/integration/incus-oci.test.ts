import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { surveyLxcClusters } from "#cli/takeover/incus/clusters.ts";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { haproxyLayer } from "#lab/incus/oci-haproxy.ts";
import { serveOciImage } from "#lab/incus/oci-registry.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { lxcClusters, lxcMachines, namespaces, secrets } from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { deleteInstance, PROJECT } from "#test/e2e/incus/stage.ts";
import { connectionTo, sharedManagement, testHost } from "#test/support/control-planes.ts";
import { incus7IfAsked } from "#test/support/incus-7.ts";
import { lxcFunctions, playedCore } from "#test/support/lxc-clusters.ts";
import { operatorWith } from "#test/support/operator-with.ts";

const here = await incus7IfAsked();
if (here === undefined)
  console.warn("loadBalancer.oci is left out: it needs Incus 7; run npm run e2e -- incus-7");
const namespace = "incus-oci";
const at = { namespace, name: "demo" };
const BALANCER = "demo-e3dfc-lb";
const CONFIG = "/usr/local/etc/haproxy/haproxy.cfg";
const clock = systemClock();

describe.skipIf(here === undefined)("a load balancer from an OCI image on a real Incus 7", () => {
  const started = new AsyncDisposableStack();
  let lab: LxdLab;
  let client: KubeClient;
  let registry: { readonly protocol: string; readonly server: string };
  const core = playedCore(() => client, namespace);

  beforeAll(async () => {
    lab = started.use(await startLxdLab(here?.tree ?? ""));
    const layer = await readFile(await haproxyLayer(testHost()));
    const entrypoint = ["haproxy", "-W", "-db", "-f", CONFIG];
    registry = { protocol: "oci", server: started.use(await serveOciImage(lab, { layer, entrypoint })).url };
    client = connect();
    started.defer(() => client.close());
    await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    const identity = await projectWithIdentity(lab, PROJECT);
    await client.create(secrets, identitySecret(identity, { namespace, name: "incus" }));
  });
  afterAll(() => started.disposeAsync());

  const connect = () => createKubeClient(connectionTo(sharedManagement(), "admin"), { clock });
  const runCapfn = async () => {
    const operator = await operatorWith({
      management: connect(),
      functions: lxcFunctions,
      namespace,
    });
    return { [Symbol.asyncDispose]: () => operator.stop() };
  };
  const path = (name: string, rest: string) => `/instances/${name}${rest}?project=${PROJECT}`;
  const endpoint = async () =>
    lxcClusterView.schema.parse(await client.get(lxcClusters, at)).spec.controlPlaneEndpoint?.host ?? "";
  const configured = async () =>
    (await core.statusOf(lxcClusters, "demo")).conditions?.find(
      ({ type }) => type === "LoadBalancerConfigured",
    );
  const setTemplate = (customHAProxyConfigTemplate: string | null) =>
    client.mergePatch(lxcClusters, at, { spec: { loadBalancer: { oci: { customHAProxyConfigTemplate } } } });
  /** The machine that answers at the endpoint. */
  const whoAnswers = async () => {
    const wish = { headers: { connection: "close" }, signal: AbortSignal.timeout(2_000) };
    return (await (await fetch(`http://${await endpoint()}:6443/hostname`, wish)).text()).trim();
  };
  const addControlPlane = async (name: string) => {
    await core.makeMachine(name, { "cluster.x-k8s.io/control-plane": "" });
    await expect.poll(() => core.statusOf(lxcMachines, name)).toMatchObject({ ready: true });
    await lab.call("POST", path(name, "/exec"), { command: ["httpd", "-p", "6443", "-h", "/etc"] });
  };

  test("leads to the control plane, and is back at its address after it was deleted", async () => {
    await using _ = await runCapfn();
    const instanceSpec = { image: { ...registry, name: "haproxy:latest" } };
    const loadBalancer = { oci: { disableHealthzCheck: true, instanceSpec } };
    await core.makeCluster("demo", "incus", { spec: { loadBalancer } });
    await expect.poll(() => core.statusOf(lxcClusters, "demo")).toMatchObject({ ready: true });
    await core.allowMachines();
    await addControlPlane("cp-0");
    await expect.poll(whoAnswers).toBe("cp-0");
    const host = await endpoint();
    await deleteInstance({ server: lab }, BALANCER);
    await expect.poll(whoAnswers).toBe("cp-0");
    expect(await endpoint()).toBe(host);
  });

  test("goes on with its configuration when haproxy cannot read the next one, or cannot start with it", async () => {
    await using _ = await runCapfn();
    await setTemplate("nonsense\n");
    await expect.poll(async () => (await configured())?.message).toContain("haproxy -c -f");
    await setTemplate("listen api\n  bind /no/such/folder/socket\n");
    await expect.poll(async () => (await configured())?.message).toContain("incus console");
    await expect.poll(whoAnswers).toBe("cp-0");
    await setTemplate(null);
    await expect.poll(configured).toMatchObject({ status: "True" });
  });

  test("of an early release of the Go provider, where haproxy is not process 1, is taken over and follows the machines", async () => {
    await deleteInstance({ server: lab }, BALANCER);
    await lab.call("POST", `/instances?project=${PROJECT}`, {
      name: BALANCER,
      source: { type: "image", ...registry, alias: "haproxy:latest" },
      config: {
        "user.cluster-name": "demo",
        "user.cluster-namespace": namespace,
        "user.cluster-role": "loadbalancer",
      },
      devices: { eth0: { type: "nic", name: "eth0", network: "lab", "ipv4.address": await endpoint() } },
      start: true,
    });
    // Clusters of other tests are not ours to look at.
    const list: KubeClient["list"] = (type, options) => client.list(type, { ...options, namespace });
    const { findings } = await surveyLxcClusters({ management: { ...client, list }, clock });
    expect(findings[0]).toMatchObject({ state: "fine", message: expect.stringContaining("stays as it is") });
    await using _ = await runCapfn();
    await expect.poll(whoAnswers).toBe("cp-0");
    await addControlPlane("cp-1");
    await expect.poll(whoAnswers).toBe("cp-1");
  });

  test("goes with its cluster", async () => {
    await using _ = await runCapfn();
    await core.remove(lxcClusters, "demo");
    for (const name of ["cp-0", "cp-1"]) await core.remove(lxcMachines, name);
    await expect.poll(() => client.get(lxcClusters, at)).toBeUndefined();
    expect(await lab.call("GET", `/instances?project=${PROJECT}`)).toEqual([]);
  });
});
