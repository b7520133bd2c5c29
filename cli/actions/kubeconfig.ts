import type { Place } from "#cli/commands/place-argument.ts";
import { clusterKubeconfig, credentialsWarning, withServer } from "#cli/kubeconfig/cluster-kubeconfig.ts";
import { writeKubeconfigFile } from "#cli/kubeconfig/file.ts";
import { currentNamespace, managementClient, type ManagementChoice } from "#operator/management.ts";
import { oneLine } from "#platform/printable.ts";
import { commandLine } from "#platform/ssh/command-line.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface KubeconfigFlags extends ManagementChoice {
  readonly namespace?: string;
  readonly output?: string;
  readonly merge?: boolean;
  readonly server?: string;
}

/** Hands the kubeconfig of a workload cluster to a person, on standard output unless a file is named. */
export async function kubeconfig(cluster: Place, flags: KubeconfigFlags, terminal: Terminal): Promise<void> {
  const { output, merge = false, server } = flags;
  if (merge && output === undefined) throw new Error("--merge needs --output <path>: the file to add it to");
  const namespace = cluster.namespace ?? flags.namespace ?? (await currentNamespace(flags, terminal));
  const management = await managementClient(flags, terminal);
  let text: string;
  try {
    text = await clusterKubeconfig(management, { namespace, name: cluster.name });
  } finally {
    management.close();
  }
  if (server !== undefined) text = withServer(text, server);
  const warning = credentialsWarning(text, terminal.clock.now());
  if (output === undefined) terminal.print(text.trimEnd());
  else {
    const context = await writeKubeconfigFile(output, text, { merge, cluster: cluster.name });
    const command = commandLine(
      ["kubectl", "--kubeconfig", output, "--context", context, "get", "nodes"],
      false,
    );
    terminal.say(oneLine(`${output} has it: ${command}`));
  }
  if (warning !== undefined) terminal.say(`warning: ${warning}`);
}
