import { delimiter } from "node:path";
import type { Terminal } from "#platform/terminal.ts";
import { version } from "#platform/version.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { inClusterConfig } from "#platform/kube/in-cluster.ts";
import { kubeconfigContext, loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { MANAGEMENT } from "#platform/kube/view.ts";
import type { Clock } from "#platform/process/clock.ts";
import type { Environment } from "#platform/process/environment.ts";

export interface ManagementChoice {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  /** Nobody is there to log in, so an exec plug-in that does not answer is ended. */
  readonly unattended?: boolean | undefined;
}

/** How a process finds its management cluster. */
export type ManagementSource = (
  choice: ManagementChoice,
  clock: Clock,
  environment: Environment,
) => Promise<ConnectionConfig>;

/** The management cluster: a kubeconfig when one is named, else the pod's own cluster, else the person's default kubeconfig. */
export const managementConfig: ManagementSource = async (choice, clock, environment) => {
  const named = choice.kubeconfig !== undefined || choice.context !== undefined;
  const inCluster = named ? undefined : inClusterConfig(MANAGEMENT, { clock, environment });
  return (
    inCluster ??
    loadKubeconfig(MANAGEMENT, {
      clock,
      environment,
      path: pathOf(choice, environment),
      context: choice.context,
      unattended: choice.unattended,
    })
  );
};

/** The file, where it is a single one: `KUBECONFIG` may name several, which are then merged. */
function pathOf({ kubeconfig }: ManagementChoice, environment: Environment): string | undefined {
  if (kubeconfig !== undefined) return kubeconfig;
  const files = (environment.get("KUBECONFIG") ?? "").split(delimiter).filter((path) => path !== "");
  return files.length === 1 ? files[0] : undefined;
}

/** A client for commands that send a few requests and end. */
export async function managementClient(
  choice: ManagementChoice,
  { clock, environment, random }: Pick<Terminal, "clock" | "environment" | "random">,
): Promise<KubeClient> {
  const config = await managementConfig(choice, clock, environment);
  return createKubeClient(config, { clock, random, userAgent: `capfn/${version}` });
}

/** Who asks, as the kubeconfig calls them, for what is left behind in writing. */
export async function personOf(choice: ManagementChoice, environment: Environment): Promise<string> {
  const path = pathOf(choice, environment);
  return (await kubeconfigContext({ path, context: choice.context, environment })).user;
}

/** Where an object is looked for that is named without a namespace: as for kubectl, in that of the kubeconfig's context, else in `default`. */
export async function currentNamespace(
  choice: ManagementChoice,
  { clock, environment }: Pick<Terminal, "clock" | "environment">,
): Promise<string> {
  const named = choice.kubeconfig !== undefined || choice.context !== undefined;
  if (!named && inClusterConfig(MANAGEMENT, { clock, environment }) !== undefined) return "default";
  const path = pathOf(choice, environment);
  // A kubeconfig that cannot be read is told of when it is used.
  const chosen = await kubeconfigContext({ path, context: choice.context, environment }).catch(
    () => undefined,
  );
  return chosen?.namespace ?? "default";
}
