import { expect, onTestFinished, test } from "vitest";
import { identityFanout } from "#functions/incus/identity-fanout/function.ts";
import { secrets } from "#platform/kube/resources.ts";
import { cluster } from "#test/support/cluster-objects.ts";
import { beyondRights } from "#test/support/incus-rights.ts";
import { fakeDeps } from "#test/support/step-deps.ts";
import { stepWorld } from "#test/support/step-world.ts";

const own = { namespace: "demo", name: "incus" };

function identity(namespace: string, data: object, annotations: object = {}): object {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name: "incus", annotations },
    data,
  };
}

function stage({ asks = "infra", isMoving = false }, ...given: readonly object[]) {
  const ownerReferences = [
    { apiVersion: "cluster.x-k8s.io/v1beta2", kind: "Cluster", name: "demo", uid: "uid-Cluster-demo" },
  ];
  const lxcCluster = {
    apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
    kind: "LXCCluster",
    metadata: { namespace: "demo", name: "demo", ownerReferences },
    spec: { secretRef: { name: "incus" }, loadBalancer: { lxc: {} } },
  };
  const annotations = {
    "capfn.dev/identity-from": asks,
    ...(isMoving && { "clusterctl.cluster.x-k8s.io/delete-for-move": "" }),
  };
  const deps = fakeDeps({ management: [cluster({ metadata: { annotations } }), lxcCluster, ...given] });
  onTestFinished(() => expect(beyondRights(identityFanout, deps.requests)).toEqual([]));
  return {
    deps,
    settle: () => stepWorld(deps, "demo").settle([identityFanout], ["demo"]),
    content: () => deps.management.peek(secrets, own)?.["data"],
  };
}

const allowed = { "capfn.dev/identity-for": "demo,other" };

test("a cluster without identity gets that of a namespace which lets it use it, and what it becomes [check 297]", async () => {
  const first = { "client-key": "b25l", "insecure-skip-verify": "dHJ1ZQ==" };
  const made = stage({}, identity("infra", first, allowed));
  await made.settle();
  expect(made.content()).toEqual(first);
  expect(JSON.stringify(made.deps.announced)).not.toContain("b25l");
  made.deps.management.put(
    identity("infra", { "client-key": "dHdv", "next-client-key": "dGhyZWU=" }, allowed),
  );
  await made.settle();
  expect(made.content()).toEqual({ "client-key": "dHdv" });
});

test("a copy stays as it is when its original is kept back or gone, and none is made in a cluster that moves away", async () => {
  const made = stage({}, identity("infra", { "client-key": "b25l" }, allowed));
  await made.settle();
  made.deps.management.put(identity("infra", { "client-key": "dHdv" }));
  await made.settle();
  expect(made.content()).toEqual({ "client-key": "b25l" });
  made.deps.management.drop(secrets, { namespace: "infra", name: "incus" });
  await made.settle();
  expect(made.content()).toEqual({ "client-key": "b25l" });
  const moving = stage({ isMoving: true }, identity("infra", { "client-key": "b25l" }, allowed));
  await moving.settle();
  expect(moving.content()).toBeUndefined();
});

test("nothing is copied that its owner keeps, that nobody asked for, or over what others put there", async () => {
  const kept = stage({}, identity("infra", { "client-key": "b25l" }, { "capfn.dev/identity-for": "other" }));
  await kept.settle();
  expect(kept.content()).toBeUndefined();
  expect(kept.deps.announced).toMatchObject([{ event: { reason: "IdentityNotShared" } }]);
  const unasked = stage({ asks: "" }, identity("infra", { "client-key": "b25l" }, allowed));
  await unasked.settle();
  expect(unasked.content()).toBeUndefined();
  const their = { "client-key": "b3du" };
  const theirs = stage({}, identity("infra", { "client-key": "b25l" }, allowed), identity("demo", their));
  await theirs.settle();
  expect(theirs.content()).toEqual(their);
});
