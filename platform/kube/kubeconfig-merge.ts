import { access } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import * as z from "zod";
import { kubeconfigDocument, KubeconfigError } from "#platform/kube/kubeconfig.ts";
import { processEnvironment, type Environment } from "#platform/process/environment.ts";
import { readTextIfAny } from "#platform/text.ts";

const fieldsSchema = z.record(z.string(), z.unknown()).nullish();
const entrySchema = z.looseObject({
  name: z.unknown().optional(),
  cluster: fieldsSchema,
  user: fieldsSchema,
});
const entriesSchema = z
  .array(entrySchema)
  .nullish()
  .transform((entries) => entries ?? []);
const fileSchema = z.object({
  "current-context": z.string().nullish(),
  contexts: entriesSchema,
  clusters: entriesSchema,
  users: entriesSchema,
});

type Entry = z.infer<typeof entrySchema>;
type Kubeconfig = z.infer<typeof fileSchema>;

interface Choice {
  readonly path?: string | undefined;
  readonly context?: string | undefined;
  readonly environment?: Environment | undefined;
}

/** Fields that name a file, relative to the kubeconfig that has them. */
const FILE_FIELDS: ReadonlySet<string> = new Set([
  "certificate-authority",
  "client-certificate",
  "client-key",
]);

/**
 * The named file, else those of `KUBECONFIG`, else `~/.kube/config`, merged as kubectl does it: files of `KUBECONFIG` that do not exist are
 * skipped, and the first file that has a name or a current-context wins.
 *
 * @throws KubeconfigError
 */
export async function mergedKubeconfig({ path, context, environment }: Choice): Promise<Kubeconfig> {
  const paths = path === undefined ? await defaultPaths(environment ?? processEnvironment()) : [path];
  const files = await Promise.all(paths.map(read));
  const merged = {
    "current-context": context ?? files.map((file) => file["current-context"]).find(Boolean),
    contexts: firstOfEachName(files.flatMap(({ contexts }) => contexts)),
    clusters: firstOfEachName(files.flatMap(({ clusters }) => clusters)),
    users: firstOfEachName(files.flatMap(({ users }) => users)),
  };
  checkContext(merged, paths.join(", "));
  return merged;
}

async function defaultPaths(environment: Environment): Promise<string[]> {
  const named = (environment.get("KUBECONFIG") ?? "").split(delimiter).filter((path) => path !== "");
  const paths = named.length > 0 ? named : [join(environment.get("HOME") ?? homedir(), ".kube", "config")];
  const looks = await Promise.allSettled(paths.map((path) => access(path)));
  const found = paths.filter((_, at) => looks[at]?.status === "fulfilled");
  if (found.length > 0) return found;
  const why =
    named.length > 0
      ? `KUBECONFIG is set, but none of ${named.join(", ")} exists`
      : "KUBECONFIG is not set and ~/.kube/config does not exist";
  throw new KubeconfigError(`there is no kubeconfig: ${why}; name a file with --kubeconfig`);
}

async function read(path: string): Promise<Kubeconfig> {
  const unreadable = (cause: string) =>
    new KubeconfigError(
      `kubeconfig ${path} cannot be read${cause}; check that it exists and is valid (kubectl config view)`,
    );
  const text = await readTextIfAny(path);
  if (text === undefined) throw unreadable("");
  const isEmpty = text.split("\n").every((line) => /^\s*(?:#|$)/.test(line));
  let document: unknown;
  try {
    document = isEmpty ? {} : kubeconfigDocument(text);
  } catch (error) {
    throw error instanceof KubeconfigError ? unreadable(` (${error.message})`) : error;
  }
  const { data: file, error } = fileSchema.safeParse(document);
  if (file === undefined) {
    const field = error.issues[0]?.path.join(".") ?? "";
    throw unreadable(field === "" ? " (it is not one mapping)" : ` (field ${field} has the wrong type)`);
  }
  for (const { cluster, user } of [...file.clusters, ...file.users])
    makePathsAbsolute(cluster ?? user ?? {}, dirname(path));
  return file;
}

function makePathsAbsolute(fields: Record<string, unknown>, folder: string): void {
  for (const [key, value] of Object.entries(fields))
    if (FILE_FIELDS.has(key) && typeof value === "string" && value !== "")
      fields[key] = resolve(folder, value);
}

function firstOfEachName(entries: readonly Entry[]): Entry[] {
  return [...Map.groupBy(entries, ({ name }) => name).values()].flatMap((same) => same.slice(0, 1));
}

function checkContext({ contexts, "current-context": current }: Kubeconfig, file: string): void {
  const known = contexts.map(({ name }) => JSON.stringify(name)).join(", ");
  if (contexts.length === 0) {
    throw new KubeconfigError(
      `${file} has no contexts, so it is no kubeconfig; name another file with --kubeconfig`,
    );
  }
  if ((current ?? "") === "")
    throw new KubeconfigError(`kubeconfig has no current-context; choose one with --context: ${known}`);
  if (!contexts.some(({ name }) => name === current))
    throw new KubeconfigError(`kubeconfig has no context "${current}"; choose one of: ${known}`);
}
