import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as z from "zod";
import { lxcClusterFinalizer, topologyDryRunAnnotation } from "#api/names.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { objectsApi, type Answer, type ObjectsApi } from "#test/support/objects-api.ts";
import { installAdmission } from "#test/support/admission.ts";
import { newNamespace, privateControlPlane } from "#test/support/control-planes.ts";
import { ownCrds } from "#test/support/global-setup.ts";
import { brokenLxcObjects } from "#test/unit/api/lxc-cases.ts";
import { storedLxcObjects } from "#test/unit/api/stored-lxc-objects.ts";

const stack = new AsyncDisposableStack();
const VERSION = "v1alpha2";
const apiVersion = `infrastructure.cluster.x-k8s.io/${VERSION}`;
let api: ObjectsApi;

beforeAll(async () => {
  const plane = stack.use(await privateControlPlane({ name: "lxc" }, await ownCrds()));
  const client = createKubeClient(plane.clientConfig, { clock: systemClock() });
  const tokens = { admin: plane.adminToken, capfn: plane.adminToken, simulator: plane.adminToken };
  api = objectsApi({ ...plane, tokens }, await newNamespace(client, "lxc"));
  client.close();
  await installAdmission(plane);
});

afterAll(() => stack.disposeAsync());

function created(kind: string, name: string, spec: unknown, query = "?dryRun=All"): Promise<Answer> {
  const path = `${api.pathOf(kind, VERSION)}${query}`;
  return api.call("POST", path, { apiVersion, kind, metadata: { name }, spec });
}

function patched(kind: string, name: string, patch: object, query = ""): Promise<Answer> {
  const headers = { "content-type": "application/merge-patch+json" };
  return api.call("PATCH", `${api.pathOf(kind, VERSION, name)}${query}`, patch, headers);
}

function messageOf({ body }: Answer): string {
  return z.looseObject({ message: z.string().default("") }).parse(body).message;
}

describe.each(Object.entries(storedLxcObjects))("objects of the Go provider %s", (release, stored) => {
  it("are taken with their status, and can be let go [check 202] [check 205] [check 206]", async () => {
    for (const object of [stored.cluster, stored.machine]) {
      const { kind, spec, status } = object;
      const name = `stored-${release.replaceAll(".", "-")}`;
      const answered = await api.write({ ...object, metadata: {} }, VERSION, name);
      expect(answered).toMatchObject({ spec, status });
      for (const finalizers of [object.metadata.finalizers, null])
        expect((await patched(kind, name, { metadata: { finalizers } })).status).toBe(200);
    }
  });
});

describe("the API server", () => {
  it.each(brokenLxcObjects)(
    "refuses an $kind: $says [check 211] [check 212] [check 213]",
    async ({ kind, name, spec, says, inTemplate }) => {
      const answer = await created(kind, name, spec);
      expect(answer.status).toBe(422);
      expect(messageOf(answer)).toContain(says);
      const template = await created(`${kind}Template`, "demo", { template: { spec } });
      expect(template.status, messageOf(template)).toBe(inTemplate ? 422 : 201);
    },
  );

  it("takes exactly one load balancer, and the four types of instance [check 203] [check 204]", async () => {
    for (const loadBalancer of [{}, { lxc: {}, external: {} }, { keepalived: {} }]) {
      const refused = await created("LXCCluster", "demo", { loadBalancer });
      expect(messageOf(refused)).toContain("give exactly one of lxc, oci, ovn, kubeVIP, external");
    }
    const answers = ["container", "virtual-machine", "kind", "", "vm"].map((instanceType) =>
      created("LXCMachine", "demo", { instanceType }),
    );
    expect((await Promise.all(answers)).map(({ status }) => status)).toEqual([201, 201, 201, 201, 422]);
  });

  it("shows in columns where a machine is [check 209]", async () => {
    await api.write({ ...storedLxcObjects["v0.8.5"].machine, metadata: {} }, VERSION, "columns");
    expect(await api.columnsOf("LXCMachine", "columns", VERSION)).toMatchObject({
      Ready: "true",
      ProviderID: "lxc:///demo-cp-1",
    });
  });
});

it("a load balancer of OVN may change its network and address only until it exists", async () => {
  const spec = {
    loadBalancer: { ovn: { networkName: "ovn0" } },
    controlPlaneEndpoint: { host: "192.0.2.1", port: 6443 },
  };
  expect((await created("LXCCluster", "ovn", spec, "")).status).toBe(201);
  const changes = [
    { loadBalancer: { ovn: { networkName: "ovn1" } } },
    { controlPlaneEndpoint: { host: "192.0.2.2" } },
  ];
  const tried = (change: object) => patched("LXCCluster", "ovn", { spec: change }, "?dryRun=All");
  for (const change of changes) expect((await tried(change)).status).toBe(200);
  await patched("LXCCluster", "ovn", { metadata: { finalizers: [lxcClusterFinalizer] } }, "");
  for (const change of changes)
    expect(messageOf(await tried(change))).toContain("cannot be changed once it exists");
});

it.each([
  ["lxc", "oci"],
  ["oci", "lxc"],
  ["lxc", "external"],
])("a load balancer %s may become %s only while it has no instance", async (from, to) => {
  const name = `${from}-to-${to}`;
  const spec = { loadBalancer: { [from]: {} }, controlPlaneEndpoint: { host: "192.0.2.1", port: 6443 } };
  expect((await created("LXCCluster", name, spec, "")).status).toBe(201);
  const tried = (loadBalancer: object) =>
    patched("LXCCluster", name, { spec: { loadBalancer } }, "?dryRun=All");
  const other = { [from]: null, [to]: {} };
  expect((await tried(other)).status).toBe(200);
  await patched("LXCCluster", name, { metadata: { finalizers: [lxcClusterFinalizer] } });
  expect(messageOf(await tried(other))).toContain("cannot change its kind");
  expect((await tried({ [from]: { disableHealthzCheck: true } })).status).toBe(200);
});

describe.each([
  ["LXCMachineTemplate", { instanceType: "container" }, { flavor: "c4-m8" }],
  ["LXCClusterTemplate", { loadBalancer: { lxc: {} } }, { unprivileged: true }],
])("an %s", (kind, spec, change) => {
  it("keeps its spec, but for the dry run of a ClusterClass's controller [check 210]", async () => {
    expect((await created(kind, "kept", { template: { spec } }, "")).status).toBe(201);
    const patch = { spec: { template: { spec: change } } };
    const marked = { ...patch, metadata: { annotations: { [topologyDryRunAnnotation]: "" } } };
    await expect
      .poll(async () => messageOf(await patched(kind, "kept", patch, "?dryRun=All")))
      .toContain(`so ${Object.keys(change).join()} cannot be changed; make a new template`);
    expect((await patched(kind, "kept", marked, "?dryRun=All")).status).toBe(200);
  });
});
