import * as z from "zod";
import type { Span } from "#cli/demo/cost.ts";
import { leftovers } from "#cli/demo/leftovers.ts";
import { machineObjects, type MachineOptions } from "#cli/demo/machine-objects.ts";
import type { Session } from "#cli/demo/session.ts";
import { applyExample, CLUSTER, example, NAMESPACE, POOL } from "#cli/demo/stage.ts";
import { applySecret, deleteAndWait, read, untilStatus } from "#cli/demo/story/objects.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { labUsers } from "#lab/lab.ts";
import { clusters, ipPools, machines, secrets } from "#platform/kube/resources.ts";

export const WORKERS = ["worker-1", "worker-2"] as const;

/** The pool is cut down to two addresses. */
export const RANGE = {
  subnet: "10.50.0.0/24",
  gateway: "10.50.0.1",
  rangeStart: "10.50.0.10",
  rangeEnd: "10.50.0.11",
};

/** Cluster API's core can miss that a Node got its providerID. It then retries after ten minutes, or when the Machine changes. */
const NUDGE_MS = 10_000;

const provisioned = z.object({ initialization: z.object({ infrastructureProvisioned: z.literal(true) }) });
const joined = z.object({ status: z.object({ nodeRef: z.object({ name: z.string() }) }) });

export async function createMachine(session: Session): Promise<string> {
  const { lab, terminal, lines, spans } = session;
  const { management, harvester } = lab.client;
  await harvester.mergePatch(ipPools, { name: POOL }, { spec: { ranges: [RANGE] } });
  lines.action(`Apply Cluster ${CLUSTER}.`);
  await applyExample(management, terminal.clock, "cluster.yaml");
  await applyExample(management, terminal.clock, "workers.yaml", (objects) =>
    objects.filter(({ kind }) => kind === secrets.kind),
  );
  await untilStatus(session, "the cluster is provisioned", { type: clusters, name: CLUSTER }, provisioned);
  await applySecret(session, "kubeconfig", { value: lab.workload?.kubeconfigFor(labUsers.capfn) ?? "" });
  await session.untilIdle();
  lines.action(`Apply Machine ${WORKERS[0]}.`);
  await within(session, spans.creating, async () => {
    await applyMachine(session, WORKERS[0]);
    await untilJoined(session, WORKERS[0]);
  });
  return `${WORKERS[0]} runs at ${addressOf(session, WORKERS[0])}, and its Node has joined.`;
}

export async function deleteEverything(session: Session): Promise<string> {
  const { lab, terminal, lines, spans } = session;
  lines.action("Delete both workers.");
  await within(session, spans.deleting, async () => {
    await Promise.all(WORKERS.map((name) => deleteAndWait(session, machines, name)));
  });
  lines.action(`Delete Cluster ${CLUSTER}.`);
  await deleteAndWait(session, clusters, CLUSTER);
  const left = await leftovers(lab, terminal.clock);
  return left.length === 0
    ? "Nothing is left: no VM, disk, Secret, load balancer or allocated address."
    : `Left behind: ${left.join(", ")}.`;
}

export async function applyMachine(
  session: Session,
  name: string,
  options: MachineOptions = {},
): Promise<void> {
  const objects = machineObjects(await example("workers.yaml"), name, options);
  await installManifests(session.lab.client.management, objects, session.terminal.clock);
}

export async function untilJoined(session: Session, name: string): Promise<void> {
  const { clock } = session.terminal;
  let nudgedAt = clock.monotonic();
  await session.until(`${name} has joined`, async () => {
    if (joined.safeParse(await read(session, machines, name)).success) return true;
    if (clock.monotonic() - nudgedAt < NUDGE_MS) return false;
    nudgedAt = clock.monotonic();
    const metadata = { annotations: { "lab.capfn.dev/nudged": String(clock.now()) } };
    await session.lab.client.management.mergePatch(machines, { namespace: NAMESPACE, name }, { metadata });
    return false;
  });
}

export function addressOf({ witness }: Session, name: string): string {
  return witness.machines.get(name)?.address ?? "an unknown address";
}

/** Records the time from the start of `act` until the hub is idle again. */
async function within(session: Session, spans: Span[], act: () => Promise<void>): Promise<void> {
  const { clock } = session.terminal;
  const since = clock.now();
  await act();
  await session.untilIdle();
  spans.push({ since, until: clock.now() });
}
