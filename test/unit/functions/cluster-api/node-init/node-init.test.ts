import { describe, expect, it } from "vitest";

import { nodeInit as step } from "#operator/day-2/node-init.ts";
import { UNINITIALIZED_TAINT } from "#functions/cluster-api/node-init/node-plan.ts";
import { clusters } from "#platform/kube/resources.ts";
import { kubeError } from "#test/support/fake-api.ts";
import {
  HARVESTER,
  NAME,
  PROVIDER_ID,
  START,
  World,
  WORKLOAD,
  harvesterMachines,
  node,
  nodes,
  vmi,
} from "#test/unit/functions/harvester/machines/machine-observe/world.ts";

const uninitialized = { key: UNINITIALIZED_TAINT, value: "true", effect: "NoSchedule" };
const other = { key: "dedicated", effect: "NoSchedule" };

function created(): World {
  const world = new World();
  world.edit(harvesterMachines, (own) => {
    own["spec"].providerID = PROVIDER_ID;
    own["status"] = { addresses: [{ type: "InternalIP", address: "10.50.0.10" }] };
  });
  return world;
}

describe("node-init", () => {
  it("initialises the Node with one patch; other taints stay [check 77]", async () => {
    const world = created();
    const taints = [other, uninitialized, { ...uninitialized, effect: "NoExecute" }];
    world.put(node(NAME, { address: "10.50.0.10", spec: { taints } }));
    expect(await world.settle(step)).toBe(1);
    expect(world.deps.summary()).toEqual([`workload jsonPatch nodes ${NAME}`]);
    expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [other] });
    expect(world.deps.counted).toEqual(["caphv_node_init_total"]);
    expect(world.deps.announced.map(({ event }) => event.reason)).toEqual(["NodeInitialized"]);
    expect(world.need(step)).toBe(false);
  });

  it("initialises a Node that registered before the machine had an address, once there is a providerID [check 78]", async () => {
    const world = new World();
    world.put(node(NAME, { address: "10.50.0.10", spec: { taints: [uninitialized] } }));
    expect(world.need(step)).toBe(false);
    world.edit(harvesterMachines, (own) => (own["spec"].providerID = PROVIDER_ID));
    expect(await world.settle(step)).toBe(1);
  });

  it.each([
    ["host name", { hostname: NAME }],
    ["address", { address: "10.50.0.10" }],
  ])("finds a Node with another name by its %s", async (_by, how) => {
    const world = created();
    world.put(node("ip-10-50-0-10", how));
    expect(await world.settle(step)).toBe(1);
    expect(world.peek(nodes, "ip-10-50-0-10")["spec"]).toEqual({ providerID: PROVIDER_ID });
  });

  it("finds the Node by the providerID it carries, whatever its name", async () => {
    const world = created();
    const spec = { providerID: PROVIDER_ID, taints: [uninitialized] };
    world.put(node("x", { address: "10.50.0.10", spec }));
    world.put(node(NAME));
    expect(await world.settle(step)).toBe(1);
    expect(world.peek(nodes, "x")["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [] });
    expect(world.peek(nodes)["spec"]).toEqual({});
  });

  it("leaves another providerID alone, and removes the taint of the machine's namesake only [check 77]", async () => {
    const world = created();
    const spec = { providerID: "other://1", taints: [uninitialized] };
    world.put(node("previous-owner-of-the-address", { address: "10.50.0.10", spec }));
    expect(world.need(step)).toBe(false);
    world.put(node(NAME, { address: "10.50.0.10", spec }));
    await world.settle(step);
    expect(world.peek(nodes)["spec"]).toEqual({ providerID: "other://1", taints: [] });
    expect(world.peek(nodes, "previous-owner-of-the-address")["spec"]).toEqual(spec);
  });

  it("takes the Node with the machine's name, though one that was left over has the same address", async () => {
    const world = created();
    world.put(node(NAME, { address: "10.50.0.10", spec: { taints: [uninitialized] } }));
    world.put(node("left-over", { address: "10.50.0.10", spec: { taints: [uninitialized] } }));
    expect(await world.settle(step)).toBe(1);
    expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [] });
    expect(world.peek(nodes, "left-over")["spec"]).toEqual({ taints: [uninitialized] });
  });

  it("never gives the providerID to a Node that had the address before there was the machine", async () => {
    const world = created();
    const leftOver = node("left-over", { address: "10.50.0.10", spec: { taints: [uninitialized] } });
    leftOver["metadata"].creationTimestamp = new Date(START.getTime() - 1_000).toISOString();
    world.put(leftOver);
    expect(world.need(step)).toBe(false);
    world.put(node(NAME, { address: "10.50.0.10" }));
    await world.settle(step);
    expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID });
    expect(world.peek(nodes, "left-over")["spec"]).toEqual({ taints: [uninitialized] });
  });

  it("guesses nothing when two Nodes fit: it fails, names them, and writes nothing", async () => {
    const world = created();
    world.put(node("ip-10-50-0-10", { address: "10.50.0.10", spec: { taints: [uninitialized] } }));
    world.put(node("left-over", { address: "10.50.0.10" }));
    expect(world.need(step)).toBe(true);
    const { inputs } = world.evaluate(step);
    const outcome = await world.run(step);
    expect(outcome).toMatchObject({ kind: "failed", reason: "NodeAmbiguous" });
    expect(JSON.stringify(outcome)).toContain("ip-10-50-0-10, left-over");
    expect(world.deps.requests).toEqual([]);
    world.edit(nodes, (object) => (object["metadata"].annotations = { heartbeat: "1" }), "left-over");
    expect(world.evaluate(step).inputs).toEqual(inputs);
  });

  describe("of a kubelet that was given no --node-ip", () => {
    const bare = (name = NAME) => node(name, { spec: { taints: [uninitialized] } });
    const hosted = () => {
      const world = created();
      const instance = vmi([["10.50.0.10"]]);
      instance["status"].nodeName = "host-1";
      world.put(instance);
      const host = node("host-1");
      host["metadata"].labels["topology.kubernetes.io/zone"] = "b";
      world.put(host);
      return world;
    };

    it("adds the machine's address and the zone of its host, then takes the taint off", async () => {
      const world = hosted();
      world.put(bare());
      expect(await world.settle(step)).toBe(2);
      expect(world.deps.summary()).toEqual([
        `workload mergePatch nodes/status ${NAME}`,
        `workload jsonPatch nodes ${NAME}`,
      ]);
      expect(world.peek(nodes)).toMatchObject({
        metadata: { labels: { "topology.kubernetes.io/zone": "b" } },
        spec: { providerID: PROVIDER_ID, taints: [] },
        status: { addresses: [{ type: "InternalIP", address: "10.50.0.10" }] },
      });
    });

    it("adds no address before the kubelet has said its first word of them, or had time to", async () => {
      const world = hosted();
      const young = bare();
      young["metadata"].creationTimestamp = world.now.toISOString();
      world.put(young);
      await world.run(step);
      expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [uninitialized] });
      const hostname = { type: "Hostname", address: NAME };
      world.edit(nodes, (object) => (object["status"] = { addresses: [hostname] }));
      expect(await world.settle(step)).toBe(2);
      expect(world.peek(nodes)["status"]).toEqual({
        addresses: [{ type: "InternalIP", address: "10.50.0.10" }, hostname],
      });
      world.put(young);
      expect(await world.after(10_000, step)).toBe(2);
    });

    it("leaves the taint until the host is known, and says so on the machine after a while", async () => {
      const world = hosted();
      const young = bare();
      young["metadata"].creationTimestamp = world.now.toISOString();
      young["status"] = { addresses: [{ type: "Hostname", address: NAME }] };
      world.put(young);
      world.unlisted.add(HARVESTER);
      await world.run(step);
      expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [uninitialized] });
      expect(world.need(step)).toEqual(new Date(world.now.getTime() + 180_000));
      world.edit(nodes, (object) => (object["metadata"].creationTimestamp = "2020-01-01T00:00:00Z"));
      expect(await world.run(step)).toMatchObject({ kind: "failed", reason: "NodeWithoutZone" });
      expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [uninitialized] });
      const { inputs } = world.evaluate(step);
      world.unlisted.delete(HARVESTER);
      expect(world.evaluate(step).inputs).not.toEqual(inputs);
      await world.settle(step);
      expect(world.peek(nodes)).toMatchObject({
        metadata: { labels: { "topology.kubernetes.io/zone": "b" } },
        spec: { taints: [] },
      });
    });

    it("says on the machine, after a while, that nobody knows an address, and leaves the taint", async () => {
      const world = created();
      world.edit(harvesterMachines, (own) => (own["status"] = {}));
      world.put(bare());
      const { inputs } = world.evaluate(step);
      expect(await world.run(step)).toMatchObject({ kind: "failed", reason: "NodeWithoutAddress" });
      expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [uninitialized] });
      world.edit(nodes, (object) => (object["metadata"].annotations = { heartbeat: "1" }));
      expect(world.evaluate(step).inputs).toEqual(inputs);
    });

    it("is found by its name with a domain, unless two are or it has the address of another machine", async () => {
      const world = created();
      const other = { address: "10.50.0.99", spec: { taints: [uninitialized] } };
      world.put(node(`${NAME}.other.example.com`, other));
      expect(world.need(step)).toBe(false);
      world.put(bare(`${NAME}.example.com`));
      expect(await world.settle(step)).toBe(2);
      expect(world.peek(nodes, `${NAME}.example.com`)["spec"]).toEqual({
        providerID: PROVIDER_ID,
        taints: [],
      });
      const twice = created();
      twice.put(bare(`${NAME}.a`));
      twice.put(bare(`${NAME}.b`));
      expect(await twice.run(step)).toMatchObject({ kind: "failed", reason: "NodeAmbiguous" });
    });
  });

  it("takes its failure back once there is one Node", async () => {
    const world = created();
    world.put(node(NAME));
    const failure = {
      type: "NodeInitialized",
      status: "False",
      reason: "NodeAmbiguous",
      message: "two",
      lastTransitionTime: START.toISOString(),
    };
    world.edit(harvesterMachines, (own) => (own["status"].conditions = [failure]));
    expect(await world.settle(step)).toBe(2);
    expect(world.condition("NodeInitialized")).toMatchObject({ status: "True", reason: "NodeInitialized" });
  });

  it("looks afresh once when the taints have moved since the snapshot", async () => {
    const world = created();
    const address = "10.50.0.10";
    world.put(node(NAME, { address, spec: { taints: [uninitialized, other] } }));
    const moved = { providerID: PROVIDER_ID, taints: [other, uninitialized] };
    world.deps.workloadApi.beforeNextWrite(() => world.put(node(NAME, { address, spec: moved })));
    await world.run(step);
    expect(world.deps.summary().map((line) => line.split(" ")[1])).toEqual(["jsonPatch", "get", "jsonPatch"]);
    expect(world.peek(nodes)["spec"]).toEqual({ providerID: PROVIDER_ID, taints: [other] });
  });

  it("does not touch a Node of the same name that was registered anew meanwhile", async () => {
    const world = created();
    world.put(node(NAME));
    const successor = { ...node(NAME), metadata: { ...node(NAME)["metadata"], uid: "successor" } };
    world.deps.workloadApi.beforeNextWrite(() => world.put(successor));
    expect(await world.run(step)).toEqual({ kind: "done" });
    expect(world.peek(nodes)["spec"]).toEqual({});
    expect(await world.settle(step)).toBe(1);
  });

  it("takes a Node that is gone for done, and throws what is transient, counted", async () => {
    const world = created();
    world.put(node(NAME));
    world.deps.workloadApi.failOn({ verb: "jsonPatch" }, kubeError("notFound"));
    expect(await world.run(step)).toEqual({ kind: "done" });
    world.deps.workloadApi.failOn({ verb: "jsonPatch" }, kubeError("unavailable"));
    await expect(world.run(step)).rejects.toMatchObject({ reason: "unavailable" });
    expect(world.deps.counted).toEqual(["caphv_node_init_errors_total"]);
  });

  it("sees a taint that came back as new work", async () => {
    const world = created();
    const spec = { providerID: PROVIDER_ID, taints: [uninitialized] };
    const tainted = node(NAME, { address: "10.50.0.10", spec });
    world.put(tainted);
    const { inputs } = world.evaluate(step);
    await world.settle(step);
    world.put(tainted);
    expect(world.need(step)).toBe(true);
    expect(world.evaluate(step).inputs).not.toEqual(inputs);
  });

  it("waits for nothing of Harvester, and holds up nothing else of the machine [check 79]", () => {
    const world = created();
    world.put(node(NAME));
    world.unlisted.add(HARVESTER);
    world.connection = { state: "failed" };
    const evaluation = world.evaluate(step);
    expect(evaluation.need).toBe(true);
    expect(evaluation.key).not.toBe(`harvestermachines/own-uid`);
    expect(step.uses).toEqual(["workload"]);
    world.unlisted.add(WORKLOAD);
    expect(world.evaluate(step)).toMatchObject({ need: false, blockedOn: ["nodes"] });
  });

  it("does nothing while paused, and looks at no Node of a machine that is being deleted", () => {
    const world = created();
    world.put(node(NAME));
    world.edit(clusters, (object) => (object["spec"].paused = true), "demo");
    expect(world.need(step)).toBe(false);
    world.edit(clusters, (object) => (object["spec"].paused = false), "demo");
    world.edit(harvesterMachines, (own) => (own["metadata"].deletionTimestamp = START.toISOString()));
    expect(world.evaluate(step).edges.some(({ view }) => view.type === nodes)).toBe(false);
  });
});
