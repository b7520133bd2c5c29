import { expect, test } from "vitest";
import { lxcClusterFinalizer } from "#api/names.ts";
import { provisionBalancer } from "#functions/incus/balancer-provision/handler.ts";
import { balancerStep, inputsOf, type BalancerView } from "#functions/incus/balancer-provision/plan.ts";
import { removeBalancer } from "#functions/incus/infrastructure-delete/remove.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import { clusterView } from "#platform/cluster-api/cluster.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";
import type { Instance } from "#platform/incus/instance.ts";
import { lxcClusters } from "#platform/kube/resources.ts";
import { instancesThat } from "#test/support/lxd-instances.ts";
import { fakeDeps } from "#test/support/step-deps.ts";
import { found } from "#test/unit/functions/incus/lxc-objects.ts";

const meta = (name: string) => ({
  connection: "management",
  namespace: "demo",
  name,
  uid: `uid-${name}`,
  resourceVersion: "1",
});

interface Over {
  readonly spec?: object;
  readonly services?: string;
  readonly balancer?: Partial<Instance>;
  readonly isOwned?: boolean;
}

const stepFor = (over: Over) => balancerStep(viewOf(over));

function viewOf({ spec = {}, services = "10.96.0.0/12", balancer, isOwned = true }: Over): BalancerView {
  const clusterNetwork = { services: { cidrBlocks: [services] } };
  const running = {
    owner: { "user.capfn-owner": "uid-demo" },
    isNew: false,
    state: "Running",
    addresses: [
      { device: "eth0", family: 6 as const, address: "fd42::9" },
      { device: "eth0", family: 4 as const, address: "10.0.0.9" },
    ],
    meta: meta("lb"),
    ...balancer,
  };
  return {
    object: {
      ...lxcClusterView.schema.parse({
        spec: { secretRef: { name: "incus" }, loadBalancer: { lxc: {} }, ...spec },
      }),
      meta: meta("demo"),
    },
    related: {
      cluster: isOwned
        ? { ...clusterView.schema.parse({ spec: { clusterNetwork } }), meta: meta("demo") }
        : undefined,
      connection: undefined,
      balancer: running,
      machines: [],
    },
    unknown: [],
  };
}

test("the endpoint is the load balancer's IPv4 address, unless the cluster speaks IPv6 first [check 224]", () => {
  expect(stepFor({})).toEqual({ kind: "tell", host: "10.0.0.9", port: 6443 });
  expect(stepFor({ services: "fd00::/112" })).toMatchObject({ host: "fd42::9" });
  expect(stepFor({ balancer: { addresses: [] } })).toEqual({ kind: "waitForAddress" });
});

test("an endpoint that is given is kept, and a load balancer that stands still is started [checks 223, 228]", () => {
  const spec = { controlPlaneEndpoint: { host: "10.0.0.1", port: 443 } };
  expect(stepFor({ spec })).toEqual({ kind: "tell", host: "10.0.0.1", port: 443 });
  expect(stepFor({ spec, balancer: { state: "Stopped" } })).toEqual({ kind: "run" });
});

test("a load balancer that the server cannot run is told of with what the server lacks, once [check 232]", async () => {
  const spec = { loadBalancer: { oci: {} } };
  const server = {
    extensions: new Set(["instance_oci"]),
    isClustered: false,
    isIncus: true,
    certificate: "",
  };
  const { instances } = instancesThat({ server: () => Promise.resolve(server) });
  expect(await provisionBalancer(withoutBalancer({ spec }), fakeDeps({ instances }))).toEqual({
    kind: "failed",
    reason: "LoadBalancerProvisioningAbortedReason",
    message:
      "spec.loadBalancer.oci needs Incus 6.11 or newer, and this server has no instance_oci_entrypoint; use lxc, kubeVIP or external",
  });
});

