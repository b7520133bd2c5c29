import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import { readAuditLog } from "#lab/control-plane/audit-log.ts";
import { leases } from "#platform/kube/resources.ts";
import { fromPools } from "#test/chaos/manifests.ts";
import { openPlay, type Play } from "#test/chaos/trial.ts";
import { expectSound, faultStage, leftOnHarvester } from "#test/support/fault-stage.ts";
import { endCapfn, startCapfn, type RunningCommand } from "#test/support/command-line.ts";
import { kubeconfigOf, sharedManagement, type TestUser } from "#test/support/control-planes.ts";

const TAKEOVERS = 6;
const stage = faultStage();
let folder = "";

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "capfn-standby-"));
  for (const user of ["capfn", "simulator"] as const)
    await writeFile(join(folder, user), kubeconfigOf(sharedManagement(), user), { mode: 0o600 });
});

afterAll(async () => {
  endCapfn();
  await rm(folder, { recursive: true, force: true });
});

interface Replica extends RunningCommand {
  readonly health: string;
  readonly metrics: string;
}

async function replica({ names }: Play, user: TestUser = "capfn"): Promise<Replica> {
  const run = startCapfn(
    "run",
    "--leader-elect",
    "--kubeconfig",
    join(folder, user),
    "-n",
    names.namespace,
    "--ledger-namespace",
    names.namespace,
    "--metrics-bind-address",
    "127.0.0.1:0",
    "--health-probe-bind-address",
    "127.0.0.1:0",
  );
  const [, metrics = "", health = ""] = await run.line(/"addresses":\["([^"]+)","([^"]+)"\]/);
  return { ...run, metrics, health };
}

async function ready({ health }: Replica, body: string, limitMs = 60_000): Promise<number> {
  const began = performance.now();
  await vi.waitFor(async () => expect(await (await fetch(`${health}/readyz`)).text()).toBe(body), {
    timeout: limitMs,
    interval: 20,
  });
  return performance.now() - began;
}

/** Runs that ended, by what the process counts. */
async function runs({ metrics }: Replica): Promise<number> {
  const text = await (await fetch(`${metrics}/metrics`)).text();
  return [...text.matchAll(/^capfn_outcomes_total\{.*\} (\d+)$/gm)].reduce(
    (sum, [, n]) => sum + Number(n),
    0,
  );
}

