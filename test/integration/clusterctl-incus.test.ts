import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startClusterApiCore } from "#lab/control-plane/cluster-api-core.ts";
import { resourceTypeOf } from "#lab/control-plane/install-manifests.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { type Clusterctl, clusterctlFor, RELEASED } from "#test/support/clusterctl.ts";
import { newNamespace, privateControlPlane, testHost } from "#test/support/control-planes.ts";
import type { ToolRun } from "#test/support/deploy-tools.ts";
import { objectsIn } from "#test/support/documentation.ts";
import { providerCrds } from "#test/support/provider-crds.ts";
import { rendered, untilReady } from "#test/support/topology.ts";

const stack = new AsyncDisposableStack();
let client: KubeClient;
let clusterctl: Clusterctl;
let init: ToolRun;
let namespace: string;

/** Load balancers, as variables of the class. */
const balancers = {
  "one-field": { lxc: { target: "@compute" } },
  template: {
    lxc: { image: "haproxy", customHAProxyConfigTemplate: "bind *:{{ .FrontendControlPlanePort }}" },
  },
  external: { external: { host: "10.0.42.1" } },
  "kube-vip": { "kube-vip": { host: "10.0.42.2", interface: "eth0" } },
};

beforeAll(async () => {
  const plane = stack.use(await privateControlPlane({ name: "clusterctl-incus" }, await providerCrds()));
  client = createKubeClient(plane.clientConfig, { clock: systemClock() });
  stack.defer(() => client.close());
  clusterctl = stack.use(await clusterctlFor(plane));
  const only = ["--core=cluster-api", "--bootstrap=-", "--control-plane=-"];
  init = await clusterctl.run(["init", ...only, `--infrastructure=incus:${RELEASED}`]);
  expect(init.stderr).not.toContain("Error");
  await startClusterApiCore(testHost(), plane, client, "simulator");
  namespace = await newNamespace(client, "class");
  const args = [
    "generate",
    "cluster",
    "blue",
    `--infrastructure=incus:${RELEASED}`,
    "--kubernetes-version=v1.35.5",
  ];
  const variables = { LXC_SECRET_NAME: "incus", LOAD_BALANCER: "lxc: {}", PRIVILEGED: "false" };
  const { stdout, stderr } = await clusterctl.run([...args, `--target-namespace=${namespace}`], variables);
  expect(stderr).toBe("");
  const objects = objectsIn(stdout);
  const cluster = objects.find(({ kind }) => kind === "Cluster")!;
  for (const object of objects.filter((each) => each !== cluster))
    await client.create(resourceTypeOf(object), object);
  await untilReady(client, namespace, "capn-default");
  await client.create(resourceTypeOf(cluster), cluster);
  for (const [name, value] of Object.entries(balancers))
    await client.create(resourceTypeOf(cluster), withBalancer(cluster, name, value));
});

afterAll(() => stack.disposeAsync());

function withBalancer(cluster: NewObject, name: string, value: unknown): NewObject {
  const spec = structuredClone(cluster["spec"]) as {
    topology: { variables: { name: string; value: unknown }[] };
  };
  spec.topology.variables.find((each) => each.name === "loadBalancer")!.value = value;
  return { ...cluster, metadata: { name, namespace }, spec };
}

describe("clusterctl", () => {
  test("installs the provider incus, and its class makes what a Cluster of CAPN's says [check 286] [check 287]", async () => {
    expect(init.code).toBe(0);
    const { cluster, controlPlane, controlPlaneMachine, worker, workerMachine } = await rendered(
      client,
      namespace,
      "blue",
    );
    expect(cluster).toMatchObject({
      unprivileged: true,
      secretRef: { name: "incus" },
      loadBalancer: { lxc: { instanceSpec: {} } },
    });
    const machine = { instanceType: "container", flavor: "c2-m4", profiles: ["default"], devices: [] };
    expect(controlPlaneMachine).toMatchObject(machine);
    expect(workerMachine).toMatchObject(machine);
    const kubelet = { path: "/etc/kubernetes/patches/kubeletconfiguration0+strategic.yaml" };
    expect(controlPlane).toMatchObject({
      kubeadmConfigSpec: { files: expect.arrayContaining([expect.objectContaining(kubelet)]) },
    });
    expect(worker).toMatchObject({ files: expect.arrayContaining([expect.objectContaining(kubelet)]) });
  });

  test.for([
    ["one-field", { loadBalancer: { lxc: { instanceSpec: { target: "@compute" } } } }],
    [
      "template",
      {
        loadBalancer: {
          lxc: {
            instanceSpec: { image: { name: "haproxy" } },
            customHAProxyConfigTemplate: "bind *:{{ .FrontendControlPlanePort }}",
          },
        },
      },
    ],
    ["external", { loadBalancer: { external: {} }, controlPlaneEndpoint: { host: "10.0.42.1", port: 6443 } }],
    [
      "kube-vip",
      {
        loadBalancer: { kubeVIP: { interface: "eth0" } },
        controlPlaneEndpoint: { host: "10.0.42.2", port: 6443 },
      },
    ],
  ] as const)("renders the load balancer %s [check 288]", async ([name, expected]) => {
    expect((await rendered(client, namespace, name)).cluster).toMatchObject(expected);
  });
});
