import { Argument, Option, type Command } from "commander";
import type { CheckFlags } from "#cli/actions/check.ts";
import { clusterOptions, outputOption } from "#cli/commands/flags.ts";
import { clusterNamed, placeNamed, type Place } from "#cli/commands/place-argument.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn check`: what would fail, before it does. */
export function addCheckCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("check")
    .summary("find what would fail before you create a cluster, on the management cluster and the hypervisor")
    .description(
      "Checks resource types and their versions, Cluster API's feature gate for ClusterClasses, rights on both sides, the identity, and whether\n" +
        "image, key pair, network and pools exist on Harvester; on LXD and Incus project, profiles, images and leftovers. For a running cluster it\n" +
        "checks the Nodes too. If something is missing, it prints the command that helps. It creates nothing.\n" +
        "The exit code is 1 if something would fail.",
    )
    .addArgument(
      new Argument("[cluster]", "an existing Cluster: <name> or <namespace>/<name>").argParser(clusterNamed),
    );
  for (const option of clusterOptions)
    if (["--kubeconfig", "--context"].includes(option.long ?? "")) command.addOption(option);
  command
    .addOption(
      new Option(
        "-n, --namespace <name>",
        "namespace of Cluster and identity Secret, and the only one where rights are checked; that of the context when left out",
      ),
    )
    .addOption(
      new Option(
        "--account <namespace/name>",
        "ServiceAccount that capfn runs as, e.g. capfn-system/capfn-hub; your own rights when left out",
      ).argParser(placeNamed),
    )
    .addOption(new Option("--harvester-kubeconfig <path>", "kubeconfig of Harvester that capfn is to use"))
    .addOption(
      new Option(
        "--identity-secret <namespace/name>",
        "Secret of the management cluster that leads to Harvester, LXD or Incus",
      ).argParser(placeNamed),
    )
    .addOption(new Option("--target-namespace <name>", "namespace on Harvester for VMs"))
    .addOption(new Option("--image <name>", "image; on Harvester as <namespace>/<name>").argParser(collected))
    .addOption(
      new Option(
        "--k8s-version <version>",
        "on LXD and Incus: look for the image of this version, before an upgrade",
      ),
    )
    .addOption(new Option("--ssh-keypair <namespace/name>", "key pair").argParser(collected))
    .addOption(new Option("--network <namespace/name>", "VM network").argParser(collected))
    .addOption(new Option("--ip-pool <name>", "IPPool").argParser(collected))
    .addOption(outputOption(["json", "yaml"], "json, yaml: one array"))
    .addHelpText(
      "after",
      "\nImage, key pair, network and pool may be given several times.\n\nExamples:\n  capfn check\n  capfn check demo -n demo\n  capfn check demo -n demo --k8s-version v1.36.0\n" +
        "  capfn check --identity-secret demo/harvester-identity --target-namespace demo --image default/leap-15 --ssh-keypair default/demo --network default/vlan1 --ip-pool demo-vms",
    )
    .action(async (cluster: Place | undefined, flags: CheckFlags) =>
      (await import("#cli/actions/check.ts")).check(cluster, flags, terminal),
    );
}

function collected(value: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), value];
}
