import { randomUUID } from "node:crypto";
import * as z from "zod";
import { ownerUidLabel } from "#api/names.ts";
import type { Session } from "#cli/demo/session.ts";
import { NAMESPACE, POOL } from "#cli/demo/stage.ts";
import { addressOf, applyMachine, RANGE, untilJoined, WORKERS } from "#cli/demo/story/machines.ts";
import { untilStatus } from "#cli/demo/story/objects.ts";
import { apiVersionOf } from "#platform/kube/resource.ts";
import { harvesterMachines, ipPools, virtualMachines } from "#platform/kube/resources.ts";

const ORPHAN = "lost-worker";

const exhausted = z.object({
  conditions: z
    .array(z.object({ reason: z.string() }))
    .refine((all) => all.some(({ reason }) => reason === "VMIPPoolExhausted")),
});

export async function exhaustPool(session: Session): Promise<string> {
  const { lab, lines } = session;
  const { harvester } = lab.client;
  const [, name] = WORKERS;
  lines.action(`Leak the last free address, ${RANGE.rangeEnd}, to a VM whose Machine no longer exists.`);
  const identity = randomUUID();
  const { metadata } = await harvester.create(virtualMachines, orphanedVm(identity));
  const allocated = { [RANGE.rangeEnd]: `${NAMESPACE}/${ORPHAN}/${identity}` };
  await harvester.mergePatch(ipPools, { name: POOL }, { status: { allocated, available: 0 } });
  lines.action(`Apply Machine ${name}.`);
  await applyMachine(session, name);
  await untilStatus(session, `${name} waits for an address`, { type: harvesterMachines, name }, exhausted);
  await session.untilIdle();
  lines.action(`capfn takes no address from a VM that exists. Delete VM ${ORPHAN}.`);
  await harvester.delete(virtualMachines, metadata, { uid: metadata.uid });
  await untilJoined(session, name);
  return `${name} runs at ${addressOf(session, name)}, the address that had leaked.`;
}

function orphanedVm(identity: string) {
  const domain = { devices: {}, resources: { limits: { cpu: "1", memory: "1Gi" } } };
  return {
    apiVersion: apiVersionOf(virtualMachines),
    kind: virtualMachines.kind,
    metadata: { namespace: NAMESPACE, name: ORPHAN, labels: { [ownerUidLabel]: identity } },
    spec: { runStrategy: "Halted", template: { spec: { domain } } },
  };
}
