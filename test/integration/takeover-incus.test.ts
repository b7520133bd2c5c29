import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import * as z from "zod";
import { clusterApiCrds } from "#lab/control-plane/cluster-api-core.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { startCapfn } from "#lab/cluster-api/management.ts";
import { recordRequests } from "#lab/incus/daemon-record.ts";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { KubeObject, NewObject } from "#platform/kube/resource.ts";
import {
  clusters,
  deployments,
  lxcClusters,
  lxcMachines,
  machines,
  secrets,
} from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { sleep, systemClock } from "#platform/process/clock.ts";
import { commandHere } from "#test/support/command-here.ts";
import { until } from "#test/e2e/until.ts";
import { privateControlPlane, testHost } from "#test/support/control-planes.ts";
import { ownCrds } from "#test/support/global-setup.ts";

const here = await lxdLabHere();
if ("missing" in here) console.warn(`nothing is taken over on a real LXD: ${here.missing}`);
const PROJECT = "capn";
const namespace = "default";
const infrastructure = "infrastructure.cluster.x-k8s.io";
const api = `${infrastructure}/v1alpha2`;
const clock = systemClock();
const BALANCER = "shop-37a8e-lb";

/** What of the Go provider's installation matters to whoever takes over. */
const manager: NewObject[] = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: "capn-system" } },
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "capn-controller-manager", namespace: "capn-system" },
    spec: {
      replicas: 1,
      selector: { matchLabels: { app: "capn" } },
      template: {
        metadata: { labels: { app: "capn" } },
        spec: { containers: [{ name: "manager", image: "example.com/capn:v0.9.1" }] },
      },
    },
  },
];

/** As releases up to 0.8 write a condition that holds, and as 0.9 does. */
const old = (type: string) => ({ type, status: "True", lastTransitionTime: "2026-05-01T10:00:00Z" });
const recent = (type: string) => ({ ...old(type), reason: type, message: "", observedGeneration: 1 });

const stateSchema = z.looseObject({
  network: z
    .looseObject({
      eth0: z.looseObject({ addresses: z.array(z.looseObject({ family: z.string(), address: z.string() })) }),
    })
    .nullish(),
});