/** Which of two leads. One that has lost the lead by itself, as on a machine that stalls, ends as it should and is started again. */
async function roles(play: Play, alive: Replica[]): Promise<{ leader: Replica; standby: Replica }> {
  const says = async ({ health }: Replica): Promise<string> => {
    const answer = await fetch(`${health}/readyz`).catch(() => undefined);
    return (await answer?.text()) ?? "gone";
  };
  for (let tries = 0; tries < 600; tries += 1) {
    for (const [n, { process: child }] of alive.entries())
      if (child.exitCode !== null || child.signalCode !== null) alive[n] = await replica(play);
    const [one, other] = alive;
    const said = await Promise.all(alive.map(says));
    if (said.includes("ok") && said.includes("ok, standby")) {
      const [leader, standby] = said[0] === "ok" ? [one, other] : [other, one];
      return { leader: leader!, standby: standby! };
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error("never one leader and one standby");
}

async function kill(leader: Replica): Promise<void> {
  leader.process.kill("SIGKILL");
  await leader.ended;
}

describe("two replicas with --leader-elect", () => {
  it(
    "one takes over whenever the other is killed, and nothing is made twice [check 116] [check 117]",
    { timeout: 420_000 },
    async () => {
      await using play = openPlay(stage.theatre(), { functions: allFunctions, seed: 1 });
      const { actor, names } = play;
      await actor.prepare([["pool", 10, 40]], { cluster: fromPools(names, "pool") });
      const alive = [await replica(play), await replica(play)];
      const machines: string[] = [];
      const took: number[] = [];
      for (let n = 0; n < TAKEOVERS; n += 1) {
        const { leader, standby } = await roles(play, alive);
        machines.push(`m${n}`);
        await actor.createMachine(`m${n}`);
        // In the middle of its steps, each time a little further on.
        await new Promise((resolve) => setTimeout(resolve, n * 40));
        const began = performance.now();
        leader.process.kill("SIGKILL");
        await ready(standby, "ok");
        took.push(Math.round(performance.now() - began));
        await leader.ended;
      }
      process.stderr.write(`takeover after kill -9, ms: ${took.join(" ")}\n`);
      await actor.provisioned(...machines);
      await play.rest();
      expectSound(play);
      const made = [...play.ending().counts].filter(([what]) =>
        /^(virtualmachines|secrets|entry)/.test(what),
      );
      expect(made.filter(([, count]) => !count.startsWith("1 "))).toEqual([]);

      // Nothing changes from here on: who takes over finds all done, whether the Lease was given back or ran out.
      const { leader, standby } = await roles(play, alive);
      const holders: unknown[] = [];
      const ending = new AbortController();
      const watch = actor.theatre.clients.M.watch(leases, {
        namespace: names.namespace,
        signal: ending.signal,
      });
      const watching = (async () => {
        for await (const event of watch)
          if ("object" in event)
            holders.push((event.object["spec"] as { holderIdentity?: string }).holderIdentity);
      })().catch(() => undefined);
      await expect.poll(() => holders).not.toEqual([]);
      const began = performance.now();
      leader.process.kill("SIGTERM");
      await ready(standby, "ok");
      // The leader released its Lease instead of letting it expire.
      await expect.poll(() => holders).toContain("");
      ending.abort();
      await watching;
      process.stderr.write(`takeover after SIGTERM, ms: ${Math.round(performance.now() - began)}\n`);
      await leader.ended;
      const third = await replica(play);
      await ready(third, "ok, standby");
      await play.rest();
      expect(await runs(standby)).toBe(0);
      await kill(standby);
      await ready(third, "ok");
      await play.rest();
      expect(await runs(third)).toBe(0);
      for (const name of machines) await actor.deleteMachine(name);
      await actor.gone(...machines);
      await play.rest();
      expect(leftOnHarvester(play)).toEqual([]);
      await kill(third);
    },
  );

  it(
    "a leader that was frozen past its Lease writes nothing when it wakes, and ends [check 116]",
    { timeout: 180_000 },
    async () => {
      await using play = openPlay(stage.theatre(), { functions: allFunctions, seed: 2 });
      const { actor, names } = play;
      await actor.prepare([["pool", 10, 20]], { cluster: fromPools(names, "pool") });
      const first = await replica(play, "capfn");
      await ready(first, "ok");
      const second = await replica(play, "simulator");
      await ready(second, "ok, standby");
      await actor.createMachine("m1");
      first.process.kill("SIGSTOP");
      await ready(second, "ok");
      await actor.createMachine("m2");
      await actor.provisioned("m1", "m2");
      const woken = Date.now();
      first.process.kill("SIGCONT");
      expect(await first.ended).toMatchObject({ code: 0 });
      await play.rest();
      const writes: string[] = [];
      for await (const request of readAuditLog(sharedManagement().auditLogPath)) {
        const { user, verb, namespace, resource, receivedAt, code } = request;
        if (user !== "capfn" || namespace !== names.namespace || receivedAt < woken) continue;
        // It tries to renew its Lease, which the API server refuses: another has it.
        const isRefused = code === 409 && resource === "leases";
        if (!["get", "list", "watch"].includes(verb) && !isRefused) writes.push(`${verb} ${resource}`);
      }
      expect(writes).toEqual([]);
      expectSound(play);
      await actor.deleteMachine("m1");
      await actor.deleteMachine("m2");
      await actor.gone("m1", "m2");
      const lease = await actor.theatre.clients.M.get(leases, {
        namespace: names.namespace,
        name: `capfn-hub-ns-${names.namespace}`,
      });
      expect(lease).toBeDefined();
      await kill(second);
    },
  );
});
