import { expect, test } from "vitest";
import { scopesOf } from "#cli/check/harvester.ts";
import { missingFields, typesFindings } from "#cli/check/resource-types.ts";
import { grantCommands, missingRights, rightsText } from "#cli/check/rights.ts";
import { topologyFinding } from "#cli/check/topology.ts";
import type { KubeReviewer } from "#platform/kube/client.ts";
import { KubeError } from "#platform/kube/errors.ts";
import { customResourceDefinitions, lxcClusters } from "#platform/kube/resources.ts";
import type { ResourceType } from "#platform/kube/resource.ts";

const needs = {
  targetNamespace: "demo",
  images: ["images/leap-15"],
  keyPairs: ["demo"],
  networks: ["default/vlan1"],
  pools: [],
  cloudProvider: false,
};

test("the rights that are missing are told with the commands that grant them", async () => {
  const asked: string[] = [];
  const reviewer: KubeReviewer = {
    connection: "management",
    review: (_type, question) => {
      const { spec } = question as { spec: { resourceAttributes: { resource: string; verb: string } } };
      const { resource, verb } = spec.resourceAttributes;
      asked.push(`${verb} ${resource}`);
      return Promise.resolve({ status: { allowed: verb === "get" } });
    },
  };
  const rule = {
    apiGroups: ["cluster.x-k8s.io"],
    resources: ["machines", "machines/status"],
    verbs: ["get", "patch"],
  };
  const missing = await missingRights(reviewer, [{ namespace: "demo", rules: [rule] }]);
  expect(asked).toHaveLength(5);
  expect(rightsText(missing)).toBe(
    "patch on machines.cluster.x-k8s.io, machines.cluster.x-k8s.io/status in namespace demo",
  );
  expect(grantCommands(missing, "--user=jane")).toEqual([
    "kubectl -n demo create role capfn-machines-patch --verb=patch --resource=machines.cluster.x-k8s.io,machines.cluster.x-k8s.io/status",
    "kubectl -n demo create rolebinding capfn-machines-patch --role=capfn-machines-patch --user=jane",
  ]);
});

test("an identity of one namespace will do for machines that need nothing outside it", () => {
  const places = (more: object) =>
    new Set(scopesOf({ ...needs, ...more }).needed.map(({ namespace }) => namespace));
  expect(places({})).toEqual(new Set(["demo", "images"]));
  expect(places({ pools: ["rack-1"] })).toEqual(new Set(["demo", "images", undefined]));
  expect(places({ cloudProvider: true })).toEqual(new Set(["demo", "images"]));
});

test("definitions of an older capfn lack the fields that are new, each told once", () => {
  const text = { type: "string" };
  const spec = (properties: object) => ({ properties: { spec: { properties } } });
  const own = spec({
    cpu: text,
    extra: { properties: { a: text } },
    list: { items: { properties: { b: text } } },
  });
  expect(missingFields(own, own, "")).toEqual([]);
  const older = spec({ cpu: text, list: { items: { properties: {} } } });
  expect(missingFields(own, older, "")).toEqual(["spec.extra", "spec.list[].b"]);
});

test("Cluster API without its feature gate stands in the way of a ClusterClass, and is a remark for others", async () => {
  // The words of Cluster API's webhook, v1.14.
  const message =
    'admission webhook "validation.cluster.cluster.x-k8s.io" denied the request: Cluster.cluster.x-k8s.io "capfn-check" is invalid: spec.topology: Forbidden: can be set only if the ClusterTopology feature flag is enabled';
  const refusing = {
    apply: () =>
      Promise.reject(new KubeError({ reason: "invalid", status: 403, dependency: "management", message })),
  };
  const [needed, useful] = [await topologyFinding(refusing, true), await topologyFinding(refusing, false)];
  expect(needed).toMatchObject({ state: "failed", message: expect.stringContaining("ClusterTopology") });
  expect(needed.fix.join()).toContain("--feature-gates");
  expect(useful.state).toBe("warning");
});

test("missing resource types are told with the command for their hypervisor, or for each where none is installed", async () => {
  const lacking = new KubeError({
    reason: "notFound",
    detail: "notServed",
    dependency: "management",
    message: "",
  });
  const get = (type: ResourceType) =>
    type === customResourceDefinitions ? Promise.resolve(undefined) : Promise.reject(lacking);
  const kubeadm = { ...lxcClusters, group: "bootstrap.cluster.x-k8s.io", plural: "kubeadmconfigtemplates" };
  const onIncus = "capfn manifests crds admission --on incus | kubectl apply --server-side -f -";
  expect((await typesFindings({ get }, [lxcClusters, kubeadm], ["incus"])).map(({ fix }) => fix)).toEqual([
    [onIncus],
    ["clusterctl init --control-plane kubeadm --bootstrap kubeadm"],
  ]);
  const [unknown] = await typesFindings({ get }, [lxcClusters], []);
  expect(unknown?.fix).toEqual([onIncus.replace(" --on incus", ""), `# for LXD and Incus: ${onIncus}`]);
});
