import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HARVESTER_FINALIZER } from "#lab/harvester/instance-lifecycle.ts";
import { haltedForQuotaAt, quotaReason } from "#platform/harvester/quota-halt.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import {
  ipPools,
  keyPairs,
  loadBalancers,
  persistentVolumeClaims,
  services,
  virtualMachines,
} from "#platform/kube/resources.ts";
import {
  balancer,
  balancerState,
  cpuQuota,
  emptyNamespace,
  image,
  keyPair,
  machine,
  network,
  pool,
  poolState,
  said,
  smallNamespace,
} from "#test/support/harvester-requests.ts";
import { openSides, type Side, type Sides } from "#test/support/harvester-sides.ts";
import { newVm, until } from "#test/support/simulated-harvester.ts";

const namespace = "default";
const NOT_HERE = "Harvester's own programs cannot run here";
let sides: Sides;
beforeAll(async () => {
  sides = await openSides();
  const surroundings = [
    emptyNamespace("guests"),
    network("guests", "own"),
    ...smallNamespace("small", "5Gi"),
    emptyNamespace("slow"),
    cpuQuota("slow", "1"),
  ];
  for (const { type, object } of surroundings) await sides.client.create(type, object);
});
afterAll(() => sides[Symbol.asyncDispose]());

/** The refusal of a webhook of Harvester's load balancer. */
const balancerRefusal = (by: "validator" | "mutator", message: string): RegExp =>
  new RegExp(
    `^500 admission webhook "${by}\\.harvester-system\\.harvester-load-balancer-webhook" denied the request: Internal error occurred: .*${message}`,
  );
const LB = (message: string): RegExp => balancerRefusal("validator", message);

/** The refusal of Harvester's own webhook. */
const HV = (code: number, message: string, by: "validator" | "mutator" = "validator"): RegExp =>
  new RegExp(`^${code} admission webhook "${by}\\.harvesterhci\\.io" denied the request: .*${message}`);
/** The refusal of KubeVirt's webhook. */
const KV = (message: string): RegExp =>
  new RegExp(
    `^422 admission webhook "virtualmachine-validator\\.kubevirt\\.io" denied the request: .*${message}`,
  );
const notFound = (name: string): string =>
  `network-attachment-definitions.k8s.cni.cncf.io "${name}" not found`;
const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGlwsDLuGd0HG8j3h/JzIPkFc9HzKTzIXhYJmIyZBvqG me";
const FINGERPRINT = "5e:29:d0:d4:48:07:29:bd:df:bc:eb:6b:a9:8b:80:82";
const mac = { macAddress: "52:54:00:00:00:01" };

