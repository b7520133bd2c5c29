import { glob, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";
import type { TestProject } from "vitest/node";
import { parseAllDocuments } from "yaml";
import { clusterApiCrds } from "#lab/control-plane/cluster-api-core.ts";
import { type ControlPlane, startControlPlane } from "#lab/control-plane/control-plane.ts";
import { startEtcd } from "#lab/control-plane/etcd.ts";
import { BASIC_CONTROLLERS } from "#lab/control-plane/kube-controller-manager.ts";
import { harvesterCrds } from "#lab/control-plane/third-party-manifests.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { programBundle } from "#release/image/bundles.ts";
import { programVariable } from "#test/support/command-line.ts";
import { type SharedControlPlane, testHost, testUsers } from "#test/support/control-planes.ts";

/** Builds `capfn` and starts the control planes that all api tests share; returns what ends and removes them. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const host = testHost();
  await using undo = new AsyncDisposableStack();
  const program = await mkdtemp(join(tmpdir(), "capfn-program-"));
  undo.defer(() => rm(program, { recursive: true, force: true }));
  await build(programBundle(program));
  process.env[programVariable] = join(program, "capfn.mjs");
  const etcd = undo.use(await startEtcd(host));
  const start = async (name: string, manifests: Promise<NewObject[]>): Promise<SharedControlPlane> => {
    const users = testUsers();
    const plane = undo.use(
      await startControlPlane(host, {
        name,
        etcd,
        users,
        controllers: BASIC_CONTROLLERS,
        manifests: await manifests,
      }),
    );
    return shared(plane, Object.fromEntries(users.map((user) => [user.name, user.token])));
  };
  const management = async (): Promise<NewObject[]> => [
    ...(await clusterApiCrds(host)),
    ...(await ownCrds()),
  ];
  const [m, h] = await Promise.all([
    start("management", management()),
    start("harvester", harvesterCrds(host)),
  ]);
  // The servers that tests start get one processor each, so that none spends its time looking for work on the others.
  process.env["GOMAXPROCS"] ??= "1";
  project.provide("controlPlanes", { etcdUrl: etcd.url, management: m, harvester: h });
  const running = undo.move();
  return () => running.disposeAsync();
}

function shared(plane: ControlPlane, tokens: Record<string, string>): SharedControlPlane {
  const { capfn = "", simulator = "" } = tokens;
  return {
    name: plane.name,
    server: plane.server,
    caPem: plane.caPem,
    tokens: { admin: plane.adminToken, capfn, simulator },
    auditLogPath: plane.auditLogPath,
  };
}

/** This project's CustomResourceDefinitions, as rendered and committed. */
export async function ownCrds(): Promise<NewObject[]> {
  const directory = join(import.meta.dirname, "../../manifests");
  const manifests: NewObject[] = [];
  for await (const file of glob("{,incus/}crds/*.yaml", { cwd: directory })) {
    for (const document of parseAllDocuments(await readFile(join(directory, file), "utf8"))) {
      manifests.push(document.toJS() as NewObject);
    }
  }
  return manifests;
}
