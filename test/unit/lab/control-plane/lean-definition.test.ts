import { expect, test } from "vitest";
import { leanDefinition } from "#lab/control-plane/lean-definition.ts";

const definition = (spec: object) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "images.example.com" },
  spec: { group: "example.com", ...spec },
});

test("a lean definition keeps the stored version with its rules, and a field that is called description", () => {
  const field = { type: "string", maxLength: 9 };
  const schema = {
    description: "An image.",
    properties: { description: { ...field, description: "Words." } },
  };
  const whole = definition({
    conversion: { strategy: "Webhook" },
    versions: [
      { name: "v1beta1", storage: false, schema },
      { name: "v1", storage: true, schema },
    ],
  });
  expect(leanDefinition(whole)).toEqual(
    definition({ versions: [{ name: "v1", storage: true, schema: { properties: { description: field } } }] }),
  );
});
