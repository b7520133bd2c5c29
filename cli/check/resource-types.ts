import * as z from "zod";
import { capfnGroup, infrastructureGroup } from "#api/names.ts";
import { customResources } from "#api/custom-resources.ts";
import { judgeOf, type Finding } from "#cli/check/finding.ts";
import { notServed } from "#operator/served-kinds.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import { customResourceDefinitions } from "#platform/kube/resources.ts";
import { customResourceDefinition } from "#render/crds.ts";

const { ok, warning, failed } = judgeOf("management");

const definitionSchema = z.looseObject({
  spec: z.looseObject({
    versions: z.array(
      z.looseObject({
        name: z.string(),
        served: z.boolean().default(false),
        schema: z.looseObject({ openAPIV3Schema: z.unknown().optional() }).optional(),
      }),
    ),
  }),
});

type Version = z.infer<typeof definitionSchema>["spec"]["versions"][number];

/** The command that installs capfn's resource types for these hypervisors; where none is known, one for each. */
function ownFix(on: readonly Hypervisor[]): string[] {
  if (on.length === 0) return [...ownFix(["harvester"]), `# for LXD and Incus: ${ownFix(["incus"]).join()}`];
  const flag = on.includes("incus") ? ` --on ${on.join(" ")}` : "";
  return [`capfn manifests crds admission${flag} | kubectl apply --server-side -f -`];
}

/** Who brings these resource types of one group. */
function fixFor(group: string, types: readonly ResourceType[], on: readonly Hypervisor[]): string[] {
  if (group === infrastructureGroup || group === capfnGroup) return ownFix(on);
  if (/^(?:controlplane|bootstrap)\.cluster\.x-k8s\.io$/.test(group)) {
    const provider = types.some(({ plural }) => plural.startsWith("kubeadm")) ? "kubeadm" : "rke2";
    return [`clusterctl init --control-plane ${provider} --bootstrap ${provider}`];
  }
  if (/(?:^|\.)cluster\.x-k8s\.io$/.test(group)) return ["clusterctl init --core cluster-api"];
  return group === "fleet.cattle.io" ? ["install Fleet, or leave out --fleet-addon-repo"] : [];
}

/** Whether the management cluster has these resource types, in the versions that capfn speaks. */
export async function typesFindings(
  client: Pick<KubeReader, "get">,
  types: readonly ResourceType[],
  on: readonly Hypervisor[],
): Promise<Finding[]> {
  const missing = await notServed(client, types);
  const byGroup = Map.groupBy(missing, ({ group }) => group);
  const findings = await Promise.all(
    [...byGroup].map(async ([group, lacking]) => {
      const told = await Promise.all(lacking.map((type) => whatIsThere(client, type)));
      return failed(`resource types of ${group}`, told.join("; "), fixFor(group, lacking, on));
    }),
  );
  return findings.length === 0 ? [ok("resource types")] : findings;
}

async function whatIsThere(
  client: Pick<KubeReader, "get">,
  { plural, group, version }: ResourceType,
): Promise<string> {
  const served = (await versionsOf(client, `${plural}.${group}`)).filter((each) => each.served);
  return served.length === 0
    ? `${plural} is not installed`
    : `${plural} is served as ${served.map(({ name }) => name).join(", ")}, and capfn needs ${version}: upgrade it`;
}

/** Whether capfn's own definitions are of this release: older ones drop the fields they do not know. */
export async function ownFieldsFinding(
  client: Pick<KubeReader, "get">,
  on: readonly Hypervisor[],
): Promise<Finding | undefined> {
  const lacking = await Promise.all(
    customResources.map(async (resource) => {
      const { metadata, spec } = customResourceDefinition(resource);
      const there = await versionsOf(client, metadata.name);
      const fields = spec.versions.flatMap(({ name, schema }) => {
        const found = there.find((version) => version.name === name);
        return found === undefined
          ? []
          : missingFields(schema.openAPIV3Schema, found.schema?.openAPIV3Schema, "");
      });
      return fields.length === 0 ? [] : [`${resource.kind} has no ${[...new Set(fields)].join(", ")}`];
    }),
  );
  const said = lacking.flat();
  return said.length === 0
    ? undefined
    : warning("fields", `the definitions are of an older capfn: ${said.join("; ")}`, ownFix(on));
}

/** None when there is no such definition, or it may not be read. */
async function versionsOf(client: Pick<KubeReader, "get">, name: string): Promise<readonly Version[]> {
  const found = await client.get(customResourceDefinitions, { name }).catch((error: unknown) => {
    if (isKubeError(error, "forbidden")) return undefined;
    throw error;
  });
  return definitionSchema.safeParse(found).data?.spec.versions ?? [];
}

const nodeSchema = z.looseObject({
  properties: z.record(z.string(), z.unknown()).optional(),
  items: z.unknown().optional(),
});

/** Paths of fields that the first schema has and the second has not; only the uppermost of each. */
export function missingFields(own: unknown, there: unknown, path: string): string[] {
  const ours = nodeSchema.safeParse(own).data;
  const theirs = nodeSchema.safeParse(there).data;
  if (ours === undefined) return [];
  const below = Object.entries(ours.properties ?? {}).flatMap(([name, schema]) => {
    const at = path === "" ? name : `${path}.${name}`;
    const found = theirs?.properties?.[name];
    return found === undefined ? [at] : missingFields(schema, found, at);
  });
  return ours.items === undefined
    ? below
    : [...below, ...missingFields(ours.items, theirs?.items, `${path}[]`)];
}