/** What is asked, and the answer: an HTTP code, and what the API server says with it. Asked one after the other. */
const requests = [
  { ask: "a pool", create: pool("first", "10.70.0.10", "10.70.0.19"), answer: /^created/ },
  {
    ask: "a pool of a network that does not exist",
    create: pool("nowhere", "10.71.0.10", "10.71.0.19", { network: "default/missing" }),
    answer: balancerRefusal("mutator", notFound("missing")),
  },
  {
    ask: "a pool of a network without its namespace",
    create: pool("bare", "10.71.0.10", "10.71.0.19", { network: "vlan1" }),
    answer: balancerRefusal("mutator", "invalid network vlan1"),
  },
  {
    ask: "a pool without ranges",
    create: pool("empty", "", "", { ranges: [] }),
    answer: LB("range can't be empty"),
  },
  {
    ask: "a pool whose range is outside its subnet",
    create: pool("outside", "10.72.0.10", "10.72.0.19", { subnet: "10.71.0.0/24" }),
    answer: LB("10.72.0.10.* subnet 10.71.0.0/24"),
  },
  {
    ask: "a load balancer without listeners",
    create: balancer("none", { listeners: [] }),
    answer: LB("create loadbalancer default/none failed: .*at least one listener"),
  },
  { ask: "a machine in default/vlan1", create: machine("default", "whole", mac), answer: /^created/ },
  {
    ask: "a machine in a network that does not exist",
    create: machine("default", "nowhere", { network: "default/gone" }),
    answer: HV(500, notFound("gone"), "mutator"),
  },
  {
    ask: "a machine in namespace guests, in vlan1, which is in namespace default",
    create: machine("guests", "bare", { network: "vlan1" }),
    answer: HV(500, notFound("vlan1"), "mutator"),
  },
  {
    ask: "a machine there, in own, which is there",
    create: machine("guests", "own", { network: "own" }),
    answer: HV(500, notFound("own")),
  },
  {
    ask: "a machine there, in guests/own",
    create: machine("guests", "full", { network: "guests/own" }),
    answer: /^created/,
  },
  {
    ask: "a machine with more disk than the quota",
    create: machine("small", "large"),
    answer: HV(500, "storage insufficient resources due to resource quota"),
  },
  {
    ask: "a machine with an unreadable list of disks",
    create: machine("default", "claims", {
      annotations: { "harvesterhci.io/volumeClaimTemplates": "no JSON" },
    }),
    answer: HV(422, "the volumeClaimTemplates"),
  },
  {
    ask: "a machine with a disk that no volume is for",
    create: machine("default", "disk", { devices: { disks: [{ name: "lost", disk: { bus: "virtio" } }] } }),
    answer: KV("disks\\[0\\]\\.Name 'lost' not found"),
  },
  {
    ask: "a machine with an interface that no network is for",
    create: machine("default", "nic", { devices: { interfaces: [{ name: "lost", bridge: {} }] } }),
    answer: KV("interfaces\\[0\\]\\.name 'lost' not found"),
  },
  {
    ask: "a machine with a disk on a bus that does not exist",
    create: machine("default", "bus", { devices: { disks: [{ name: "disk-0", disk: { bus: "floppy" } }] } }),
    answer: KV("disks\\[0\\] is set with an unrecognized bus floppy"),
  },
  {
    ask: "a key pair that is no key",
    create: keyPair("none", "no key"),
    answer: HV(422, "key is not in valid OpenSSH public key format"),
  },
  {
    ask: "an image without a URL",
    create: image("none", { sourceType: "download" }),
    answer: HV(422, "[Uu][Rr][Ll]"),
  },
  // Last, because the webhooks know what was created by their watches.
  {
    ask: "a pool that overlaps the first",
    create: pool("overlap", "10.70.0.15", "10.70.0.25"),
    answer: LB("can't create IP pool overlap because .*overlap"),
  },
  {
    ask: "a machine with the MAC address of the first",
    create: machine("default", "double", mac),
    answer: HV(500, "duplicate mac address present for vm double for cluster network mgmt"),
  },
];