test("a stopped load balancer from an OCI image is started also on a server that could not make it", async () => {
  const { object, ...rest } = viewOf({ spec: { loadBalancer: { oci: {} } }, balancer: { state: "Stopped" } });
  const kind = { apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2", kind: "LXCCluster" };
  const server = {
    extensions: new Set(["instance_oci"]),
    isClustered: false,
    isIncus: true,
    certificate: "",
  };
  const { instances, asked } = instancesThat({
    server: () => Promise.resolve(server),
    start: () => Promise.resolve(),
  });
  const deps = fakeDeps({ instances, management: [{ ...kind, metadata: object.meta, spec: object.spec }] });
  await provisionBalancer({ ...rest, object }, deps);
  expect(asked).toEqual([expect.stringMatching(/^start demo-/)]);
});

test("nothing is made for a cluster without owner, or with a load balancer of somebody else [checks 221, 235]", () => {
  expect(stepFor({ isOwned: false })).toEqual({ kind: "none" });
  const spec = {
    loadBalancer: { external: {} },
    controlPlaneEndpoint: { host: "api.example.com", port: 6443 },
  };
  expect(stepFor({ spec })).toEqual({ kind: "tell", host: "api.example.com", port: 6443 });
  expect(stepFor({ balancer: { owner: { "user.capfn-owner": "other" } } })).toEqual({ kind: "taken" });
});

test("the members of a server are published as failure domains for the control plane [check 262]", async () => {
  const view = viewOf({});
  const { meta: metadata, spec } = view.object;
  const kind = { apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2", kind: "LXCCluster" };
  const { instances } = instancesThat({ members: () => Promise.resolve(["two", "one"]) });
  const deps = fakeDeps({ instances, management: [{ ...kind, metadata, spec }] });
  await provisionBalancer(view, deps);
  expect(deps.management.peek(lxcClusters, metadata)?.["status"]).toMatchObject({
    failureDomains: [
      { name: "one", controlPlane: true },
      { name: "two", controlPlane: true },
    ],
  });
});

function withoutBalancer(over: Over = {}): BalancerView {
  const view = viewOf(over);
  return { ...view, related: { ...view.related, balancer: undefined } };
}

/** Has a load balancer made for a cluster without one. `view`: of the cluster as it is stored afterwards. */
async function provision(over: Over = {}, finalizers: string[] = []) {
  const { object, ...rest } = withoutBalancer(over);
  const stored = {
    apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
    kind: "LXCCluster",
    metadata: { ...object.meta, finalizers },
    spec: object.spec,
  };
  const extensions = new Set(["instance_oci", "instance_oci_entrypoint"]);
  const { instances, asked } = instancesThat({
    server: () => Promise.resolve({ extensions, isClustered: false, isIncus: true, certificate: "" }),
    create: (_instance, how) => Promise.resolve(how?.start === true),
    link: () => Promise.resolve(),
    writeFile: () => Promise.resolve(),
    start: () => Promise.resolve(),
  });
  const deps = fakeDeps({ instances, management: [stored] });
  const viewNow = () => ({
    ...rest,
    object: seenAs(lxcClusterView, deps.management.peek(lxcClusters, object.meta) ?? stored, "management"),
  });
  const outcome = await provisionBalancer(viewNow(), deps);
  return { outcome, asked, view: viewNow() };
}

test("a new load balancer whose start is not heard of yet is looked at later, not at once", async () => {
  const before = inputsOf(withoutBalancer());
  expect(inputsOf(viewOf({ balancer: { isNew: true, state: "Stopped" } }))).toEqual(before);
  expect(inputsOf(viewOf({ balancer: { state: "Stopped" } }))).not.toEqual(before);
  expect((await provision()).outcome.kind).toBe("waitFor");
});

test.each([
  ["began with capfn", {}, [], false],
  ["the Go provider held", {}, [lxcClusterFinalizer], true],
  ["came with an endpoint", { controlPlaneEndpoint: { host: "fd42::9", port: 6443 } }, [], true],
])(
  "the Go provider's profile is deleted only where there can be one: a cluster that %s",
  async (_, spec, finalizers, isDropped) => {
    const { view } = await provision({ spec }, finalizers);
    const replaced = found({
      owner: { "user.capfn-owner": "uid-demo" },
      devices: { eth0: { "ipv4.address": "10.0.0.9" } },
    });
    const answers = [replaced];
    const { instances, asked } = instancesThat({
      get: () => Promise.resolve(answers.pop()),
      stop: () => Promise.resolve(),
      delete: () => Promise.resolve(true),
      dropProfile: () => Promise.resolve(),
    });
    expect(await removeBalancer(view, fakeDeps({ instances }))).toBe("gone");
    expect(asked.slice(4)).toEqual(isDropped ? ["dropProfile cluster-api-demo-demo"] : []);
  },
);

test("a load balancer from an OCI image gets its entry point before it is started", async () => {
  const { asked } = await provision({ spec: { loadBalancer: { oci: {} } } });
  expect(asked.map((each) => each.split(" ")[0])).toEqual(["server", "create", "link", "writeFile", "start"]);
  expect(asked[1]).toContain('"oci.entrypoint":"/init -W');
});

test.each([
  ["lxc", '"alias":"haproxy"'],
  ["oci", '"server":"https://ghcr.io","protocol":"oci"'],
])(
  "an image with empty fields, as the Go provider stores it, is the default one: %s",
  async (kind, source) => {
    const loadBalancer = { [kind]: { instanceSpec: { image: { name: "", fingerprint: "" } } } };
    expect((await provision({ spec: { loadBalancer } })).asked.join()).toContain(source);
  },
);
