import * as z from "zod";
import type { Session } from "#cli/demo/session.ts";
import { CLUSTER, NAMESPACE } from "#cli/demo/stage.ts";
import { clusterNameLabel } from "#api/names.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import type { KubeObject, ResourceType } from "#platform/kube/resource.ts";
import { secrets } from "#platform/kube/resources.ts";

/** Reads an object of the demo from the management cluster. */
export function read({ lab }: Session, type: ResourceType, name: string): Promise<KubeObject | undefined> {
  return lab.client.management.get(type, { namespace: NAMESPACE, name });
}

/** Waits until the object's status matches the schema, and resolves to that status. */
export async function untilStatus<S>(
  session: Session,
  what: string,
  { type, name }: { readonly type: ResourceType; readonly name: string },
  status: z.ZodType<S>,
): Promise<S> {
  const schema = z.object({ status });
  let found: KubeObject | undefined;
  await session.until(what, async () => schema.safeParse((found = await read(session, type, name))).success);
  return schema.parse(found).status;
}

/** Deletes an object of the management cluster, and waits until it is gone. */
export async function deleteAndWait(session: Session, type: ResourceType, name: string): Promise<void> {
  const found = await read(session, type, name);
  if (found === undefined) throw new Error(`${type.kind} ${name} does not exist`);
  await session.lab.client.management.delete(type, found.metadata, { uid: found.metadata.uid });
  await session.until(`${type.kind} ${name} is gone`, async () => !(await read(session, type, name)));
}

/** Creates or updates the Secret `<cluster>-<purpose>`, as Cluster API's providers write it. */
export async function applySecret(
  { lab, terminal }: Session,
  purpose: string,
  stringData: Readonly<Record<string, string>>,
): Promise<void> {
  const labels = { [clusterNameLabel]: CLUSTER };
  const metadata = { namespace: NAMESPACE, name: `${CLUSTER}-${purpose}`, labels };
  const secret = { apiVersion: "v1", kind: secrets.kind, metadata, type: "cluster.x-k8s.io/secret" };
  await installManifests(lab.client.management, [{ ...secret, stringData }], terminal.clock);
}
