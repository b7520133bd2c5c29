import * as z from "zod";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { IDENTITY_SOURCE_ANNOTATION } from "#platform/cluster-api/identity-consent.ts";
import { identityMarks } from "#platform/cluster-api/secret.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { lxcClusters, secrets } from "#platform/kube/resources.ts";

interface Place {
  readonly namespace: string;
  readonly name: string;
}

/** A Secret by which an object reaches its hypervisor. */
export interface NamedIdentity {
  readonly on: Hypervisor;
  readonly at: Place;
  /** The Secret that capfn copies there, if the Cluster asks for one of another namespace. */
  readonly original?: Place;
}

const namingSchema = z.looseObject({
  spec: z.looseObject({
    identitySecret: z.looseObject({ namespace: z.string().optional(), name: z.string() }).optional(),
    secretRef: z.looseObject({ name: z.string().optional() }).optional(),
    infrastructureRef: z.looseObject({ kind: z.string(), name: z.string() }).optional(),
  }),
});

/** Kinds that reach their Harvester with an identity Secret. */
const onHarvester = new Set(["HarvesterCluster", "HarvesterIPPool"]);

/** The identity Secrets without which these objects cannot work. Pure. */
export function identitiesOf(objects: readonly KubeObject[]): NamedIdentity[] {
  return objects.flatMap((object): NamedIdentity[] => {
    const { namespace = "" } = object.metadata;
    if (onHarvester.has(object.kind)) {
      const named = specOf(object)?.identitySecret;
      // A HarvesterIPPool names a Secret of its own namespace.
      const at = named && { namespace: named.namespace ?? namespace, name: named.name };
      return at === undefined ? [] : [{ on: "harvester", at }];
    }
    const name = object.kind === lxcClusters.kind ? (specOf(object)?.secretRef?.name ?? "") : "";
    if (name === "") return [];
    const from = clusterOf(object, objects)?.metadata.annotations?.[IDENTITY_SOURCE_ANNOTATION] ?? "";
    const original = from === "" ? {} : { original: { namespace: from, name } };
    return [{ on: "incus", at: { namespace, name }, ...original }];
  });
}

export interface FoundIdentities {
  readonly all: readonly KubeObject[];
  /** Those that lead to a Harvester. */
  readonly ofHarvester: readonly KubeObject[];
  /** `<namespace>/<name>` of those that are named and do not exist. */
  readonly absent: readonly string[];
}

/** Reads the identity Secrets that these objects name, their originals, and the Secrets that renew their certificates. */
export async function readIdentities(
  client: Pick<KubeReader, "get">,
  objects: readonly KubeObject[],
): Promise<FoundIdentities> {
  const read = new Map<string, KubeObject | undefined>();
  const take = async (at: Place): Promise<void> => {
    if (read.has(shownPlace(at))) return;
    const secret = await client.get(secrets, at);
    read.set(shownPlace(at), secret);
    const admin = secret?.metadata.annotations?.[identityMarks.admin] ?? "";
    if (admin !== "") await take({ namespace: at.namespace, name: admin });
  };
  const named = identitiesOf(objects);
  for (const { at, original } of named) {
    await take(at);
    if (original !== undefined) await take(original);
  }
  const harvesters = new Set(named.filter(({ on }) => on === "harvester").map(({ at }) => shownPlace(at)));
  return {
    all: [...read.values()].filter((secret) => secret !== undefined),
    ofHarvester: [...harvesters].flatMap((place) => read.get(place) ?? []),
    absent: [...read.keys()].filter((place) => read.get(place) === undefined),
  };
}

/** `<namespace>/<name>`. */
export function shownPlace({ namespace, name }: Place): string {
  return `${namespace}/${name}`;
}

function clusterOf({ kind, metadata }: KubeObject, objects: readonly KubeObject[]): KubeObject | undefined {
  return objects.find((each) => {
    if (each.kind !== "Cluster" || each.metadata.namespace !== metadata.namespace) return false;
    const ref = specOf(each)?.infrastructureRef;
    return ref?.kind === kind && ref.name === metadata.name;
  });
}

function specOf(object: KubeObject) {
  return namingSchema.safeParse(object).data?.spec;
}
