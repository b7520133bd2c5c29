import { chmod, writeFile } from "node:fs/promises";
import * as z from "zod";
import { clusterctlMoveLabel } from "#api/names.ts";
import { readableConfig } from "#platform/kube/readable-kubeconfig.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { KubeObject, NewObject } from "#platform/kube/resource.ts";
import { namespaces, secrets } from "#platform/kube/resources.ts";
import { decodeText, readText } from "#platform/text.ts";

/** What became of something that should be there. */
export type Fate = "created" | "changed" | "unchanged";

/** Field manager of all that makes an identity. */
export const FIELD_MANAGER = "capfn-identity";

const OWNER_ONLY = 0o600;

/**
 * Writes credentials into a file for its owner alone.
 *
 * @throws Error when the file has something else in it: it may be somebody's own kubeconfig.
 */
export async function writePrivateFile(path: string, text: string): Promise<Fate> {
  try {
    await writeFile(path, text, { mode: OWNER_ONLY, flag: "wx" });
    return "created";
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EEXIST")) {
      const code = error instanceof Error && "code" in error ? ` (${String(error.code)})` : "";
      throw new Error(`--output ${path} cannot be written${code}; choose another file`, { cause: error });
    }
  }
  if ((await readText(path)) !== text)
    throw new Error(`--output ${path} has something else in it; delete it, or choose another file`);
  await chmod(path, OWNER_ONLY);
  return "unchanged";
}

const dataSchema = z.looseObject({ data: z.looseObject({ kubeconfig: z.string() }) });
/** Of a Secret the type can never be changed. */
const typeSchema = z.looseObject({ type: z.string() });

/** The Secret by which capfn gets to Harvester; `clusterctl move` takes it along. */
function identitySecretObject(
  at: { readonly namespace: string; readonly name: string },
  kubeconfig: string,
): NewObject {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { ...at, labels: { [clusterctlMoveLabel]: "" } },
    data: { kubeconfig: encoded(kubeconfig) },
  };
}

/**
 * Puts the kubeconfig into a Secret of the management cluster. Newer credentials of the same Harvester take the place of older ones.
 *
 * @throws Error when the Secret leads to another Harvester: clusters may live by it.
 */
export async function storeKubeconfig(
  management: Pick<KubeClient, "get" | "create" | "apply">,
  at: { readonly namespace: string; readonly name: string },
  kubeconfig: string,
): Promise<Fate> {
  const found = await management.get(secrets, at);
  const data = dataSchema.safeParse(found).data?.data.kubeconfig;
  if (data === encoded(kubeconfig)) return "unchanged";
  const there = data === undefined ? undefined : readableConfig(decodeText(Buffer.from(data, "base64")));
  const server = readableConfig(kubeconfig)?.server;
  if (there !== undefined && there.server !== server)
    throw new Error(
      `Secret ${at.namespace}/${at.name} leads to ${there.server}, not to ${server ?? ""}; choose another name with --secret`,
    );
  await applySecret(management, identitySecretObject(at, kubeconfig), found);
  return found === undefined ? "created" : "changed";
}

/** Puts a Secret in the place of the one that was found; creates its namespace if need be. */
export async function applySecret(
  management: Pick<KubeClient, "get" | "create" | "apply">,
  secret: NewObject,
  found: KubeObject | undefined,
): Promise<void> {
  const namespace = { name: secret.metadata.namespace ?? "" };
  if (found === undefined && (await management.get(namespaces, namespace)) === undefined)
    await management.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: namespace });
  const type = typeSchema.safeParse(found).data?.type ?? "Opaque";
  await management.apply(secrets, { ...secret, type }, { fieldManager: FIELD_MANAGER, force: true });
}

function encoded(text: string): string {
  return Buffer.from(text, "utf8").toString("base64");
}
