import { existsSync } from "node:fs";
import { join } from "node:path";
import { modulePath } from "#lab/control-plane/go-build.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import {
  isNodeProgram,
  kubectlProgram,
  nodeProgram,
  pinnedProgram,
  type NodeProgram,
  type ProgramSource,
} from "#lab/control-plane/node-programs.ts";

const sources = {
  "helm-3": tool("helm", "helm.sh/helm/v3/cmd/helm", "about 3 minutes"),
  helm: tool("helm", "helm.sh/helm/v4/cmd/helm", "about 3 minutes"),
  skaffold: tool("skaffold", "github.com/GoogleContainerTools/skaffold/v2/cmd/skaffold", "about 6 minutes"),
  kind: { module: "kind", package: "sigs.k8s.io/kind", duration: "about 10 seconds" },
  "keda-operator": keda("operator", "about 8 minutes"),
  "keda-adapter": keda("adapter", "about a minute"),
  "keda-webhooks": keda("webhooks", "about a minute"),
  "knative-controller": knative("controller", "about 3 minutes"),
  "knative-autoscaler": knative("autoscaler", "about a minute"),
  "knative-activator": knative("activator", "about a minute"),
  "knative-webhook": knative("webhook", "about a minute"),
  "knative-queue": knative("queue", "half a minute"),
  kourier: {
    module: "net-kourier",
    package: "knative.dev/net-kourier/cmd/kourier",
    duration: "about 2 minutes",
  },
} as const satisfies Record<string, ProgramSource>;

function keda(command: string, duration: string): ProgramSource {
  return { module: "keda", package: `github.com/kedacore/keda/v2/cmd/${command}`, duration };
}

function knative(command: string, duration: string): ProgramSource {
  return { module: "knative-serving", package: `knative.dev/serving/cmd/${command}`, duration };
}

/** A tool of people who install, from the module that other tests build it from too. */
function tool(name: string, path: string, duration: string): ProgramSource {
  return { module: `../../../support/deploy-tools/${name}`, package: path, duration };
}

/** A program of the cluster, or of what runs in it. */
export type ProgramName = NodeProgram | keyof typeof sources;

/** Folder of one of the suite's Go modules, or of those that nodes are made of. */
export function moduleFolder(module: string): string {
  const own = join(import.meta.dirname, "modules", module);
  return existsSync(own) ? own : modulePath(module);
}

/** Path of a program, built once from the Go module that pins it. It is static, but for a kubectl of conda-forge. */
export async function clusterProgram(host: ControlPlaneHost, name: ProgramName): Promise<string> {
  if (name === "kubectl") return kubectlProgram(host);
  if (isNodeProgram(name)) return nodeProgram(host, name);
  const source: ProgramSource = sources[name];
  return pinnedProgram(host, name, { ...source, module: moduleFolder(source.module) });
}
