import { describe, expect, test } from "vitest";
import { remainsDelete } from "#functions/harvester/machines/remains-delete/function.ts";
import { vmCreate } from "#functions/harvester/machines/vm-create/function.ts";
import { clusterDelete } from "#functions/harvester/clusters/cluster-delete/function.ts";
import { harvesterMachineView } from "#platform/cluster-api/harvester-machine.ts";
import { remainsOf } from "#platform/cluster-api/left-machine.ts";
import {
  harvesterMachines,
  ipPools,
  persistentVolumeClaims,
  secrets,
  virtualMachines,
} from "#platform/kube/resources.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import {
  cluster,
  deleting,
  harvesterCluster,
  harvesterMachine,
  ipPool,
  machine,
  place,
} from "#test/support/cluster-objects.ts";
import { fakeDeps, type FakeDeps } from "#test/support/step-deps.ts";
import { stepWorld } from "#test/support/step-world.ts";
import { harvesterItself } from "#test/unit/functions/go-provider-objects.ts";
import {
  at,
  holder,
  kubevirt,
  names,
  ours,
} from "#test/unit/functions/harvester/machines/vm-delete/deleted-machine.ts";

const pool = ipPool("a", {
  status: { total: 10, allocated: { "10.50.0.10": holder, "10.50.0.11": "demo/m-1/x" } },
});

/** A cluster whose machine m-0 went while its deletion was under way. */
function setUp(
  over: {
    harvester?: readonly object[];
    management?: readonly object[];
    metadata?: Record<string, unknown>;
  } = {},
) {
  const deps = fakeDeps({
    management: over.management ?? [cluster(), harvesterCluster()],
    harvester: over.harvester ?? [...ours, pool],
  });
  const gone = fakeDeps({
    management: [harvesterMachine("m-0", { metadata: deleting("m-0", over.metadata) })],
  }).management.peek(harvesterMachines, { namespace: "demo", name: "m-0" });
  const left = gone && remainsOf(harvesterMachineView, seenAs(harvesterMachineView, gone, "management"));
  const hub = left === undefined ? {} : { [left.metadata.name]: left };
  return { deps, left, world: stepWorld(deps, "demo", { hub }) };
}

const remaining = (deps: FakeDeps) => ({
  vm: deps.harvesterApi.peek(virtualMachines, at("m-0")) !== undefined,
  secret: deps.harvesterApi.peek(secrets, at("m-0-cloud-init")) !== undefined,
  disk: deps.harvesterApi.peek(persistentVolumeClaims, at("m-0-disk-0-abc1d")) !== undefined,
  address: Object.values(
    (deps.harvesterApi.peek(ipPools, { name: "a" })!["status"] as { allocated: Record<string, string> })
      .allocated,
  ).includes(holder),
});
const everything = { vm: true, secret: true, disk: true, address: true };
const nothing = { vm: false, secret: false, disk: false, address: false };

