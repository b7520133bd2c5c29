import { X509Certificate } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { leftovers } from "#cli/demo/leftovers.ts";
import { progressLines } from "#cli/demo/progress.ts";
import { resultOf } from "#cli/demo/result.ts";
import { openSession, type Session } from "#cli/demo/session.ts";
import { NAMESPACE, POOL } from "#cli/demo/stage.ts";
import { parts, runPart } from "#cli/demo/story/story.ts";
import { FAST_TIMES } from "#lab/harvester/times.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import {
  clusters,
  eventInjections,
  harvesterMachines,
  ipPools,
  machines,
  nodes,
  remediationRequests,
  secrets,
  virtualMachineInstances,
} from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { processTerminal } from "#platform/terminal.ts";
import { all } from "#test/e2e/day2/objects.ts";

let session: Session;
const printed: string[] = [];

beforeAll(async () => {
  const terminal = {
    ...processTerminal(),
    interactive: false,
    say: (line: string) => void printed.push(line),
  };
  const options = { hasRealCore: false, prefersRealHarvester: false, times: FAST_TIMES, timeoutMs: 120_000 };
  session = await openSession(options, terminal, progressLines(terminal));
});
afterAll(() => session?.[Symbol.asyncDispose]());

const onManagement = (type: ResourceType) => all(session.lab.client.management, type);
const instance = (name: string) =>
  session.lab.client.harvester.get(virtualMachineInstances, { namespace: NAMESPACE, name });
const node = (name: string) => session.lab.client.workload?.get(nodes, { name });

async function allocated(): Promise<unknown> {
  const pool = await session.lab.client.harvester.get(ipPools, { name: POOL });
  return (pool?.["status"] as { allocated?: unknown } | undefined)?.allocated ?? {};
}

const runningAt = (ipAddress: string) => ({ status: { phase: "Running", interfaces: [{ ipAddress }] } });
const ready = {
  conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "True" })]),
};

// The tests run in order: each part builds on the earlier ones.
describe("the demo's story, as the API servers show it", () => {
  test("creates a machine with a VM, an address from the pool and an initialised Node", async () => {
    await runPart(session, parts.machine);
    expect(await instance("worker-1")).toMatchObject(runningAt("10.50.0.10"));
    expect(await allocated()).toEqual({ "10.50.0.10": expect.stringMatching(/^demo\/worker-1\//) });
    const [machine] = await onManagement(harvesterMachines);
    expect(machine).toMatchObject({ status: { initialization: { provisioned: true } } });
    const { providerID } = machine!["spec"] as { providerID: string };
    expect(providerID).toMatch(/^harvester:/);
    expect(await node("worker-1")).toMatchObject({ spec: { providerID } });
  });

  test("gives the leaked address of an exhausted pool to the waiting machine", async () => {
    await runPart(session, parts.pool);
    expect(await allocated()).toEqual({
      "10.50.0.10": expect.stringMatching(/^demo\/worker-1\//),
      "10.50.0.11": expect.stringMatching(/^demo\/worker-2\//),
    });
    expect(await instance("worker-2")).toMatchObject(runningAt("10.50.0.11"));
  });

  test("reboots the node of an alert, and no other", async () => {
    const before = [await instance("worker-1"), await instance("worker-2")];
    await runPart(session, parts.alert);
    expect(await onManagement(remediationRequests)).toMatchObject([
      { spec: { alert: { labels: { node: "worker-1" } } }, status: { phase: "Succeeded" } },
    ]);
    expect(await instance("worker-1")).toMatchObject(runningAt("10.50.0.10"));
    expect((await instance("worker-1"))?.metadata.uid).not.toBe(before[0]?.metadata.uid);
    expect((await instance("worker-2"))?.metadata.uid).toBe(before[1]?.metadata.uid);
    expect(await node("worker-1")).toMatchObject({ status: ready });
  });

  test("removes the etcd member of a deleted control plane machine", async () => {
    const members = async () =>
      (await session.etcd.members[1]!.client.members()).members.map(({ name }) => name).toSorted();
    await expect.poll(members).toHaveLength(3);
    await runPart(session, parts.etcd);
    await expect.poll(members).toEqual(["control-plane-1", "control-plane-2"]);
    expect((await onManagement(machines)).map(({ metadata }) => metadata.name)).toEqual([
      "control-plane-1",
      "control-plane-2",
      "worker-1",
      "worker-2",
    ]);
  });

  test("reissues the kubeconfig with a certificate that the workload cluster accepts", async () => {
    await runPart(session, parts.certificate);
    const secret = (await onManagement(secrets)).find(({ metadata }) => metadata.name === "demo-kubeconfig");
    const { value } = secret!["data"] as { value: string };
    const config = parseKubeconfig(Buffer.from(value, "base64").toString(), "workload");
    const { clock } = session.terminal;
    const { validToDate } = new X509Certificate(config.clientCertPem ?? "");
    expect((validToDate.getTime() - clock.now()) / 86_400_000).toBeGreaterThan(20);
    const client = createKubeClient(config, { clock });
    const seen = await client.get(nodes, { name: "worker-1" }).finally(() => client.close());
    expect(seen?.metadata.name).toBe("worker-1");
  });

  test("handles an injected event, and leaves the healthy machine running", async () => {
    const before = await instance("worker-2");
    await runPart(session, parts.injection);
    expect(await onManagement(eventInjections)).toMatchObject([{ status: { takenAt: expect.any(String) } }]);
    expect((await onManagement(remediationRequests)).at(-1)).toMatchObject({
      spec: { source: "Injection" },
      status: { conditions: expect.arrayContaining([expect.objectContaining({ reason: "NotNeeded" })]) },
    });
    expect((await instance("worker-2"))?.metadata.uid).toBe(before?.metadata.uid);
  });

  test("deletes everything", async () => {
    expect(await leftovers(session.lab, session.terminal.clock)).not.toEqual([]);
    await runPart(session, parts.deletion);
    expect(await leftovers(session.lab, session.terminal.clock)).toEqual([]);
    expect([...(await onManagement(clusters)), ...(await onManagement(machines))]).toEqual([]);
  });
});

describe("the demo's output", () => {
  test("has a heading and an idle hub for each part, and event, function, outcome and time for a step", () => {
    const count = (pattern: RegExp) => printed.filter((line) => pattern.test(line)).length;
    expect(count(/ s {2}\d\. /)).toBe(Object.keys(parts).length);
    expect(count(/Idle: 0 functions running, 0 queued/)).toBe(Object.keys(parts).length);
    expect(count(/ node\.\w+ +node-init +done +\d+ ms {2}worker-1$/)).toBeGreaterThan(0);
  });

  test("keeps the keys of --json", async () => {
    const number = expect.any(Number);
    expect(await resultOf(session, [])).toEqual({
      machinesCreated: 2,
      machinesDeleted: 2,
      leftovers: 0,
      harvesterRequestsPerCreate: number,
      managementWritesPerCreate: number,
      kubernetesEventsPerCreate: number,
      workloadRequestsPerCreate: number,
      harvesterRequestsPerDelete: number,
      managementWritesPerDelete: number,
      workloadRequestsPerDelete: number,
      poolWrites: number,
      runningToProvisionedMs: { p50: number, p99: number },
    });
  });
});
