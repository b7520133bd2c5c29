import { customResources } from "#api/custom-resources.ts";
import { judgeOf, type Finding } from "#cli/check/finding.ts";
import { providerFindings } from "#cli/check/health.ts";
import { ownFieldsFinding, typesFindings } from "#cli/check/resource-types.ts";
import { grantCommands, missingRights, rightsText, type ScopedRules } from "#cli/check/rights.ts";
import { topologyFinding } from "#cli/check/topology.ts";
import { resourceTypeOf } from "#lab/control-plane/install-manifests.ts";
import { notServed } from "#operator/served-kinds.ts";
import { hypervisorOf, hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { whoAsks } from "#platform/kube/access-review.ts";
import type { KubeClient, KubeReader } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { NewObject, ObjectName, ResourceType } from "#platform/kube/resource.ts";
import { clusters, machines } from "#platform/kube/resources.ts";
import { hubRules, merged, stepRules, type Rule } from "#render/deploy/rules.ts";

const { ok, warning, failed } = judgeOf("management");

const ownTypes: readonly ResourceType[] = customResources.map(({ group, kind, plural }) => ({
  group: group.name,
  version: group.stored,
  kind,
  plural,
  namespaced: true,
}));

/** The hypervisors that capfn is installed for: what is about another is neither there nor needed. */
async function installedFor(client: Pick<KubeReader, "get">): Promise<readonly Hypervisor[]> {
  const missing = await notServed(client, ownTypes);
  return hypervisors.filter((each) =>
    ownTypes.some((type) => hypervisorOf(type.plural) === each && !missing.includes(type)),
  );
}

function isAbout(plural: string, installed: readonly Hypervisor[]): boolean {
  const hypervisor = hypervisorOf(plural);
  return hypervisor === undefined || installed.includes(hypervisor);
}

function asked(rules: readonly Rule[], installed: readonly Hypervisor[]): Rule[] {
  return merged(rules)
    .map((rule) => ({ ...rule, resources: rule.resources.filter((name) => isAbout(name, installed)) }))
    .filter(({ resources }) => resources.length > 0);
}

/** Whether capfn can run there: resource types, Cluster API's feature gate, and the rights of whoever runs it. */
export async function runFindings(
  client: KubeClient,
  {
    namespace,
    account,
  }: { readonly namespace: string | undefined; readonly account: ObjectName | undefined },
): Promise<Finding[]> {
  const found = await installedFor(client);
  const installed: readonly Hypervisor[] = found.length === 0 ? ["harvester"] : found;
  const own = ownTypes.filter(({ plural }) => isAbout(plural, installed));
  const types = await typesFindings(client, [clusters, machines, ...own], found);
  const fields = await ownFieldsFinding(client, found);
  return [
    ...types,
    ...(fields === undefined ? [] : [fields]),
    await topologyFinding(client, false),
    ...(await providerFindings(client)),
    await runRights(client, { namespace, account, installed }),
  ];
}

/** Whether these objects could be applied now, all of them. */
export async function applyFindings(client: KubeClient, documents: readonly NewObject[]): Promise<Finding[]> {
  const types = new Map(
    documents.map(resourceTypeOf).map((type) => [`${type.plural}.${type.group}`, type] as const),
  );
  const isOfClass = documents.some(({ kind }) => kind === clusters.kind);
  return [
    ...(await typesFindings(
      client,
      [...types.values()].filter(({ group }) => group !== ""),
      hypervisors.filter((each) => [...types.values()].some(({ plural }) => hypervisorOf(plural) === each)),
    )),
    ...(isOfClass ? [await topologyFinding(client, true)] : []),
    await applyRights(client, documents),
  ];
}

async function applyRights(client: KubeClient, documents: readonly NewObject[]): Promise<Finding> {
  const byNamespace = Map.groupBy(documents, ({ metadata }) => metadata.namespace);
  const wanted = [...byNamespace].map(([namespace, found]) => ({
    namespace,
    rules: merged(
      found.map(resourceTypeOf).map(({ group, plural }) => ({
        apiGroups: [group],
        resources: [plural],
        verbs: ["get", "create", "patch"],
      })),
    ),
  }));
  const missing = await missingRights(client, wanted);
  return missing.length === 0
    ? ok("your rights")
    : failed("your rights", `you may not ${rightsText(missing)}`, await grants(client, missing));
}

interface RunningAs {
  readonly namespace: string | undefined;
  readonly account: ObjectName | undefined;
  readonly installed: readonly Hypervisor[];
}

/** Of a person it is no fault not to have them: capfn may run as somebody else. */
async function runRights(client: KubeClient, { namespace, account, installed }: RunningAs): Promise<Finding> {
  const ofSteps: ScopedRules[] = [{ namespace, rules: asked(stepRules(), installed) }];
  const ofHub: ScopedRules[] = [
    { namespace, rules: asked(hubRules(), installed) },
    {
      namespace: "capfn-system",
      rules: [
        { apiGroups: [""], resources: ["configmaps"], verbs: ["get", "create", "patch"] },
        { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["get", "create", "update"] },
      ],
    },
  ];
  if (account === undefined) {
    const missing = await missingRights(client, [...ofHub, ...ofSteps]);
    return missing.length === 0
      ? ok("your rights to run capfn")
      : warning(
          "your rights to run capfn",
          `you lack some; --account <namespace>/<name> checks those of capfn's ServiceAccount instead. You may not ${rightsText(missing)}`,
          await grants(client, missing),
        );
  }
  const what = `rights of ServiceAccount ${account.namespace ?? ""}/${account.name}`;
  try {
    const subject = `--serviceaccount=${account.namespace ?? ""}:${account.name}`;
    const missing = await missingRights(client, ofHub, account);
    if (missing.length > 0)
      return failed(what, `it may not ${rightsText(missing)}`, grantCommands(missing, subject));
    const missed = await missingRights(client, ofSteps, account);
    if (missed.length === 0) return ok(what);
    const said = `enough where functions have pods of their own; to run them itself it may not ${rightsText(missed)}`;
    return warning(what, said, grantCommands(missed, subject));
  } catch (error) {
    if (isKubeError(error, "forbidden"))
      return warning(what, "not checked: only administrators may ask about the rights of others");
    throw error;
  }
}

async function grants(client: KubeClient, missing: readonly ScopedRules[]): Promise<string[]> {
  const user = await whoAsks(client).catch(() => "<user>");
  const [, namespace, name] = /^system:serviceaccount:([^:]+):(.+)$/.exec(user) ?? [];
  return grantCommands(
    missing,
    namespace === undefined ? `--user=${user}` : `--serviceaccount=${namespace}:${name ?? ""}`,
  );
}