describe.skipIf("missing" in here)("a cluster that the Go provider made on a real LXD", () => {
  const stack = new AsyncDisposableStack();
  let lab: LxdLab;
  let plane: ControlPlane;
  let client: KubeClient;
  let choice: string[];
  const at = (name: string) => ({ namespace, name });
  const instancesNow = async () =>
    (
      (await lab.call("GET", `/instances?recursion=1&project=${PROJECT}`)) as Record<string, unknown>[]
    ).toSorted((a, b) => String(a["name"]).localeCompare(String(b["name"])));

  async function makeInstance(
    name: string,
    role: string,
    more: object = {},
    alias = "tiny",
  ): Promise<string> {
    const config = {
      "user.cluster-name": "shop",
      "user.cluster-namespace": namespace,
      "user.cluster-role": role,
      ...more,
    };
    const project = `?project=${PROJECT}`;
    await lab.call("POST", `/instances${project}`, { name, source: { type: "image", alias }, config });
    await lab.call("PUT", `/instances/${name}/state${project}`, { action: "start" });
    const address = async (): Promise<string | undefined> => {
      const { network } = stateSchema.parse(await lab.call("GET", `/instances/${name}/state${project}`));
      return network?.eth0.addresses.find(({ family }) => family === "inet")?.address;
    };
    return until(`${name} has an address`, address);
  }

  async function makeMachine(
    cluster: KubeObject,
    name: string,
    status: object,
    labels: object = {},
  ): Promise<void> {
    const metadata = { ...at(name), labels: { "cluster.x-k8s.io/cluster-name": "shop", ...labels } };
    const machine = await client.create(machines, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Machine",
      metadata: { ...metadata, ...ownedBy(cluster) },
      spec: {
        clusterName: "shop",
        bootstrap: { dataSecretName: "gone" },
        infrastructureRef: { apiGroup: infrastructure, kind: "LXCMachine", name },
      },
    });
    await client.mergePatch(machines, at(name), { status: { nodeRef: { name } } }, { subresource: "status" });
    const finalizers = [`lxcmachine.${infrastructure}`];
    const spec = { providerID: `lxc:///${name}`, image: { name: "", fingerprint: "" } };
    const own = {
      apiVersion: api,
      kind: "LXCMachine",
      metadata: { ...metadata, ...ownedBy(machine), finalizers },
      spec,
    };
    await client.create(lxcMachines, own);
    await client.mergePatch(lxcMachines, at(name), { status }, { subresource: "status" });
  }

  beforeAll(async () => {
    lab = stack.use(await startLxdLab("tree" in here ? here.tree : ""));
    const crds = [...(await clusterApiCrds(testHost())), ...(await ownCrds())];
    plane = await privateControlPlane({ name: "capn", auditLog: false }, crds);
    stack.defer(() => plane.stop());
    client = stack.adopt(createKubeClient(plane.clientConfig, { clock }), (each) => each.close());
    const folder = await mkdtemp(join(tmpdir(), "capfn-capn-"));
    stack.defer(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, "kubeconfig"), plane.kubeconfigFor("capfn"), { mode: 0o600 });
    choice = ["migrate", "--from", "capn", "--kubeconfig", join(folder, "kubeconfig")];
    await installManifests(client, manager, clock);
    await client.create(secrets, identitySecret(await projectWithIdentity(lab, PROJECT), at("lxc-secret")));

    const host = await makeInstance(BALANCER, "loadbalancer", {}, "haproxy");
    const addresses = new Map<string, string>();
    for (const [name, role] of [
      ["shop-cp", "control-plane"],
      ["shop-md", "worker"],
    ] as const)
      addresses.set(name, await makeInstance(name, role, { "user.machine-name": name }));
    // What the Go provider gives haproxy differs from what capfn would.
    const config = `defaults\n  mode tcp\nlisten cp\n  bind *:6443\n  server shop-cp ${addresses.get("shop-cp") ?? ""}:6443 weight 100 check\n`;
    await lab.call(
      "POST",
      `/instances/${BALANCER}/files?project=${PROJECT}&path=/etc/haproxy/haproxy.cfg`,
      Buffer.from(config),
    );

    const cluster = await client.create(clusters, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Cluster",
      metadata: at("shop"),
      spec: { infrastructureRef: { apiGroup: infrastructure, kind: "LXCCluster", name: "shop" } },
    });
    const initialization = { infrastructureProvisioned: true, controlPlaneInitialized: true };
    await client.mergePatch(clusters, at("shop"), { status: { initialization } }, { subresource: "status" });
    await client.create(lxcClusters, {
      apiVersion: api,
      kind: "LXCCluster",
      metadata: { ...at("shop"), ...ownedBy(cluster), finalizers: [`lxccluster.${infrastructure}`] },
      spec: {
        controlPlaneEndpoint: { host, port: 6443 },
        secretRef: { name: "lxc-secret" },
        loadBalancer: { lxc: {} },
        skipCloudProviderNodePatch: true,
      },
    });
    const conditions = [old("KubeadmProfileAvailable"), old("LoadBalancerAvailable"), old("Ready")];
    await client.mergePatch(
      lxcClusters,
      at("shop"),
      { status: { ready: true, conditions } },
      { subresource: "status" },
    );
    const told = (name: string) => [
      { type: "Hostname", address: name },
      { type: "InternalIP", address: addresses.get(name) },
      { type: "ExternalIP", address: addresses.get(name) },
    ];
    await makeMachine(
      cluster,
      "shop-cp",
      {
        ready: true,
        loadBalancerConfigured: true,
        addresses: told("shop-cp"),
        conditions: [old("InstanceProvisioned"), old("Ready")],
      },
      { "cluster.x-k8s.io/control-plane": "" },
    );
    await makeMachine(cluster, "shop-md", {
      initialization: { provisioned: true },
      addresses: told("shop-md"),
      conditions: [recent("InstanceProvisioned"), recent("Ready")],
    });
  });
  afterAll(() => stack.disposeAsync());

  test("is reported on first, then taken over: the server is only read from, and no instance is touched [checks 271-273, 303]", async () => {
    using record = await recordRequests(lab.socket);
    const before = await instancesNow();
    const report = await commandHere(...choice);
    expect(report).toMatchObject({ code: 0, stderr: "" });
    expect(report.stdout).toMatch(/LXCMachine default\/shop-cp +its instance runs and stays as it is/);
    expect(report.stdout).toMatch(/load balancer shop-37a8e-lb runs and stays as it is/);
    expect(report.stdout).toContain("1. scale Deployment capn-system/capn-controller-manager to zero");
    expect(report.stdout).not.toMatch(/^blocks/m);
    expect(await commandHere(...choice, "--execute")).toMatchObject({ code: 0 });

    const capfn = await startCapfn(testHost(), plane, ["incus"]);
    try {
      const ready = async (name: string) => {
        const { status } = z
          .looseObject({
            status: z.looseObject({ ready: z.boolean().optional(), initialization: z.unknown() }),
          })
          .parse(await client.get(lxcMachines, at(name)));
        return [status.ready, status.initialization];
      };
      // Each gets the field that its release had not.
      for (const name of ["shop-cp", "shop-md"])
        await expect.poll(() => ready(name), { timeout: 60_000 }).toEqual([true, { provisioned: true }]);
      await sleep(clock, 3_000);
    } finally {
      await capfn.stop();
    }
    expect(await instancesNow()).toEqual(before);
    expect(record.requests.length).toBeGreaterThan(3);
    expect(record.requests.filter(({ method }) => method !== "GET")).toEqual([]);
  });

  test("is told of when the server could not make its load balancer again", async () => {
    const become = (loadBalancer: object) =>
      client.mergePatch(lxcClusters, at("shop"), { spec: { loadBalancer } });
    await become({ lxc: null, oci: {} });
    const report = await commandHere(...choice);
    await become({ lxc: {}, oci: null });
    expect(report.stdout).toMatch(/^note .*capfn cannot make it again.*needs Incus 6\.11/m);
  });

  test("goes back the same way, and comes again; then its machines can be deleted [checks 274, 275]", async () => {
    const deployment = { namespace: "capn-system", name: "capn-controller-manager" };
    const schema = z.looseObject({ spec: z.looseObject({ replicas: z.number() }) });
    const replicas = async () => schema.parse(await client.get(deployments, deployment)).spec.replicas;
    expect(await replicas()).toBe(0);
    expect(await commandHere(...choice, "--back", "--execute")).toMatchObject({ code: 0 });
    expect(await replicas()).toBe(1);
    expect(await commandHere(...choice, "--execute")).toMatchObject({ code: 0 });

    const capfn = await startCapfn(testHost(), plane, ["incus"]);
    try {
      const worker = await client.get(lxcMachines, at("shop-md"));
      await client.delete(lxcMachines, at("shop-md"), { uid: worker?.metadata.uid ?? "" });
      const names = async () => (await instancesNow()).map(({ name }) => name);
      await expect.poll(names, { timeout: 60_000 }).toEqual([BALANCER, "shop-cp"]);
      await expect.poll(() => client.get(lxcMachines, at("shop-md"))).toBeUndefined();
    } finally {
      await capfn.stop();
    }
  });
});

function ownedBy({ apiVersion, kind, metadata: { name, uid } }: KubeObject) {
  return { ownerReferences: [{ apiVersion, kind, name, uid }] };
}