describe.each(["simulated", "real"] as const)("Harvester, %s", (which) => {
  let side: Side | undefined;
  beforeAll(async () => {
    side = await sides[which]();
    const real = side?.realParts.join(", ") ?? "none here";
    process.stderr.write(`Harvester, ${which}; real parts: ${real === "" ? "none" : real}\n`);
  });
  afterAll(async () => {
    if (side === undefined) return;
    await clearAway();
    await side[Symbol.asyncDispose]();
  });

  test("answers requests", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    for (const { ask, create, answer } of requests)
      expect(await said(sides.client.create(create.type, create.object)), ask).toMatch(answer);
  });

  test("makes a machine's disk, and removes it with the machine; reads a key", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    const disk = { namespace, name: "stored-disk-0-abc1d" };
    const annotations = { "harvesterhci.io/removedPersistentVolumeClaims": disk.name };
    const { metadata } = await client.create(
      virtualMachines,
      machine(namespace, "stored", { annotations }).object,
    );
    const made = await until(client, persistentVolumeClaims, disk, (found) => found !== undefined);
    expect(made).toMatchObject({
      metadata: { labels: { "capfn.dev/owner-uid": "owner-1" }, annotations: { note: "kept" } },
      spec: { resources: { requests: { storage: "10Gi" } }, volumeMode: "Block" },
    });
    // Of a VM that goes before Harvester has put its finalizer there, the disk stays.
    const isKnown = (found: KubeObject | undefined): boolean =>
      found?.metadata.finalizers?.includes(HARVESTER_FINALIZER) === true;
    await until(client, virtualMachines, metadata, isKnown);
    await client.delete(virtualMachines, metadata, { uid: metadata.uid });
    await until(client, persistentVolumeClaims, disk, (found) => found === undefined);

    const { object } = keyPair("read", KEY);
    await client.create(keyPairs, object);
    await expect
      .poll(() => client.get(keyPairs, object.metadata))
      .toMatchObject({
        status: { fingerPrint: FINGERPRINT, conditions: [{ type: "validated", status: "True" }] },
      });
  });

  test("halts a machine for whose CPUs a quota has no room, and says so on it", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    const { metadata } = await client.create(virtualMachines, newVm("slow", "halted"));
    await until(client, virtualMachines, metadata, (found) => quotaReason(found ?? {}) !== undefined);
    const halted = await client.get(virtualMachines, metadata, { managedFields: true });
    expect(quotaReason(halted!)).toMatch(
      /pods "virt-launcher-halted-\w{5}" is forbidden: exceeded quota: team$/,
    );
    expect(haltedForQuotaAt(halted!)).toBeInstanceOf(Date);
  });

  test("counts a pool, and keeps it as long as an address is in use", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    const { object } = pool("counted", "10.73.0.10", "10.73.0.19");
    const { metadata } = await client.create(ipPools, object);
    const name = { name: "counted" };
    await until(client, ipPools, name, (found) => poolState(found).available === 10);
    const allocated = { "10.73.0.19": "default/somebody" };
    await client.mergePatch(ipPools, name, { status: { allocated } });
    const smaller = client.mergePatch(ipPools, name, {
      spec: { ranges: [{ subnet: "10.73.0.0/24", rangeStart: "10.73.0.10", rangeEnd: "10.73.0.15" }] },
    });
    expect(await said(smaller)).toMatch(LB("allocated IP 10.73.0.19 is excluded"));
    expect(await said(client.delete(ipPools, name, { uid: metadata.uid }))).toMatch(
      LB("can't delete pool before releasing all the allocated IP"),
    );
    await client.mergePatch(ipPools, name, { status: { allocated: null } });
    expect(await said(client.delete(ipPools, name, { uid: metadata.uid }))).toBe("deleted");
  });

  test("gives a load balancer an address of its pool, and takes it back", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    await client.create(ipPools, pool("lent", "10.74.0.10", "10.74.0.11").object);
    await until(client, ipPools, { name: "lent" }, (found) => poolState(found).available === 2);
    const name = { namespace, name: "borrower" };
    const { metadata } = await client.create(loadBalancers, balancer(name.name, { ipPool: "lent" }).object);
    await until(client, loadBalancers, name, (found) => balancerState(found).address === "10.74.0.10");
    // Whether it is still in `allocated` depends on luck: Harvester may free what it has just given.
    const lent = await client.get(ipPools, { name: "lent" });
    expect(poolState(lent)).toMatchObject({ lastAllocated: "10.74.0.10" });
    expect(await client.get(services, name)).toMatchObject({
      spec: { type: "LoadBalancer", loadBalancerIP: "10.74.0.10" },
      metadata: { ownerReferences: [{ kind: "LoadBalancer", uid: metadata.uid }] },
    });
    expect(await said(client.mergePatch(loadBalancers, name, { spec: { ipam: "dhcp" } }))).toMatch(
      LB("update loadbalancer default/borrower failed: can't change the IPAM from pool to dhcp"),
    );
    await client.delete(loadBalancers, name, { uid: metadata.uid });
    await until(client, services, name, (found) => found === undefined);
    const returned = await until(
      client,
      ipPools,
      { name: "lent" },
      (found) => poolState(found).available === 2,
    );
    expect(poolState(returned).allocated ?? {}).toEqual({});
  });

  test.for([
    // Harvester may give it up more than once, and may end without it although the load balancer names it.
    { ask: "reserved beforehand is given up", given: false, held: /^held, lost/ },
    { ask: "reserved, and named in the status, is never lost", given: true, held: /^held$/ },
  ])("an address $ask", async ({ given, held }, { skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    const [third, name] = given ? [76, "given"] : [75, "reserved"];
    const ip = `10.${third}.0.10`;
    await client.create(ipPools, pool(name, ip, `10.${third}.0.12`).object);
    await until(client, ipPools, { name }, (found) => poolState(found).available === 3);
    const reservation = { allocated: { [ip]: `default/${name}` }, available: 2, lastAllocated: ip };
    await client.mergePatch(ipPools, { name }, { status: reservation });

    const ending = new AbortController();
    const seen: ("held" | "lost")[] = [];
    const watching = (async () => {
      for await (const event of client.watch(ipPools, { signal: ending.signal })) {
        if (!("object" in event) || event.object.metadata.name !== name) continue;
        const state = ip in (poolState(event.object).allocated ?? {}) ? "held" : "lost";
        if (seen.at(-1) !== state) seen.push(state);
      }
    })().catch(() => undefined);
    await expect.poll(() => seen).toEqual(["held"]);
    const allocatedAddress = { ipPool: name, ip, mask: "255.255.255.0", gateway: `10.${third}.0.1` };
    const { object } = balancer(name, { ipPool: name });
    await client.create(loadBalancers, given ? { ...object, status: { allocatedAddress } } : object);
    await until(client, loadBalancers, { namespace, name }, (found) => balancerState(found).address === ip);
    await expect.poll(() => seen.join(", ")).toMatch(held);
    ending.abort();
    await watching;
  });

  test("a load balancer is ready when a machine behind it accepts connections", async ({ skip }) => {
    skip(side === undefined, NOT_HERE);
    const { client } = sides;
    const name = { namespace, name: "probed" };
    const healthCheck = {
      port: 6443,
      periodSeconds: 1,
      timeoutSeconds: 1,
      successThreshold: 1,
      failureThreshold: 1,
    };
    const backendServerSelector = { "harvesterhci.io/vmName": ["behind"] };
    const made = balancer(name.name, { ipam: "dhcp", healthCheck, backendServerSelector });
    await client.create(loadBalancers, made.object);
    const message = (found: unknown) => balancerState(found).ready?.message ?? "";
    // What is said between two probes may be gone before the next read: a watch tells of all.
    const ending = new AbortController();
    const told: string[] = [];
    const watching = (async () => {
      for await (const event of client.watch(loadBalancers, { signal: ending.signal }))
        if ("object" in event && event.object.metadata.name === name.name) told.push(message(event.object));
    })().catch(() => undefined);
    await expect.poll(() => told.join("\n")).toMatch(/no running backend servers/);
    await client.create(virtualMachines, newVm(namespace, "behind"));
    await expect.poll(() => told.join("\n")).toMatch(/not probed as healthy/);
    ending.abort();
    await watching;
    await until(client, loadBalancers, name, (found) => balancerState(found).ready?.status === "True");
  });
});

/** So that the next one begins with nothing. */
async function clearAway(): Promise<void> {
  const { client } = sides;
  for (const type of [virtualMachines, loadBalancers, ipPools, keyPairs]) {
    for await (const { metadata } of client.list(type)) {
      await client.delete(type, metadata, { uid: metadata.uid });
      await until(client, type, metadata, (found) => found === undefined);
    }
  }
}
