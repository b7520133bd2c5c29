import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { etcdRelieve } from "#functions/cluster-api/etcd-relieve/function.ts";
import type { Deps } from "#functions/contract/deps.ts";
import type { Outcome } from "#functions/contract/outcome.ts";
import { clusters } from "#platform/kube/resources.ts";
import { systemClock } from "#platform/process/clock.ts";
import { freeze } from "#test/support/frozen.ts";
import { cluster as capiCluster, place } from "#test/support/cluster-objects.ts";
import { startEtcdCluster, type TestEtcdCluster } from "#test/support/etcd-cluster.ts";
import { etcdProgramsHere } from "#test/support/etcd-programs.ts";
import { fakeDeps, type FakeDeps } from "#test/support/step-deps.ts";
import { stepWorld } from "#test/support/step-world.ts";
import {
  controlPlaneMachine,
  etcdSecret,
} from "#test/unit/functions/cluster-api/etcd-remove/control-plane.ts";

let etcd: TestEtcdCluster;

/** Writes 200 kB under one and the same key, so that all but the last is history. */
const write = (): Promise<void> => etcd.put("k", Buffer.alloc(200_000, 7));

async function fill(): Promise<void> {
  for (let writes = 0; writes < 60; writes += 1) {
    const full = await write().then(
      () => false,
      (error: unknown) => String(error).includes("database space exceeded"),
    );
    if (full) return;
  }
  throw new Error("etcd does not fill up");
}

function stage(over: Partial<Parameters<typeof fakeDeps>[0]> = {}): FakeDeps {
  return fakeDeps({
    now: new Date(systemClock().now()),
    management: [
      capiCluster({ metadata: { annotations: { "capfn.dev/etcd-relieve": "NOSPACE" } } }),
      etcdSecret(etcd.authority),
      ...etcd.members.map(({ name, address }) => controlPlaneMachine(name, { address })),
    ],
    ...over,
  });
}

/** Seven minutes pass while a member is defragmented, as with a large database on a slow disk. */
function takesMinutes(deps: FakeDeps): void {
  const quick = { ...deps };
  let now = deps.now().getTime();
  const slow: Pick<Deps, "now" | "etcdMember"> = {
    now: () => new Date(now),
    etcdMember: (endpoint) => {
      const client = quick.etcdMember(endpoint);
      const defragment = async () => {
        await client.defragment();
        now += 7 * 60_000;
      };
      return { ...client, defragment };
    },
  };
  Object.assign(deps, slow);
}

async function run(deps: FakeDeps): Promise<Outcome | undefined> {
  return (await stepWorld(deps, place.namespace).run(etcdRelieve, [place.cluster]))[place.cluster];
}

const asked = (deps: FakeDeps) =>
  deps.management.peek(clusters, { namespace: place.namespace, name: place.cluster })?.metadata.annotations?.[
    "capfn.dev/etcd-relieve"
  ];

describe.each(await etcdProgramsHere())("$title", (program) => {
  beforeAll(async () => {
    const flags = [`--quota-backend-bytes=${4 << 20}`];
    etcd = await startEtcdCluster(["cp-1", "cp-2", "cp-3"], { flags, program });
  });
  afterAll(() => etcd[Symbol.asyncDispose]());

  test("that is full takes writes again, after every member gave its space back one by one", async () => {
    await fill();
    const alarms = async () => (await etcd.member("cp-2").client.alarms()).map(({ type }) => type);
    await expect.poll(alarms).toContain("NOSPACE");
    const ill = etcd.member("cp-3");
    await freeze(ill);
    const held = stage();
    // If it was the leader, the others first choose another.
    const outcomeOf = () => run(held).catch(() => undefined);
    await expect.poll(outcomeOf, { interval: 500 }).toMatchObject({ kind: "requeueAfter" });
    expect(new Set(held.announced.map(({ event }) => event.reason))).toEqual(new Set(["EtcdReliefHeld"]));
    expect(asked(held)).toBe("NOSPACE");
    ill.process.signal("CONT");

    const lost = stage({ mayWrite: false });
    await expect.poll(() => run(lost).catch(String)).toContain("no longer leading");

    const first = stage();
    takesMinutes(first);
    await expect
      .poll(() => run(first), { interval: 1_000 })
      .toEqual({ kind: "requeueAfter", afterMs: 1, reason: "the other members of etcd follow" });
    expect(asked(first)).toBe("NOSPACE");
    const sizes = await Promise.all(
      etcd.members.map(async ({ client }) => (await client.status()).dbSizeBytes),
    );
    expect(sizes.filter((size) => size < 1_000_000n)).toHaveLength(1);

    const deps = stage();
    await expect.poll(() => run(deps), { interval: 1_000 }).toEqual({ kind: "done" });
    expect(asked(deps)).toBeUndefined();
    for (const { client } of etcd.members) {
      expect((await client.status()).dbSizeBytes).toBeLessThan(1_000_000n);
      expect(await client.alarms()).toEqual([]);
    }
    await write();
    expect(deps.announced.at(-1)?.event.reason).toBe("EtcdRelieved");
  });
});
