import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { allClauses, clauses, clausesOf } from "#cli/contract-check/clauses.ts";
import { clusterApiCrds, startClusterApiCore } from "#lab/control-plane/cluster-api-core.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import { BASIC_CONTROLLERS } from "#lab/control-plane/kube-controller-manager.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { capfn, endCapfn } from "#test/support/command-line.ts";
import { privateControlPlane, testHost } from "#test/support/control-planes.ts";
import { startDockerInfrastructure } from "#test/support/docker-infrastructure.ts";

const apiVersion = "infrastructure.cluster.x-k8s.io/v1beta2";
const devCluster = { apiVersion, kind: "DevCluster", spec: { backend: { inMemory: {} } } };
const devMachine = {
  apiVersion,
  kind: "DevMachine",
  metadata: { finalizers: ["dockermachine.infrastructure.cluster.x-k8s.io"] },
  spec: { backend: { inMemory: { vm: { provisioning: { startupDuration: "1s" } } } } },
};

const stack = new AsyncDisposableStack();
let plane: ControlPlane;
let client: KubeClient;
let folder = "";

beforeAll(async () => {
  const host = testHost();
  plane = stack.use(
    await privateControlPlane({ name: "docker", controllers: BASIC_CONTROLLERS }, await clusterApiCrds(host)),
  );
  client = createKubeClient(plane.clientConfig, { clock: host.clock });
  stack.defer(() => client.close());
  stack.use(await startClusterApiCore(host, plane, client, "simulator"));
  stack.use(await startDockerInfrastructure(plane, client, "simulator"));
  folder = await mkdtemp(join(tmpdir(), "capfn-contract-"));
  stack.defer(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, "kubeconfig"), plane.kubeconfigFor("capfn"), { mode: 0o600 });
});

afterAll(async () => {
  endCapfn();
  await stack.disposeAsync();
});

interface Verdict {
  readonly clause: string;
  readonly state: string;
  readonly on: string;
}

async function check(...flags: string[]) {
  const kubeconfig = join(folder, "kubeconfig");
  const command = ["contract-check", "--kubeconfig", kubeconfig, "--provider", "docker", "--json"];
  const { code, stdout, stderr } = await capfn(...command, ...flags);
  if (stdout === "") throw new Error(stderr);
  const { verdicts } = JSON.parse(stdout) as { verdicts: Verdict[] };
  const clausesThatAre = (state: string) =>
    new Set(verdicts.filter((each) => each.state === state).map(({ clause }) => clause));
  return {
    code,
    verdicts,
    kept: clausesThatAre("kept"),
    broken: clausesThatAre("broken"),
    left: clausesThatAre("not looked at"),
  };
}

describe("capfn contract-check of the provider that Cluster API tests itself with", () => {
  test("finds by its definitions and by what it does that it breaks nothing", async () => {
    const from = join(folder, "docker.yaml");
    await writeFile(from, [devCluster, devMachine].map((each) => JSON.stringify(each)).join("\n---\n"));
    const { code, verdicts, kept, broken, left } = await check("--exercise", "--from", from);
    expect([...broken], JSON.stringify(verdicts.filter(({ state }) => state === "broken"))).toEqual([]);
    expect(code).toBe(0);
    // It puts its finalizer on what is paused, too, as all controllers of Cluster API do.
    expect(kept).toEqual(new Set(allClauses().filter((clause) => clauses[clause].place !== "objects")));
    expect(left).toEqual(new Set(clausesOf("objects")));
  });
});
