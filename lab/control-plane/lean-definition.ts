import * as z from "zod";
import type { Manifest } from "#lab/control-plane/third-party-manifests.ts";

const specSchema = z.looseObject({ versions: z.array(z.looseObject({ storage: z.boolean() })) });

/**
 * Another project's CustomResourceDefinition with the version that is stored, and without descriptions. It takes and refuses the same objects of that
 * version. An API server decodes each write once for every version, and converts it by a webhook.
 */
export function leanDefinition(definition: Manifest): Manifest {
  const { conversion: _conversion, versions, ...spec } = specSchema.parse(definition["spec"]);
  const stored = versions.filter(({ storage }) => storage);
  const text = JSON.stringify(stored, (key, value: unknown) =>
    // A field that is called `description` has a schema, which is no string.
    key === "description" && typeof value === "string" ? undefined : value,
  );
  const lean: unknown = JSON.parse(text);
  return { ...definition, spec: { ...spec, versions: lean } };
}
