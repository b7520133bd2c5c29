import * as z from "zod";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { recordRequests, type DaemonRecord, type HandledRequest } from "#lab/incus/daemon-record.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { clusterObjects } from "#lab/incus/objects.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import {
  clusters,
  kubeadmControlPlanes,
  lxcClusters,
  lxcMachines,
  machineDeployments,
  namespaces,
  secrets,
} from "#platform/kube/resources.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { sleep } from "#platform/process/clock.ts";
import { provideLeast } from "#test/bench/least-provider.ts";
import { until } from "#test/bench/pacing.ts";
import type { Sheet } from "#test/bench/sheet.ts";
import { machinesOf, untilAvailable } from "#test/e2e/contract/machines.ts";
import { NAMESPACE, workersOf } from "#test/e2e/contract/names.ts";
import { deleteInstance, openIncus, PROJECT, type OnIncus } from "#test/e2e/incus/stage.ts";

const CLUSTER = "bench";
const LONGEST_MS = 900_000;
const IDLE_MS = 60_000;
/** The daemon tells of a request when it begins to handle it. */
const SETTLE_MS = 1_500;

const endpointSchema = z.looseObject({
  spec: z.looseObject({ controlPlaneEndpoint: z.looseObject({ host: z.string() }) }),
});
const conditionedSchema = z.looseObject({
  status: z.looseObject({ conditions: z.array(z.looseObject({ reason: z.string().default("") })) }),
});

/** What a real cluster in containers of a real LXD costs, told by the daemon, and how soon capfn notices what others do there. */
export async function measureIncus(host: ControlPlaneHost, sheet: Sheet): Promise<void> {
  const here = await lxdLabHere();
  if ("missing" in here) {
    sheet.later("incus/cluster/made", "requests to LXD for a cluster", here.missing);
    return;
  }
  await using stage = await openIncus(host);
  using record = await recordRequests(stage.server.socket);
  const bench = new IncusBench(stage, record, sheet);
  const seconds = await bench.cluster();
  await bench.idle();
  await bench.worker();
  await bench.stopped();
  await bench.balancer();
  await bench.controlPlanes();
  await bench.deleted();
  await bench.least(seconds);
}

class IncusBench {
  readonly #stage: OnIncus;
  readonly #record: DaemonRecord;
  readonly #sheet: Sheet;

  constructor(stage: OnIncus, record: DaemonRecord, sheet: Sheet) {
    this.#stage = stage;
    this.#record = record;
    this.#sheet = sheet;
  }

