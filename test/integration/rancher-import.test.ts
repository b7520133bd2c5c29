import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { lookAtAnnotation } from "#api/names.ts";
import { gitRepoOf } from "#cli/cluster-yaml/fleet.ts";
import { functionRights, hubRights } from "#render/deploy/rights.ts";
import { manifestText } from "#render/deploy/template.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { rancherImport } from "#functions/harvester/clusters/rancher-import/function.ts";
import { clusterApiCrds } from "#lab/control-plane/cluster-api-core.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import {
  clusters,
  fleetClusters,
  harvesterClusters,
  namespaces,
  provisioningClusters,
  rancherClusters,
} from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { MANAGEMENT } from "#platform/kube/view.ts";
import { systemClock } from "#platform/process/clock.ts";
import { readCluster } from "#test/chaos/readings.ts";
import { optionsWith } from "#test/support/cluster-answers.ts";
import { cluster, harvesterCluster } from "#test/support/cluster-objects.ts";
import { privateControlPlane, testHost, testUsers } from "#test/support/control-planes.ts";
import { ownCrds } from "#test/support/global-setup.ts";
import { operatorWith } from "#test/support/operator-with.ts";
import { rancherKinds } from "#test/support/rancher-kinds.ts";

const WORKSPACE = "fleet-default";
const HUB = "system:serviceaccount:capfn-system:capfn-hub";
const stack = new AsyncDisposableStack();
let plane: ControlPlane;
let admin: KubeClient;

/** With the rights of the hub and of this one function, and no others. */
beforeAll(async () => {
  const hub = {
    name: HUB,
    groups: ["system:serviceaccounts", "system:authenticated"],
    token: randomBytes(16).toString("hex"),
  };
  const roleOfFunction = {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "import-in-process" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "capfn-rancher-import" },
    subjects: [{ kind: "ServiceAccount", namespace: "capfn-system", name: "capfn-hub" }],
  };
  const rights = [hubRights(), functionRights().get(rancherImport.name) ?? []];
  plane = stack.use(
    await privateControlPlane({ name: "rancher", users: [...testUsers(), hub] }, [
      ...(await clusterApiCrds(testHost())),
      ...(await ownCrds()),
      namespace("capfn-system"),
      ...rights.flatMap((documents) => kubeObjectManifests(manifestText(documents))),
      roleOfFunction,
    ]),
  );
  admin = createKubeClient(plane.clientConfig, { clock: systemClock() });
  stack.defer(() => admin.close());
  const management = createKubeClient(
    { ...plane.clientConfigFor(HUB), connection: MANAGEMENT },
    { clock: systemClock() },
  );
  stack.defer(() => management.close());
  const operator = await operatorWith({ management, functions: [rancherImport] });
  stack.defer(() => operator.stop(0));
}, 600_000);

afterAll(() => stack.disposeAsync());

function namespace(name: string): NewObject {
  return { apiVersion: "v1", kind: "Namespace", metadata: { name } };
}

const asks = { "cluster-api.cattle.io/rancher-auto-import": "true" };

/** A cluster `demo` that is ready and asks for the import, itself or by its Namespace. */
async function readyCluster(where: string, by: "Cluster" | "Namespace"): Promise<void> {
  const at = { namespace: where, name: "demo" };
  const labels = { ...(by === "Cluster" && asks), cni: "calico" };
  await admin.create(namespaces, {
    ...namespace(where),
    metadata: { name: where, ...(by === "Namespace" && { labels: asks }) },
  });
  const owner = await admin.create(clusters, cluster({ metadata: { ...at, labels } }) as NewObject);
  const ownerReferences = [
    { apiVersion: "cluster.x-k8s.io/v1beta2", kind: "Cluster", name: at.name, uid: owner.metadata.uid },
  ];
  await admin.create(
    harvesterClusters,
    harvesterCluster({ metadata: { ...at, ownerReferences } }) as NewObject,
  );
  await admin.mergePatch(harvesterClusters, at, { status: { ready: true } }, { subresource: "status" });
}

/**
 * What Turtles makes of a Cluster, and Rancher of that: its own cluster under a name that the API server chose, a provisioning cluster of the same name in
 * the workspace, and Fleet's, with the labels of the first.
 */
