import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { NAMESPACE, prepare } from "#cli/demo/stage.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { FAST_TIMES } from "#lab/harvester/times.ts";
import { labUsers, startLab } from "#lab/lab.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { snapshotAnnotations } from "#platform/cluster-api/cluster.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { clusters, harvesterMachines, machines, secrets } from "#platform/kube/resources.ts";
import { startOperatorProcess, type OperatorProcess } from "#test/bench/operator-process.ts";
import { testHost } from "#test/support/control-planes.ts";
import { all } from "#test/support/remediation-stage.ts";
import { hasCommit, RELEASED_COMMITS, releasedAt } from "#test/support/released-program.ts";

const host = testHost();
const { clock } = host;
const WORKERS = 3;
/** What every hub is given. */
const flags = ["--etcd-snapshots", "/nowhere"];

it.for(RELEASED_COMMITS)(
  "a hub that takes over from one of %s runs no step for reconciled objects, and parked work stays parked",
  { timeout: 900_000 },
  async (commit, { skip }) => {
    skip(!(await hasCommit(commit)), `this clone lacks ${commit}: git fetch --unshallow`);
    const released = await releasedAt(commit);
    await using lab = await startLab(host, { times: FAST_TIMES, core: true, workload: true });
    const { management } = lab.client;
    const kubeconfig = lab.management.kubeconfigFor(labUsers.capfn);
    await apply(management, join(released.manifests, "crds"));
    await prepare(lab, clock);
    const former = await startOperatorProcess(kubeconfig, clock, {
      program: { path: released.program },
      arguments: flags,
    });
    await using _former = former;
    for (const file of ["cluster.yaml", "workers.yaml"])
      await apply(management, join(released.examples, file));
    await parkSomething(management);
    await expect.poll(() => provisioned(management), { timeout: 60_000 }).toBe(WORKERS);
    await expect.poll(() => parked(former)).toBe(1);
    await untilQuiet(former);
    const before = await stored(management);
    await former.stop();

    await apply(management, join(import.meta.dirname, "../../manifests/crds"));
    await using successor = await startOperatorProcess(kubeconfig, clock, {
      program: "sources",
      arguments: flags,
    });
    await expect.poll(() => parked(successor)).toBe(1);
    await untilQuiet(successor);
    expect(await steps(successor)).toEqual([]);
    expect(await stored(management)).toEqual(before);

    // It is no standstill: what changes is worked on.
    await management.mergePatch(
      clusters,
      { namespace: NAMESPACE, name: "demo" },
      {
        metadata: { annotations: { [snapshotAnnotations.every]: null } },
      },
    );
    await expect.poll(() => parked(successor)).toBe(0);
  },
);

/** Applies a file of manifests, or all in a folder. */
async function apply(client: KubeClient, path: string): Promise<void> {
  const names = path.endsWith(".yaml") ? [""] : await readdir(path);
  for (const name of names) {
    const text = await readFile(join(path, name), "utf8");
    await installManifests(client, kubeObjectManifests(text), clock);
  }
}

/** A schedule that no hub can follow: it says so on the Cluster and waits for a person. */
async function parkSomething(client: KubeClient): Promise<void> {
  await client.create(secrets, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace: NAMESPACE, name: "demo-etcd" },
  });
  await client.mergePatch(
    clusters,
    { namespace: NAMESPACE, name: "demo" },
    {
      metadata: { annotations: { [snapshotAnnotations.every]: "now and then" } },
    },
  );
}

async function provisioned(client: KubeClient): Promise<number> {
  const items = await all(client, machines);
  return items.filter((machine) => phaseOf(machine) === "Running").length;
}

function phaseOf(object: KubeObject): unknown {
  return (object as { status?: { phase?: string } }).status?.phase;
}

const parked = async (hub: OperatorProcess) => (await hub.scrape()).total("capfn_parked");

/** Outcomes by function, as far as there are any. */
async function steps(hub: OperatorProcess): Promise<string[]> {
  const scrape = await hub.scrape();
  return [...scrape.series("capfn_outcomes_total")].flatMap(([labels, count]) =>
    count > 0 ? [`${labels} ${count}`] : [],
  );
}

/** Until a hub that has listed everything has run no step for some time. */
async function untilQuiet(hub: OperatorProcess): Promise<void> {
  let last = "";
  await expect
    .poll(
      async () => {
        const now = JSON.stringify([await steps(hub), (await hub.scrape()).total("capfn_index_objects")]);
        const isQuiet = now === last;
        last = now;
        return isQuiet;
      },
      { interval: 2_000, timeout: 60_000 },
    )
    .toBe(true);
}

/** The machines as they are stored. */
async function stored(client: KubeClient): Promise<unknown> {
  const items = await all(client, harvesterMachines);
  return items.map(({ metadata: { name, uid, resourceVersion } }) => [name, uid, resourceVersion]);
}
