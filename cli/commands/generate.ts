import { Option, type Command } from "commander";
import { clusterFlags, clusterSwitches } from "#cli/cluster-yaml/flags.ts";
import { incusFlags, incusSwitches } from "#cli/cluster-yaml/incus/flags.ts";
import { hypervisors } from "#platform/cluster-api/hypervisors.ts";
import type { GenerateFlags } from "#cli/actions/generate.ts";
import type { Answers } from "#cli/cluster-yaml/options.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn generate`: everything a cluster needs, from a few flags: with RKE2 on Harvester, with kubeadm on LXD and Incus. */
export function addGenerateCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("generate")
    .summary("generate the YAML of a cluster on Harvester, LXD or Incus from a few flags")
    .description(
      "Prints a Cluster of the ClusterClass harvester-rke2 and everything it needs: namespace, identity Secret, add-ons, health check.\n" +
        "Clusters do not share any of these objects. Applying them again removes nothing.\n" +
        "With --on incus it prints a Cluster of the ClusterClass capn-v1beta2, with kubeadm. Create the identity Secret before, with capfn identity.",
    );
  command.addOption(
    new Option("--on <hypervisor>", "where its machines run; incus means LXD too")
      .choices(hypervisors)
      .default("harvester"),
  );
  for (const { flags, meaning, fallback, repeated } of [...clusterFlags, ...incusFlags]) {
    const option = new Option(flags, meaning);
    if (repeated === true) option.argParser(collected);
    if (fallback !== undefined) option.default(fallback);
    command.addOption(option);
  }
  for (const { flags, meaning } of [...clusterSwitches, ...incusSwitches])
    command.addOption(new Option(flags, meaning));
  command
    .addOption(new Option("--apply", "apply the YAML to the management cluster").conflicts("dryRun"))
    .addOption(new Option("--force", "with --apply: overwrite fields that somebody else has set"))
    .addOption(
      new Option(
        "--no-check",
        "with --apply: do not check first whether the cluster can come up (capfn check)",
      ),
    )
    .addOption(new Option("--dry-run", "only print the YAML; the default"))
    .addOption(new Option("--interactive", "ask for each value that no flag gives"))
    .addOption(new Option("--kubeconfig <path>", "kubeconfig of the management cluster, for --apply"))
    .addOption(new Option("--context <name>", "context in it; its current context when left out"))
    .addHelpText(
      "after",
      "\nExamples:\n  capfn generate --name demo --image default/leap-15 --ssh-keypair default/demo --network default/vlan1 --gateway 10.50.0.1 --subnet-mask 255.255.255.0 --ip-pool demo-vms --harvester-kubeconfig identity.yaml\n" +
        "  capfn generate --name demo ... | kubectl apply --server-side --field-manager=capfn-generate -f -\n  capfn generate --interactive\n  capfn generate --on incus --name demo --identity-secret incus-identity | kubectl apply --server-side -f -",
    )
    .action(async (values: Answers & GenerateFlags) => {
      const keys = [...clusterFlags, ...clusterSwitches, ...incusFlags, ...incusSwitches].map(
        ({ key }) => key,
      );
      const answers = Object.fromEntries(keys.map((key) => [key, values[key]]));
      const given = new Set(keys.filter((key) => command.getOptionValueSource(key) === "cli"));
      const { generate } = await import("#cli/actions/generate.ts");
      // Standard output is for the YAML, so that it can be piped on.
      const streams = { input: process.stdin, output: process.stderr };
      await generate({ flags: values, answers, given }, terminal, streams);
    });
}

function collected(value: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), value];
}
