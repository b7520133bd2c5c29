import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import * as z from "zod";
import { startDemoLab } from "#cli/demo/demo-lab.ts";
import { openOwnNetwork } from "#lab/harvester/real/network.ts";
import { areRealPartsBuilt } from "#lab/harvester/real/parts.ts";
import { FAST_TIMES } from "#lab/harvester/times.ts";
import { capfn, endCapfn } from "#test/support/command-line.ts";
import { testHost } from "#test/support/control-planes.ts";
import { machine, said } from "#test/support/harvester-requests.ts";

const resultSchema = z.looseObject({
  machinesCreated: z.number(),
  machinesDeleted: z.number(),
  leftovers: z.number(),
  harvesterRequestsPerCreate: z.number(),
  managementWritesPerCreate: z.number(),
  workloadRequestsPerCreate: z.number(),
  harvesterRequestsPerDelete: z.number(),
  managementWritesPerDelete: z.number(),
  runningToProvisionedMs: z.object({ p50: z.number(), p99: z.number() }),
});

afterAll(endCapfn);

async function canRunRealParts(): Promise<boolean> {
  const network = await openOwnNetwork(testHost());
  if ("missing" in network) return false;
  await network[Symbol.asyncDispose]();
  return areRealPartsBuilt(testHost());
}

it("when one of Harvester's programs does not start, says why, and goes on with a simulator that refuses what they do", async ({
  skip,
}) => {
  skip(!(await canRunRealParts()), "Harvester's own programs cannot run here");
  await using assets = await mkdtempDisposable(join(tmpdir(), "capfn-assets-"));
  await writeFile(join(assets.path, "virt-api"), "#!/bin/sh\necho broken >&2\nexit 1\n", { mode: 0o755 });
  const { clock, environment } = testHost();
  const get = (name: string) => (name === "KUBEBUILDER_ASSETS" ? assets.path : environment.get(name));
  const lines: string[] = [];
  const host = { clock, environment: { get }, progress: (line: string) => void lines.push(line) };
  await using lab = await startDemoLab(host, { times: FAST_TIMES, core: false, workload: false });
  expect(lines.join("\n")).toMatch(/the simulator stands in: .*virt-api/);
  expect(lab.realParts).toEqual([]);
  const { type, object } = machine("default", "nowhere", { network: "default/gone" });
  expect(await said(lab.client.harvester.create(type, object))).toMatch(/^500 .*"gone" not found/);
});

// A minute on a quiet machine, several on a busy one.
describe("capfn demo --json", { timeout: 400_000 }, () => {
  it("runs the story with the real Cluster API core and leaves nothing", async () => {
    const isReal = await canRunRealParts();
    const { code, stdout, stderr } = await capfn("demo", "--real-core", "--json");
    expect({ code, stderr: code === 0 ? "" : stderr }).toEqual({ code: 0, stderr: "" });
    expect(stderr).toMatch(isReal ? /Real: .*KubeVirt/ : /Simulated: Harvester's controllers/);
    expect(stderr).toMatch(/Real: .*Cluster API core/);
    expect(stderr.match(/^ {2}(capfn|npm run) demo /gm)).toHaveLength(3);
    const result = resultSchema.parse(JSON.parse(stdout.trim().split("\n").at(-1) ?? ""));
    expect(result).toMatchObject({ machinesCreated: 2, machinesDeleted: 2, leftovers: 0 });
  });
});
