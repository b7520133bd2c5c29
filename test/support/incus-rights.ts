import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { StepClient } from "#functions/contract/deps.ts";
import type { StepFunction } from "#functions/contract/function.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import type { NewObject, ResourceType } from "#platform/kube/resource.ts";
import { functionRules } from "#render/deploy/rules.ts";

const COMPONENTS = join(
  import.meta.dirname,
  "../../manifests/clusterctl-incus/infrastructure-components.yaml",
);

/** The hub's account in {@link incusRights}. */
export const incusHub = { namespace: "incus-capfn-system", name: "incus-capfn-hub" };

/** Accounts and rights of an installation for LXD and Incus alone. All names begin with `incus-`, so that no other installation adds to them. */
export function incusRights(): NewObject[] {
  const text = readFileSync(COMPONENTS, "utf8").replaceAll(" capfn-", " incus-capfn-");
  return kubeObjectManifests(text).filter(({ kind }) => /^(Namespace|ServiceAccount)$|Role/.test(kind));
}

/** What RBAC calls a client's methods, where the name differs. */
const verbs: Readonly<Record<string, string>> = {
  replace: "update",
  mergePatch: "patch",
  jsonPatch: "patch",
  apply: "patch",
  deleteCollection: "deletecollection",
};

interface Request {
  /** Name of the client's method. */
  readonly verb: string;
  readonly plural: string;
  readonly subresource?: string | undefined;
}

/** Of these requests to the management cluster, those that the function's own account may not make. It has that account when it runs in a pod of its own. */
export function beyondRights(fn: StepFunction, requests: readonly Request[]): string[] {
  const rules = functionRules(fn);
  return requests.flatMap(({ verb: method, plural, subresource }) => {
    const verb = verbs[method] ?? method;
    const resource = subresource === undefined ? plural : `${plural}/${subresource}`;
    const isGiven = rules.some((rule) => rule.resources.includes(resource) && rule.verbs.includes(verb));
    return isGiven ? [] : [`${fn.name}: ${verb} ${resource}`];
  });
}

/** The same function, which adds to `beyond` what {@link beyondRights} finds. */
export function notingRights(fn: StepFunction, beyond: Set<string>): StepFunction {
  const noting = (client: StepClient): StepClient =>
    new Proxy(client, {
      get: (_, verb: keyof StepClient) => {
        const member: unknown = Reflect.get(client, verb);
        if (typeof member !== "function") return member;
        return (type: ResourceType, ...rest: readonly ({ subresource?: string } | undefined)[]): unknown => {
          const request = { verb, plural: type.plural, subresource: rest.at(-1)?.subresource };
          for (const each of beyondRights(fn, [request])) beyond.add(each);
          return member.call(client, type, ...rest);
        };
      },
    });
  return {
    ...fn,
    run: (items, lookup, deps) => fn.run(items, lookup, { ...deps, management: noting(deps.management) }),
  };
}
