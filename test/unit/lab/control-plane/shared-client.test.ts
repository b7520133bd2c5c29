import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { modulePath } from "#lab/control-plane/go-build.ts";

const tool = (name: string): string => join(import.meta.dirname, "../../../support/deploy-tools", name);

/** Kubernetes' client, and the modules below it that change most. Go compiles it again when one of them differs. */
const CLIENT =
  /^\t((?:k8s\.io\/(?:api|apimachinery|client-go|klog\/v2|kube-openapi|utils)|golang\.org\/x\/(?:net|oauth2|sys|term|text|time)|google\.golang\.org\/protobuf|go\.yaml\.in\/yaml\/v[23]|sigs\.k8s\.io\/(?:json|yaml)) v\S+)/gm;

function clientOf(folder: string): readonly string[] {
  const goMod = readFileSync(join(folder, "go.mod"), "utf8");
  return [...goMod.matchAll(CLIENT)].map(([, pin = ""]) => pin).toSorted();
}

test.each([
  ["capi-docker", modulePath("capi-docker")],
  ["coredns", modulePath("coredns")],
  ["helm", tool("helm")],
  ["skaffold", tool("skaffold")],
])("%s pins Kubernetes' client as Cluster API does, so that it is compiled once", (_name, folder) => {
  const wanted = clientOf(modulePath("capi"));
  expect(wanted).toContainEqual(expect.stringMatching(/^k8s\.io\/client-go v/));
  expect(clientOf(folder)).toEqual(wanted);
});
