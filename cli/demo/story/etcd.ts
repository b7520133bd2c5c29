import * as z from "zod";
import { controlPlaneLabel } from "#api/names.ts";
import { CONTROL_PLANE, type Session } from "#cli/demo/session.ts";
import { NAMESPACE } from "#cli/demo/stage.ts";
import { applyMachine } from "#cli/demo/story/machines.ts";
import { applySecret, deleteAndWait, read, untilStatus } from "#cli/demo/story/objects.ts";
import type { EtcdPeer } from "#lab/control-plane/etcd-member.ts";
import { ETCD_HOOK_ANNOTATION } from "#platform/cluster-api/cluster.ts";
import { harvesterMachines, machines } from "#platform/kube/resources.ts";

const addressed = z.object({ addresses: z.array(z.unknown()).min(1) });

export async function removeEtcdMember(session: Session): Promise<string> {
  const { etcd, lines } = session;
  const [, , leaving] = CONTROL_PLANE;
  lines.action("Apply three control plane Machines. Each is a real etcd member on this computer.");
  await applySecret(session, "etcd", { "tls.crt": etcd.authority.certPem, "tls.key": etcd.authority.keyPem });
  await Promise.all(etcd.members.map((member) => addMember(session, member)));
  lines.action(`Delete Machine ${leaving}.`);
  await deleteAndWait(session, machines, leaving);
  let names: string[] = [];
  // A read fails during the election that follows the removal of a leader.
  await session.until(`etcd no longer lists ${leaving}`, async () => {
    const listed = await etcd.members[0]?.client.members().catch(() => undefined);
    names = listed?.members.map(({ name }) => name).toSorted() ?? [];
    return listed !== undefined && !names.includes(leaving);
  });
  return `etcd has kept its quorum and lists ${names.join(" and ")}.`;
}

/** No VM can have a member's loopback address, so the machine is externally managed and the demo reports its status. */
async function addMember(session: Session, { name, address }: EtcdPeer): Promise<void> {
  const { management } = session.lab.client;
  await applyMachine(session, name, {
    labels: { [controlPlaneLabel]: "" },
    infrastructureAnnotations: { "cluster.x-k8s.io/managed-by": "demo" },
  });
  const at = { namespace: NAMESPACE, name };
  await management.mergePatch(harvesterMachines, at, { spec: { providerID: `harvester://${name}` } });
  const addresses = [{ type: "InternalIP", address }];
  const status = { ready: true, initialization: { provisioned: true }, addresses };
  await management.mergePatch(harvesterMachines, at, { status }, { subresource: "status" });
  await untilStatus(session, `${name} has its address`, { type: machines, name }, addressed);
  await session.until(`${name} has its pre-terminate hook`, async () => {
    const machine = await read(session, machines, name);
    return machine?.metadata.annotations?.[ETCD_HOOK_ANNOTATION] !== undefined;
  });
}
