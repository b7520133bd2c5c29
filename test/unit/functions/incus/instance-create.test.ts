import { expect, test } from "vitest";
import { lxcMachineFinalizer } from "#api/names.ts";
import { createInstance } from "#functions/incus/instance-create/handler.ts";
import { changeOf } from "#functions/incus/instance-observe/plan.ts";
import { ensureCreated, isStillWanted } from "#functions/incus/unstarted-instance.ts";
import type { FoundInstance, Instances } from "#platform/incus/instances.ts";
import { refusal as serverRefusal } from "#platform/incus/refusal.ts";
import { lxcMachines } from "#platform/kube/resources.ts";
import { kubeError, refusal } from "#test/support/kube-errors.ts";
import { instancesThat } from "#test/support/lxd-instances.ts";
import { fakeDeps } from "#test/support/step-deps.ts";
import { found, lxcMachine } from "#test/unit/functions/incus/lxc-objects.ts";

const server = { extensions: new Set<string>(), isClustered: false, isIncus: false, certificate: "" };

async function created(answers: Partial<Instances>, bootstrap = "#cloud-config") {
  const view = lxcMachine({
    own: { metadata: { finalizers: [] }, spec: { image: { name: "node" } } },
    instance: undefined,
  });
  const { meta, spec } = view.object;
  const deps = fakeDeps({
    instances: instancesThat({ server: () => Promise.resolve(server), ...answers }).instances,
    management: [
      {
        apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
        kind: "LXCMachine",
        metadata: { namespace: "demo", name: "m-0", uid: meta.uid, resourceVersion: "1" },
        spec,
      },
      {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { namespace: "demo", name: "m-0-data" },
        data: { value: Buffer.from(bootstrap).toString("base64") },
      },
    ],
  });
  const finalizers = () =>
    deps.management.peek(lxcMachines, { namespace: "demo", name: "m-0" })?.metadata.finalizers;
  return { run: () => createInstance(view, deps), deps, finalizers };
}

test("the finalizer is there before the server is asked to make anything [check 241]", async () => {
  let held: unknown;
  const stage = await created({
    create: () => {
      held = stage.finalizers();
      return Promise.resolve(true);
    },
  });
  expect(await stage.run()).toEqual({ kind: "done" });
  expect(held).toEqual([lxcMachineFinalizer]);
  expect(stage.deps.announced.map(({ event }) => event.reason)).toEqual(["InstanceCreated"]);
});

test("a missing image is told with its name and tried again [check 247]", async () => {
  const refuse = () => Promise.reject(refusal("no such alias", "incus"));
  const { run } = await created({ create: refuse, get: () => Promise.resolve(undefined) });
  expect(await run()).toMatchObject({
    kind: "failed",
    reason: "InstanceProvisioningFailed",
    message: expect.stringMatching(/image node.*no such alias/),
    again: true,
  });
});

test("a name that is taken is told by a look, whatever the server says [check 277]", async () => {
  const foreign = found({ owner: { "user.capfn-owner": "other" } });
  for (const status of [400, 409, 500]) {
    const said = { connection: "incus", what: "POST /instances", status, words: "it already exists" };
    const refuse = () => Promise.reject(serverRefusal(said));
    const { run } = await created({ create: refuse, get: () => Promise.resolve(foreign) });
    expect(await run()).toMatchObject({
      kind: "failed",
      reason: "InstanceNameTaken",
      message: expect.not.stringContaining("delete"),
    });
  }
});

test("an instance that the server still makes for an interrupted step is left alone until it is through, and then started [check 253]", async () => {
  const refuse = () => Promise.reject(kubeError("invalid", "incus"));
  const left = found({ isNew: true, state: "Stopped" });
  const started: string[] = [];
  let isBeingMade = true;
  const { run } = await created({
    create: refuse,
    get: () => Promise.resolve(left),
    isBeingMade: () => Promise.resolve(isBeingMade),
    start: (name) => Promise.resolve(void started.push(name)),
  });
  expect(await run()).toMatchObject({ kind: "requeueAfter" });
  expect(started).toEqual([]);
  isBeingMade = false;
  expect(await run()).toMatchObject({ kind: "done" });
  expect(started).toEqual(["m-0"]);
});

test("an instance whose image a killed server left half unpacked is created again, unless it has run, is another's, or its Cluster is paused", async () => {
  const half = { isNew: true, state: "Stopped", awaitsFirstStart: false };
  const changesOf = async (left: FoundInstance, paused = false) => {
    const { object, related } = lxcMachine();
    const deps = fakeDeps({
      management: [
        { apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2", kind: "LXCMachine", metadata: object.meta },
        {
          apiVersion: "cluster.x-k8s.io/v1beta2",
          kind: "Cluster",
          metadata: related.cluster?.meta,
          spec: { paused },
        },
      ],
    });
    const { instances, asked } = instancesThat({
      get: () => Promise.resolve(left),
      isBeingMade: () => Promise.resolve(false),
      delete: () => Promise.resolve(true),
    });
    const state = await ensureCreated(instances, {
      name: "m-0",
      isSeen: true,
      isWanted: () => isStillWanted(deps, { type: lxcMachines, meta: object.meta }, related.cluster),
      isOwn: ({ owner }) => owner["user.capfn-owner"] === "uid-m-0",
      create: () => {
        asked.push("create");
        return Promise.resolve(false);
      },
    });
    return [...asked.slice(2), state];
  };
  expect(await changesOf(found(half))).toEqual(["delete m-0", "create", "created"]);
  expect(await changesOf(found({ ...half, isNew: false }))).toEqual(["started"]);
  expect(await changesOf(found({ ...half, owner: {} }))).toEqual(["taken"]);
  expect(await changesOf(found(half), true)).toEqual(["beingMade"]);
});

test("why an instance does not start stays on the machine, and Ready says it too", () => {
  const why = { status: "False", message: "no such device" };
  const told = {
    ...why,
    type: "InstanceProvisioned",
    reason: "InstanceProvisioningFailed",
    lastTransitionTime: "2026-01-01T00:00:00Z",
  };
  const view = lxcMachine({
    own: { status: { conditions: [told] } },
    instance: { isNew: true, state: "Stopped" },
  });
  expect(changeOf(view, new Date())?.status?.conditions).toEqual(
    expect.arrayContaining([
      expect.objectContaining(told),
      expect.objectContaining({ ...why, type: "Ready" }),
    ]),
  );
});