async function playTurtles(where: string, more: Record<string, string> = {}): Promise<string> {
  const owner = {
    "cluster-api.cattle.io/capi-cluster-owner": "demo",
    "cluster-api.cattle.io/capi-cluster-owner-ns": where,
  };
  const name = `c-${where}`;
  await admin.create(rancherClusters, {
    apiVersion: "management.cattle.io/v3",
    kind: "Cluster",
    metadata: { name, labels: { ...owner, "cluster-api.cattle.io/owned": "" } },
    spec: { displayName: "demo", fleetWorkspaceName: "" },
  });
  await admin.create(provisioningClusters, {
    apiVersion: "provisioning.cattle.io/v1",
    kind: "Cluster",
    metadata: { namespace: WORKSPACE, name },
    status: { clusterName: name },
  });
  await admin.create(fleetClusters, {
    apiVersion: "fleet.cattle.io/v1alpha1",
    kind: "Cluster",
    metadata: { namespace: WORKSPACE, name, labels: { ...owner, ...more } },
    spec: { clientID: "kept" },
  });
  return name;
}

/** Has the step looked at anew: what Rancher does wakes nobody. */
async function lookAgain(where: string, token: string): Promise<void> {
  const metadata = { annotations: { [lookAtAnnotation]: token } };
  await admin.mergePatch(harvesterClusters, { namespace: where, name: "demo" }, { metadata });
}

async function says(where: string, reason: string, message: RegExp): Promise<void> {
  const found = async () => {
    const own = await admin.get(harvesterClusters, { namespace: where, name: "demo" });
    const condition =
      own && readCluster(own).status.conditions.find(({ type }) => type === "FleetIntegrationReady");
    return `${condition?.reason}: ${condition?.message}`;
  };
  await expect.poll(found, { timeout: 30_000 }).toMatch(new RegExp(`^${reason}: ${message.source}`));
}

test("a cluster waits for Rancher to be there, then is put into its workspace and labelled, with the function's own rights [check 50]", async () => {
  await readyCluster("team-a", "Cluster");
  await says("team-a", "FleetIntegrationInProgress", /Rancher is not installed/);

  await installManifests(admin, [...rancherKinds(), namespace(WORKSPACE)], systemClock());
  await lookAgain("team-a", "installed");
  await says("team-a", "FleetIntegrationInProgress", /Rancher Turtles has not imported the cluster yet/);

  const name = await playTurtles("team-a", { theirs: "kept" });
  await lookAgain("team-a", "imported");
  await says("team-a", "FleetIntegrationReady", /$/);
  expect(await admin.get(rancherClusters, { name })).toMatchObject({
    spec: { displayName: "demo", fleetWorkspaceName: WORKSPACE },
  });
  expect(await admin.get(fleetClusters, { namespace: WORKSPACE, name })).toMatchObject({
    metadata: { labels: { theirs: "kept", cni: "calico", "cluster.x-k8s.io/cluster-name": "demo" } },
    spec: { clientID: "kept" },
  });
});

test("clusters of one name in two namespaces share a workspace, and no bundles", async () => {
  await readyCluster("team-b", "Namespace");
  await playTurtles("team-b");
  await lookAgain("team-b", "imported");
  await says("team-b", "FleetIntegrationReady", /$/);
  for (const where of ["team-a", "team-b"]) {
    const options = optionsWith({ name: "demo", namespace: where });
    const repository = gitRepoOf(options, {
      mode: "fleet",
      repository: "https://git.test",
      branch: "main",
    });
    expect(await selectedBy(repository)).toEqual([`c-${where}`]);
  }
});

/** Fleet's clusters that a GitRepo is for. */
async function selectedBy(repository: NewObject): Promise<string[]> {
  const { targets } = repository["spec"] as {
    targets: { clusterSelector: { matchLabels: Record<string, string> } }[];
  };
  const found = new Set<string>();
  for (const { clusterSelector } of targets) {
    const labelSelector = Object.entries(clusterSelector.matchLabels)
      .map(([label, value]) => `${label}=${value}`)
      .join(",");
    for await (const { metadata } of admin.list(fleetClusters, { namespace: WORKSPACE, labelSelector }))
      found.add(metadata.name);
  }
  return [...found];
}