  /** Resolves to its seconds. */
  async cluster(): Promise<number> {
    const { management, host, image } = this.#stage;
    const begunAt = host.clock.monotonic();
    const asked = await this.#during(async () => {
      await installManifests(management.client, clusterObjects(CLUSTER, image.version), host.clock);
      await this.#available(1, 1);
    });
    const value = (host.clock.monotonic() - begunAt - SETTLE_MS) / 1_000;
    const what = "a cluster with load balancer, control plane machine and worker, until it is Available";
    this.#sheet.measured({ id: "incus/cluster/available", what, unit: "s", value });
    this.#requests("cluster/made", `requests to make ${what}`, asked, { target: 18 });
    return value;
  }

  /** The same cluster without capfn. */
  async least(ours: number): Promise<void> {
    const { management, host, image } = this.#stage;
    await management.stopCapfn();
    const begunAt = host.clock.monotonic();
    await installManifests(management.client, clusterObjects("least", image.version), host.clock);
    await provideLeast(this.#stage, "least");
    await untilAvailable(management.client, { name: "least", controlPlanes: 1, workers: 1 }, LONGEST_MS);
    const least = (host.clock.monotonic() - begunAt) / 1_000;
    this.#sheet.measured({
      id: "incus/cluster/available-over-least",
      what: "time until the cluster is Available, over that with the least a provider must do",
      unit: "times",
      value: ours / least,
      target: 1.1,
      note: `${ours.toFixed(0)} s over ${least.toFixed(0)} s`,
    });
  }

  async idle(): Promise<void> {
    const asked = await this.#during(() => sleep(this.#stage.host.clock, IDLE_MS));
    this.#requests("idle", "requests in a minute in which nothing happens", asked, { target: 0 });
  }

  async worker(): Promise<void> {
    const scale = async (replicas: number): Promise<void> => {
      const at = { namespace: NAMESPACE, name: workersOf(CLUSTER) };
      await this.#stage.management.client.mergePatch(machineDeployments, at, { spec: { replicas } });
      await this.#available(1, replicas);
    };
    const made = await this.#during(() => scale(2));
    this.#requests(
      "worker/made",
      "requests to make a worker, reads of addresses apart",
      made.filter(isNoShare),
      { target: 4 },
    );
    const deleted = await this.#during(() => scale(1));
    this.#requests("worker/deleted", "requests to delete a worker", deleted, { target: 4 });
  }

  async stopped(): Promise<void> {
    const { server, management, host } = this.#stage;
    const worker = (await machinesOf(management.client, CLUSTER)).find(({ controlPlane }) => !controlPlane);
    const name = worker?.name ?? "";
    const state = `/instances/${name}/state?project=${PROJECT}`;
    const holds = async (): Promise<boolean> => {
      const found = await management.client.get(lxcMachines, { namespace: NAMESPACE, name });
      return conditionedSchema
        .parse(found)
        .status.conditions.some(({ reason }) => reason === "InstanceStopped");
    };
    await server.call("PUT", state, { action: "stop", force: true });
    const begunAt = host.clock.monotonic();
    await until(host.clock, "the stopped instance is told of", { holds, timeoutMs: 60_000 });
    const value = host.clock.monotonic() - begunAt;
    const what = "an instance was stopped by hand until its machine says so";
    this.#sheet.measured({ id: "incus/stopped/told", what, unit: "ms", value, target: 1_000 });
    await server.call("PUT", state, { action: "start" });
    await this.#available(1, 1);
  }

  async balancer(): Promise<void> {
    const { server, management, host } = this.#stage;
    const own = await management.client.get(lxcClusters, { namespace: NAMESPACE, name: CLUSTER });
    const before = endpointSchema.parse(own).spec.controlPlaneEndpoint.host;
    const instances = z
      .array(z.looseObject({ name: z.string() }))
      .parse(await server.call("GET", `/instances?recursion=1&project=${PROJECT}`));
    const name = instances.find((each) => each.name.endsWith("-lb"))?.name ?? "";
    const secret = await management.client.get(secrets, {
      namespace: NAMESPACE,
      name: `${CLUSTER}-kubeconfig`,
    });
    const { data } = z.looseObject({ data: z.looseObject({ value: z.string() }) }).parse(secret);
    const config = parseKubeconfig(Buffer.from(data.value, "base64").toString("utf8"), "workload");
    await deleteInstance(this.#stage, name);
    const begunAt = host.clock.monotonic();
    const holds = async (): Promise<boolean> => {
      const client = createKubeClient(config, host);
      try {
        return (await client.get(namespaces, { name: "kube-system" })) !== undefined;
      } catch {
        return false;
      } finally {
        client.close();
      }
    };
    await until(host.clock, "the API server answers again", { holds, timeoutMs: 120_000 });
    const value = (host.clock.monotonic() - begunAt) / 1_000;
    const what = `the load balancer was deleted by hand until the API server answers at ${before} again`;
    this.#sheet.measured({ id: "incus/balancer/back", what, unit: "s", value, target: 10 });
  }

  async controlPlanes(): Promise<void> {
    const scale = async (replicas: number): Promise<void> => {
      const at = { namespace: NAMESPACE, name: CLUSTER };
      await this.#stage.management.client.mergePatch(kubeadmControlPlanes, at, { spec: { replicas } });
      await this.#available(replicas, 1);
    };
    const made = await this.#during(() => scale(3));
    const makes = "requests to make a control plane machine, one of two, reads of addresses apart";
    this.#requests("control-plane/made", makes, made.filter(isNoShare), { target: 9, of: 2 });
    const deleted = await this.#during(() => scale(1));
    this.#requests(
      "control-plane/deleted",
      "requests to delete a control plane machine, one of two",
      deleted,
      { target: 8, of: 2 },
    );
  }

  async deleted(): Promise<void> {
    const { client } = this.#stage.management;
    const at = { namespace: NAMESPACE, name: CLUSTER };
    const asked = await this.#during(async () => {
      const found = await client.get(clusters, at);
      await client.delete(clusters, at, { uid: found?.metadata.uid ?? "", propagation: "Background" });
      const holds = async (): Promise<boolean> => (await client.get(clusters, at)) === undefined;
      await until(this.#stage.host.clock, "the Cluster is gone", { holds, timeoutMs: LONGEST_MS });
    });
    this.#requests("cluster/deleted", "requests to delete the cluster with two machines", asked, {
      target: 12,
    });
  }

  async #available(planes: number, workers: number): Promise<void> {
    const wanted = { name: CLUSTER, controlPlanes: planes, workers };
    await untilAvailable(this.#stage.management.client, wanted, LONGEST_MS);
  }

  async #during(act: () => Promise<unknown>): Promise<readonly HandledRequest[]> {
    const before = this.#record.requests.length;
    await act();
    await sleep(this.#stage.host.clock, SETTLE_MS);
    return this.#record.requests.slice(before);
  }

  #requests(
    id: string,
    what: string,
    asked: readonly HandledRequest[],
    { target, of = 1 }: { readonly target: number; readonly of?: number },
  ): void {
    const kinds = Map.groupBy(asked, ({ method, path }) => `${method} ${path.split("/")[2] ?? ""}`);
    const note = [...kinds].map(([kind, found]) => `${found.length} ${kind}`).join(", ");
    this.#sheet.measured({
      id: `incus/${id}`,
      what,
      unit: "requests",
      value: asked.length / of,
      target,
      note,
    });
  }
}

/** One read a second serves all machines that wait for an address. */
function isNoShare({ method, query }: HandledRequest): boolean {
  return !(method === "GET" && query.includes("recursion=2"));
}
