import { afterAll, beforeAll, expect, test } from "vitest";
import { isKubeError } from "#platform/kube/errors.ts";
import type { ObjectName, ResourceType } from "#platform/kube/resource.ts";
import {
  clusterRoleBindings,
  configMaps,
  harvesterClusters,
  harvesterMachines,
  ipPools,
  loadBalancers,
  serviceAccounts,
  services,
} from "#platform/kube/resources.ts";
import { differences } from "#test/chaos/canonical.ts";
import { leftOfCluster } from "#test/chaos/cluster-invariants.ts";
import { ADDON, wholeCluster } from "#test/chaos/cluster-manifests.ts";
import { clusterComes } from "#test/chaos/cluster-scenarios.ts";
import type { TrialNames } from "#test/chaos/trial-names.ts";
import type { Play } from "#test/chaos/trial.ts";
import { faultStage, leftOnHarvester } from "#test/support/fault-stage.ts";

type Json = Record<string, unknown>;

/** What a user does to one object: a merge patch, or its deletion. */
interface Edit {
  readonly api: "M" | "H";
  readonly type: ResourceType;
  readonly at: (names: TrialNames) => ObjectName;
  readonly patch: Json | "delete";
  readonly subresource?: "status";
}

const stage = faultStage();
let play: Play;

/** One cluster for all: each edit begins where the one before it was mended. */
beforeAll(async () => {
  play = stage.open();
  const { actor, lives, names } = play;
  await actor.prepare([], wholeCluster(names));
  await lives.start();
  await clusterComes(actor);
  // What each edit is held against has to be whole, also the guest's own word on a busy machine.
  await play.rest(1_000);
});
afterAll(() => play[Symbol.asyncDispose]());

const own = { api: "M", type: harvesterClusters, at: cluster } as const;
const machine = { api: "M", type: harvesterMachines, at: controlPlane } as const;
const balancer = { api: "H", type: loadBalancers, at: front } as const;
const service = { api: "H", type: services, at: front } as const;
const account = { api: "H", type: serviceAccounts, at: madeFor(serviceAccounts) } as const;
const binding = { api: "H", type: clusterRoleBindings, at: madeFor(clusterRoleBindings) } as const;

const edits: Readonly<Record<string, Edit>> = {
  "the load balancer deleted": { ...balancer, patch: "delete" },
  "the load balancer's backends and listeners": {
    ...balancer,
    patch: { spec: { backendServerSelector: { other: ["vms"] }, listeners: null, healthCheck: null } },
  },
  "whose the load balancer is": { ...balancer, patch: { metadata: { labels: null } } },
  "the Service deleted": { ...service, patch: "delete" },
  "the ServiceAccount of the cloud provider deleted": { ...account, patch: "delete" },
  "whose that ServiceAccount is": { ...account, patch: { metadata: { labels: null } } },
  "its ClusterRoleBinding deleted": { ...binding, patch: "delete" },
  "whom that binds": { ...binding, patch: { subjects: null } },
  "the ConfigMap with its credentials emptied": {
    api: "M",
    type: configMaps,
    at: ({ namespace }) => ({ namespace, name: ADDON }),
    patch: { data: null, metadata: { annotations: null } },
  },
  "the finalizer of the HarvesterCluster": { ...own, patch: { metadata: { finalizers: null } } },
  "the annotations of the HarvesterCluster": { ...own, patch: { metadata: { annotations: null } } },
  "the status of the HarvesterCluster": {
    ...own,
    patch: { status: { conditions: null, ready: null, initialization: null, failureDomains: null } },
    subresource: "status",
  },
  "the endpoint in the HarvesterCluster": { ...own, patch: { spec: { controlPlaneEndpoint: null } } },
  "the pools named in the HarvesterCluster": {
    ...own,
    patch: { spec: { loadBalancerConfig: { ipPoolRef: null }, vmNetworkConfig: { ipPoolRef: null } } },
  },
  "the finalizer of a machine": { ...machine, patch: { metadata: { finalizers: null } } },
  "the status of a machine": {
    ...machine,
    patch: { status: { conditions: null, ready: null, initialization: null, addresses: null } },
    subresource: "status",
  },
  "the providerID of a machine": { ...machine, patch: { spec: { providerID: null } } },
};

test.each(Object.entries(edits))(
  "what a user takes away is put right, and nothing else changes: %s",
  async (_what, edit) => {
    const { actor, names, history } = play;
    const before = play.ending().state;
    const changes = (): string[] => differences(before, play.ending().state).filter(isFault);
    const heard = history.observations.length;
    await act(edit, names);
    await actor.until("the edit was seen", () => history.observations.length > heard);
    await expect.poll(changes, { timeout: 30_000, interval: 50 }).toEqual([]);
    await play.rest();
    expect(changes()).toEqual([]);
  },
);

test("a pool in use is not deleted, and the cluster with all its edits goes without a trace", async () => {
  const { actor, names } = play;
  const { H } = actor.theatre.clients;
  const at = { name: `${names.id}-${names.id}-ippool` };
  const pool = await H.get(ipPools, at);
  const refused = await H.delete(ipPools, at, { uid: pool?.metadata.uid ?? "" }).catch(
    (error: unknown) => error,
  );
  expect(isKubeError(refused, "invalid", "forbidden")).toBe(true);
  const { uid: identity = "" } =
    (await actor.theatre.clients.M.get(harvesterClusters, cluster(names)))?.metadata ?? {};
  expect(leftOfCluster(names, play.history.state, identity)).not.toEqual([]);
  await actor.deleteCluster();
  await actor.deleteMachine("cp");
  await actor.clusterGone();
  await play.rest();
  expect(leftOnHarvester(play)).toEqual([]);
  expect(leftOfCluster(names, play.history.state, identity)).toEqual([]);
});

/**
 * New objects have new uids, new tokens new texts, a changed spec another generation; and Harvester makes the Service of a load balancer otherwise than
 * we make the one that holds its address before. Without the note of where credentials are, those of the Go provider may be there too (`former`).
 */
const meant = [
  /<uid[^>]*> became <uid/,
  /observedGeneration/,
  /^M configmaps /,
  /^H services \S+ (metadata|spec)/,
  /capfn\.dev\/cloud-config: .* became .*"former":true/,
];

function isFault(difference: string): boolean {
  return !meant.some((pattern) => pattern.test(difference));
}

async function act({ api, type, at, patch, subresource }: Edit, names: TrialNames): Promise<void> {
  const client = play.actor.theatre.clients[api];
  const name = at(names);
  if (patch !== "delete") {
    await client.mergePatch(type, name, patch, subresource === undefined ? {} : { subresource });
    return;
  }
  const found = await client.get(type, name);
  await client.delete(type, name, { uid: found?.metadata.uid ?? "" });
}

function cluster({ namespace, cluster: name }: TrialNames): ObjectName {
  return { namespace, name };
}

function controlPlane(names: TrialNames): ObjectName {
  return { namespace: names.namespace, name: names.machine("cp") };
}

/** Load balancer and Service have one name. */
function front({ target, id }: TrialNames): ObjectName {
  return { namespace: target, name: `${id}-${id}-lb` };
}

/** The one object of its kind on Harvester that is made for the cluster. */
function madeFor({ plural }: ResourceType) {
  return (): ObjectName => {
    const found = play.history
      .all("H", plural)
      .find(({ metadata }) => metadata.name.includes("-cloud-provider-"));
    if (found === undefined) throw new Error(`there is none of ${plural}`);
    const { namespace, name } = found.metadata;
    return { ...(namespace !== undefined && { namespace }), name };
  };
}
