import { isKubeError } from "#platform/kube/errors.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { ResourceType } from "#platform/kube/resource.ts";

/** Whether the API server has this resource type. Who may not read it is `forbidden` whether it is there or not. Throws when the server does not answer. */
export async function reachOf(
  client: Pick<KubeReader, "get">,
  type: ResourceType,
  namespace = "default",
): Promise<"served" | "missing" | "forbidden"> {
  try {
    await client.get(type, { ...(type.namespaced && { namespace }), name: "capfn" });
    return "served";
  } catch (error) {
    if (isKubeError(error) && error.detail === "notServed") return "missing";
    if (isKubeError(error, "forbidden")) return "forbidden";
    throw error;
  }
}

/** Those of the types that the API server does not have. */
export async function notServed(
  client: Pick<KubeReader, "get">,
  types: readonly ResourceType[],
): Promise<ResourceType[]> {
  const answers = await Promise.all(types.map((type) => reachOf(client, type)));
  return types.filter((_, index) => answers[index] === "missing");
}

/** What to tell a person whose cluster lacks a resource type. */
export function lacks({ plural, group }: ResourceType): string {
  return `the cluster has no resource type ${plural}.${group}; choose another cluster with --kubeconfig or --context, or install capfn there first`;
}

/** The same work, whose failure for a missing resource type says what to do about it. */
export async function orLacks<Result>(type: ResourceType, work: Promise<Result>): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    if (isKubeError(error) && error.detail === "notServed") throw new Error(lacks(type), { cause: error });
    throw error;
  }
}

/**
 * For commands that would otherwise find nothing, and call that an answer.
 *
 * @throws Error with the mend when the API server lacks the type.
 */
export async function requireKind(client: Pick<KubeReader, "get">, type: ResourceType): Promise<void> {
  await requireSome(client, [type]);
}

/** The same where any of several types will do. */
export async function requireSome(
  client: Pick<KubeReader, "get">,
  types: readonly ResourceType[],
): Promise<void> {
  const [missing, ...others] = await notServed(client, types);
  if (missing !== undefined && others.length + 1 === types.length) throw new Error(lacks(missing));
}
