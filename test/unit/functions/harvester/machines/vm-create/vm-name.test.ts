import { describe, expect, it } from "vitest";
import { createVm } from "#functions/harvester/machines/vm-create/handler.ts";
import { machineTypeOf } from "#functions/harvester/ownership.ts";
import { vmName } from "#functions/harvester/vm-name.ts";
import { apiVersionOf } from "#platform/kube/resource.ts";
import { harvesterMachines, secrets, virtualMachines } from "#platform/kube/resources.ts";
import { fakeDeps } from "#test/support/step-deps.ts";
import { bootstrapSecret, createView, machineObject, type Loose, type World } from "./create-view.ts";

const HOSTNAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const nameOf = (world: World) => vmName(createView(world).object);
const management = [machineObject, bootstrapSecret("#cloud-config\n")];

describe("the name of a machine's VM", () => {
  it("is the machine's, if that can be a hostname", () => {
    const names = ["m-0", "0m", "n".repeat(63)];
    expect(names.map((name) => nameOf({ name }))).toEqual(names);
  });

  it("is a hostname of its own for every other name that Cluster API allows", () => {
    const names = [
      "workers-v1.34-x7kbq",
      "workers-v1-34.x7kbq",
      `${"n".repeat(53)}.${"n".repeat(9)}`,
      "n".repeat(64),
      `${"n".repeat(64)}a`,
      `${"n.".repeat(126)}n`,
    ];
    const made = names.map((name) => nameOf({ name }));
    for (const name of made) expect(name).toMatch(HOSTNAME);
    expect(new Set(made).size).toBe(names.length);
    expect(made[0]).toMatch(/^workers-v1-34-x7kbq-[0-9a-f]{8}$/);
  });

  it("is what VM and guest are called", async () => {
    const name = "workers-v1.34-x7kbq";
    const made = fakeDeps({
      management: [
        { ...machineObject, metadata: { ...machineObject.metadata, name } },
        { ...bootstrapSecret("#cloud-config\n"), metadata: { namespace: "demo", name: `${name}-bootstrap` } },
      ],
    });
    expect(await createVm(createView({ name }), made)).toEqual({ kind: "done" });
    const vm: Loose = made.harvesterApi.peek(virtualMachines, {
      namespace: "target",
      name: nameOf({ name }),
    });
    expect(vm.spec.template.spec.hostname).toBe(nameOf({ name }));
  });
});

describe.each([
  ["namespace", { "capfn.dev/owner-namespace": "team-b" }],
  ["management cluster", { "capfn.dev/owner-namespace": "demo", "capfn.dev/cluster-uid": "theirs" }],
])("beside a machine of the same name in another %s", (_where, whose) => {
  const labels = { "capfn.dev/owner-uid": "other", ...whose };

  it.each([
    ["VM", virtualMachines, "m-0"],
    ["Secret", secrets, "m-0-cloud-init"],
  ])("whose %s is there, the VM gets a name that no other can have", async (_kind, type, name) => {
    const theirs = {
      apiVersion: apiVersionOf(type),
      kind: type.kind,
      metadata: { namespace: "target", name, labels },
    };
    const made = fakeDeps({ management, harvester: [theirs] });
    expect(await createVm(createView(), made)).toMatchObject({ kind: "requeueAfter", afterMs: 0 });
    expect(made.announced).toMatchObject([{ event: { type: "Warning", reason: "VMNameTaken" } }]);
    const own: Loose = made.management.peek(harvesterMachines, { namespace: "demo", name: "m-0" });
    expect(await createVm(createView({ metadata: own.metadata }), made)).toEqual({ kind: "done" });
    expect(made.summary().at(-1)).toMatch(/^harvester create virtualmachines target\/m-0-[0-9a-f]{8}$/);
    expect(made.harvesterApi.peek(type, theirs.metadata)).toMatchObject(theirs);
  });
});

it("a control plane VM carries what its load balancer selects by, however long the Cluster's name", async () => {
  const cluster = `${"n".repeat(59)}.1.2`;
  const made = fakeDeps({ management });
  const world = { machineLabels: { "cluster.x-k8s.io/control-plane": "" } };
  const view = createView({ ...world, cluster: { metadata: { name: cluster, namespace: "demo" } } });
  expect(await createVm(view, made)).toEqual({ kind: "done" });
  const vm: Loose = made.harvesterApi.peek(virtualMachines, { namespace: "target", name: "m-0" });
  const value = vm.spec.template.metadata.labels["harvestercluster/machinetype"];
  expect(value).toBe(machineTypeOf(cluster));
  expect(value).toMatch(/^controlplane-n{39}\.[0-9a-f]{10}$/);
  expect(machineTypeOf("demo")).toBe("controlplane-demo");
});
