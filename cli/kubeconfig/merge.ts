import { isDeepStrictEqual } from "node:util";
import { isSeq, parseDocument } from "yaml";
import * as z from "zod";

const namedSchema = z.array(z.looseObject({ name: z.string() })).nullish();
const contextSchema = z.looseObject({
  name: z.string(),
  context: z.looseObject({ cluster: z.string().optional(), user: z.string().optional() }).nullish(),
});
const clusterSchema = z.looseObject({
  name: z.string(),
  cluster: z
    .looseObject({ server: z.string().optional(), "certificate-authority-data": z.string().optional() })
    .nullish(),
});
const kubeconfigSchema = z.looseObject({
  "current-context": z.string().optional(),
  contexts: z.array(contextSchema).nullish(),
  clusters: z.array(clusterSchema).nullish(),
  users: namedSchema,
});

type Kubeconfig = z.infer<typeof kubeconfigSchema>;

/** Names of the contexts, the current one first; undefined when the text is no kubeconfig. */
export function contextsIn(text: string): readonly string[] | undefined {
  const read = readConfig(text);
  if (read === undefined) return undefined;
  const names = (read.contexts ?? []).map(({ name }) => name);
  const current = read["current-context"];
  return names.toSorted((a, b) => Number(b === current) - Number(a === current));
}

interface MergeTarget {
  readonly path: string;
  /** Name of the Cluster whose kubeconfig is added. */
  readonly cluster: string;
}

/**
 * A kubeconfig with the clusters, users and contexts of another. What else is in it stays as it is written, comments included, and so does the current
 * context if there is one.
 *
 * @throws Error when a cluster of the same name is another one, or when another context would change.
 */
export function merged(text: string, added: string, target: MergeTarget): string {
  const { path } = target;
  const [there, more] = [readConfig(text), readConfig(added)];
  if (there === undefined || more === undefined) throw new Error(`${path} is no kubeconfig`);
  for (const cluster of more.clusters ?? []) {
    const known = there.clusters?.find(({ name }) => name === cluster.name);
    if (known === undefined || isSame(known, cluster)) continue;
    throw new Error(
      `"${cluster.name}" in ${path} is another cluster, at ${known.cluster?.server ?? "no address"}; if it is gone: kubectl --kubeconfig ${path} config delete-cluster ${cluster.name}; else choose another file`,
    );
  }
  protectOtherContexts(there, more, target);
  const document = parseDocument(text, { prettyErrors: false, logLevel: "silent" });
  for (const key of ["clusters", "users", "contexts"] as const) {
    if (!isSeq(document.get(key))) document.set(key, document.createNode([]));
    const names = (there[key] ?? []).map(({ name }) => name);
    for (const entry of more[key] ?? []) {
      const index = names.indexOf(entry.name);
      document.setIn([key, index < 0 ? names.push(entry.name) - 1 : index], document.createNode(entry));
    }
  }
  if ((there["current-context"] ?? "") === "") document.set("current-context", more["current-context"]);
  return document.toString({ lineWidth: 0 });
}

/**
 * An added context redirects no context, and changes no entry that another context uses. It counts as the same context only if its cluster entry has
 * the name of the Cluster that the user asked for, because a team chooses all other names.
 */
function protectOtherContexts(there: Kubeconfig, more: Kubeconfig, { path, cluster }: MergeTarget): void {
  const fix = (context: string) =>
    `choose another file, or remove it: kubectl --kubeconfig ${path} config delete-context ${context}`;
  for (const { name, context } of there.contexts ?? []) {
    const successor = more.contexts?.find((each) => each.name === name);
    const isRedirected = successor?.context?.cluster !== context?.cluster;
    if (successor !== undefined && !isRedirected && context?.cluster === cluster) continue;
    if (successor !== undefined && (isRedirected || successor.context?.user !== context?.user))
      throw new Error(`context "${name}" in ${path} leads to cluster "${context?.cluster}"; ${fix(name)}`);
    for (const [kind, key] of [
      ["cluster", "clusters"],
      ["user", "users"],
    ] as const) {
      const [known, added] = [there, more].map((config) =>
        config[key]?.find((entry) => entry.name === context?.[kind]),
      );
      if (added !== undefined && !isDeepStrictEqual(known, added))
        throw new Error(`${kind} "${added.name}" in ${path} is used by context "${name}"; ${fix(name)}`);
    }
  }
}

/** One that moved to another address keeps its authority, and one whose authority was renewed its address. */
function isSame(
  { cluster: a }: z.infer<typeof clusterSchema>,
  { cluster: b }: z.infer<typeof clusterSchema>,
) {
  const authority = a?.["certificate-authority-data"] ?? "";
  return a?.server === b?.server || (authority !== "" && authority === b?.["certificate-authority-data"]);
}

function readConfig(text: string): Kubeconfig | undefined {
  const document = parseDocument(text, { prettyErrors: false, logLevel: "silent" });
  return document.errors.length > 0 ? undefined : kubeconfigSchema.safeParse(document.toJS()).data;
}