describe("a deleted machine whose finalizer somebody took off", () => {
  test("has its VM deleted, then address, Secret and disks, and is forgotten then", async () => {
    const { deps, world, left } = setUp();
    expect(await world.run(remainsDelete, ["demo"])).toMatchObject({ demo: { kind: "waitFor" } });
    expect(names(deps).filter((request) => !request.startsWith("get"))).toEqual([
      "delete virtualmachines vms/m-0",
    ]);
    deps.harvesterApi.drop(virtualMachines, at("m-0"));
    expect(await world.run(remainsDelete, ["demo"])).toMatchObject({
      demo: { kind: "done", emit: [{ target: { ref: { connection: "hub", name: left?.metadata.name } } }] },
    });
    expect(remaining(deps)).toEqual(nothing);
    expect(deps.harvesterApi.peek(ipPools, { name: "a" })).toMatchObject({
      status: { allocated: { "10.50.0.11": "demo/m-1/x" }, available: 9 },
    });
    expect(deps.announced.map(({ event }) => event.reason)).toEqual(["MachineRemainsDeleted"]);
  });

  test("holds up the deletion of its cluster meanwhile", async () => {
    const metadata = {
      finalizers: ["harvester.infrastructure.cluster.x-k8s.io/finalizer"],
      deletionTimestamp: "2026-01-01T00:00:00Z",
    };
    const { world } = setUp({ management: [cluster(), harvesterCluster({ metadata })] });
    expect((await world.evaluate(remainsDelete, "demo")).need).toBe(true);
    const { need } = await world.evaluate(clusterDelete, "demo");
    expect(need).toBeInstanceOf(Date);
  });

  test.each<[string, Parameters<typeof setUp>[0]]>([
    ["its Cluster is paused", { management: [cluster({ spec: { paused: true } }), harvesterCluster()] }],
    ["its Cluster is gone", { management: [harvesterCluster()] }],
    ["it was given up", { metadata: { annotations: { "capfn.dev/abandon-external": "gone for good" } } }],
    ["another system managed it", { metadata: { annotations: { "cluster.x-k8s.io/managed-by": "x" } } }],
  ])("keeps all it has when %s", async (_when, over) => {
    const { deps, world } = setUp(over);
    expect((await world.evaluate(remainsDelete, "demo")).need).toBe(false);
    expect(remaining(deps)).toEqual(everything);
  });

  test("keeps all it has when only a quorum read tells that its Cluster is paused, or that it is back", async () => {
    for (const change of [
      cluster({ spec: { paused: true } }),
      harvesterMachine("m-0", {
        metadata: { uid: "restored", annotations: { "capfn.dev/identity": "uid-HarvesterMachine-m-0" } },
      }),
    ]) {
      const { deps, world } = setUp();
      const lookup = await world.snapshot(remainsDelete);
      deps.management.put(change);
      await world.run(remainsDelete, ["demo"], { lookup });
      expect(remaining(deps)).toEqual(everything);
    }
  });

  test("leaves a namesake's VM alone", async () => {
    const labels = { "capfn.dev/owner-uid": "another", "capfn.dev/owner-name": "m-0" };
    const vm = { ...ours[0], metadata: { ...at("m-0"), labels } };
    const { deps, world } = setUp({ harvester: [vm, ...ours.slice(2), pool] });
    await world.run(remainsDelete, ["demo"]);
    expect(remaining(deps)).toEqual({ ...nothing, vm: true });
  });

  test("is no such machine when clusterctl moved it, or none of our finalizers held it", () => {
    const move = { annotations: { "clusterctl.cluster.x-k8s.io/delete-for-move": "" } };
    expect(setUp({ metadata: move }).left).toBeUndefined();
    expect(setUp({ metadata: { finalizers: ["example.com/other"] } }).left).toBeUndefined();
  });
});

describe("a machine of the name of one that has left a Secret", () => {
  const bootstrap = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace: "demo", name: "m-0-bootstrap" },
    data: { value: Buffer.from("#cloud-config\n{}\n").toString("base64") },
  };
  const labels = {
    ...kubevirt.labels,
    "capfn.dev/owner-uid": "former",
    "capfn.dev/owner-namespace": "demo",
    "capfn.dev/cluster-uid": "uid-HarvesterCluster-demo",
  };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { ...at("m-0-cloud-init"), labels } };
  const disk = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { ...at("m-0-disk-0-old1d"), labels },
  };
  const start = (...more: object[]) => {
    const management = [cluster(), harvesterCluster(), machine("m-0"), harvesterMachine("m-0"), bootstrap];
    const deps = fakeDeps({ management, harvester: [...harvesterItself(), secret, disk, ...more] });
    return { deps, world: stepWorld(deps, place.namespace) };
  };

  test("comes up: the former one is gone, and so is what it had", async () => {
    const { deps, world } = start();
    expect(await world.run(vmCreate, ["m-0"])).toMatchObject({ "m-0": { kind: "requeueAfter" } });
    expect(await world.run(vmCreate, ["m-0"])).toMatchObject({ "m-0": { kind: "done" } });
    expect(deps.harvesterApi.peek(virtualMachines, at("m-0"))).toBeDefined();
    expect(deps.harvesterApi.peek(persistentVolumeClaims, at("m-0-disk-0-old1d"))).toBeUndefined();
  });

  test("leaves the disks when the former one still has a VM, or was another management cluster's", async () => {
    const vm = {
      apiVersion: "kubevirt.io/v1",
      kind: "VirtualMachine",
      metadata: { ...at("elsewhere"), labels },
      spec: {},
    };
    const theirs = {
      ...secret,
      metadata: { ...secret.metadata, labels: { ...labels, "capfn.dev/cluster-uid": "theirs" } },
    };
    for (const [more, reason] of [
      [vm, "VMNameTaken"],
      [theirs, "the VM gets a name that nobody else can have"],
    ] as const) {
      const { deps, world } = start(more);
      expect(await world.run(vmCreate, ["m-0"])).toMatchObject({ "m-0": { reason } });
      expect(deps.harvesterApi.peek(persistentVolumeClaims, at("m-0-disk-0-old1d"))).toBeDefined();
    }
  });
});
