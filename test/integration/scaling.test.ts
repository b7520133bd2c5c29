import { expect, test } from "vitest";
import { costOf, type Span } from "#cli/demo/cost.ts";
import { startDemoLab } from "#cli/demo/demo-lab.ts";
import { leftovers } from "#cli/demo/leftovers.ts";
import { applyExample, CLUSTER, DEPLOYMENT, NAMESPACE, prepare } from "#cli/demo/stage.ts";
import { left, startWitness, up } from "#cli/demo/witness.ts";
import { startCapfn } from "#lab/cluster-api/management.ts";
import { FAST_TIMES } from "#lab/harvester/times.ts";
import { untilQuiet } from "#operator/quiet.ts";
import { clusters, machineDeployments } from "#platform/kube/resources.ts";
import { testHost } from "#test/support/control-planes.ts";

const MACHINES = 5;
const timeoutMs = 120_000;

/** A VM that stops at once would be gone before the step that waits for it ends. */
const times = { ...FAST_TIMES, runningAfterMs: 1_500, stopAfterMs: 1_000, nodeAfterMs: 1_500 };

test("a MachineDeployment scaled 3, 5, 1 and deleted leaves nothing, within the request budget [check 99]", async () => {
  const host = testHost();
  const { clock } = host;
  await using stack = new AsyncDisposableStack();
  const lab = stack.use(await startDemoLab(host, { times, core: true, workload: true }, false));
  const { management } = lab.client;
  await prepare(lab, clock);
  const hub = stack.adopt(await startCapfn(host, lab.management), (started) => started.stop());
  const witness = startWitness(lab.client, clock, () => undefined);
  stack.defer(() => witness.stop());
  const span = async (act: () => Promise<unknown>, wanted: ReturnType<typeof up>): Promise<Span> => {
    await untilQuiet(hub.operator, clock, { quietMs: 500, timeoutMs });
    const since = clock.now();
    await act();
    await witness.until("the workers are scaled", wanted, timeoutMs);
    await untilQuiet(hub.operator, clock, { quietMs: 500, timeoutMs });
    return { since, until: clock.now() };
  };
  const scale = (replicas: number) => () =>
    management.mergePatch(
      machineDeployments,
      { namespace: NAMESPACE, name: DEPLOYMENT },
      { spec: { replicas } },
    );
  const cluster = () => management.get(clusters, { namespace: NAMESPACE, name: CLUSTER });

  await applyExample(management, clock, "cluster.yaml");
  await expect
    .poll(cluster)
    .toMatchObject({ status: { initialization: { infrastructureProvisioned: true } } });
  const { metadata } = (await cluster())!;
  const created = [
    await span(() => applyExample(management, clock, "workers.yaml"), up(3)),
    await span(scale(MACHINES), up(MACHINES)),
  ];
  const deleted = [
    await span(scale(1), left(1)),
    await span(() => management.delete(clusters, metadata, { uid: metadata.uid }), left(0)),
  ];
  await expect.poll(cluster).toBeUndefined();

  expect(await leftovers(lab, clock)).toEqual([]);
  expect(witness.machines.size).toBe(MACHINES);
  const [creating, deleting] = [await costOf(lab, created), await costOf(lab, deleted)];
  expect(creating.harvesterRequests / MACHINES).toBeLessThanOrEqual(5);
  expect(creating.managementWrites / MACHINES).toBeLessThanOrEqual(5);
  // A Node takes two writes, and one more request if it has changed meanwhile.
  expect(creating.workloadRequests / MACHINES).toBeLessThanOrEqual(3);
  // Each disk of an image costs one read, because CDI may have left it without labels.
  expect(deleting.harvesterRequests / MACHINES).toBeLessThanOrEqual(7);
  expect(deleting.managementWrites / MACHINES).toBeLessThanOrEqual(2);
});
