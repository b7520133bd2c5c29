import { Option, type Command } from "commander";
import type { IncusIdentityFlags } from "#cli/actions/identity-on-incus.ts";
import type { IdentityFlags } from "#cli/actions/identity.ts";
import { clusterOptions } from "#cli/commands/flags.ts";
import { hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { Terminal } from "#platform/terminal.ts";

/** Flags that say something for one hypervisor only. */
const only: Readonly<Record<Hypervisor, readonly string[]>> = {
  harvester: [
    "--harvester-kubeconfig",
    "--target-namespace",
    "--ingredients",
    "--cloud-provider",
    "--dry-run",
  ],
  incus: ["--socket", "--project"],
};

/** `capfn identity`: an account on Harvester, or a certificate for LXD or Incus, for capfn. */
export function addIdentityCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("identity")
    .summary("give capfn access to Harvester, LXD or Incus, with only the rights that it needs")
    .description(
      "Creates a ServiceAccount on Harvester, gives it only the rights that capfn uses, and writes its kubeconfig into a file or into a\n" +
        "Secret of the management cluster. Run it again after an upgrade: it adds new rights and changes nothing else.\n" +
        "With --on incus, run it on the server. It creates a client certificate that the server trusts for one project, and writes the\n" +
        "identity Secret. A Secret of the management cluster that still works stays as it is.",
    )
    .addOption(
      new Option("--on <hypervisor>", "where machines run; incus means LXD too")
        .choices(hypervisors)
        .default("harvester"),
    )
    .addOption(
      new Option("--project <name>", "with --on incus: the project that capfn may use; it must exist"),
    )
    .addOption(
      new Option(
        "--socket <path>",
        "with --on incus: the server's unix socket; found at the usual places when left out",
      ),
    )
    .addOption(new Option("--harvester-kubeconfig <path>", "kubeconfig of an administrator of Harvester"))
    .addOption(
      new Option(
        "--target-namespace <name>",
        "namespace on Harvester for VMs, disks and the account; created if it does not exist",
      ),
    )
    .addOption(
      new Option("--name <name>", "name of the ServiceAccount, or of the entry in the trust store").default(
        "capfn",
      ),
    )
    .addOption(
      new Option(
        "--ingredients <namespaces>",
        "namespaces on Harvester with images, key pairs and networks, separated by commas",
      )
        .argParser(listed)
        .default(["default"], "default"),
    )
    .addOption(
      new Option(
        "--cloud-provider",
        "add the rights to create credentials for Harvester's cloud provider; clusters of `capfn generate` need them",
      ),
    )
    .addOption(
      new Option(
        "--server <url>",
        "address of Harvester's API server, if capfn cannot reach the one in the kubeconfig; address of LXD or Incus, if it has several",
      ),
    )
    .addOption(
      new Option(
        "--output <path>",
        "write the kubeconfig, or with --on incus the Secret, into this file, which is readable by you only; - prints it",
      ),
    )
    .addOption(
      new Option("--apply-to-management", "put the credentials into a Secret of the management cluster"),
    )
    .addOption(
      new Option(
        "--secret <name>",
        "name of that Secret; harvester-identity or incus-identity when left out",
      ),
    )
    .addOption(new Option("-n, --namespace <name>", "its namespace; that of the context when left out"))
    .addOption(new Option("--dry-run", "print the objects for Harvester as YAML, and create nothing"));
  for (const option of clusterOptions)
    if (["--kubeconfig", "--context"].includes(option.long ?? "")) command.addOption(option);
  command
    .addHelpText(
      "after",
      "\nExamples:\n  capfn identity --harvester-kubeconfig admin-of-harvester.yaml --target-namespace demo --apply-to-management -n demo\n" +
        "  capfn identity --harvester-kubeconfig admin-of-harvester.yaml --target-namespace demo --cloud-provider --output identity.yaml\n" +
        "  capfn identity --target-namespace demo --dry-run\n" +
        "  capfn identity --on incus --project demo --apply-to-management -n demo\n" +
        "  capfn identity --on incus --project demo --server https://incus.example.com:8443 -n demo --output identity.yaml",
    )
    .action(async (flags: IdentityFlags & IncusIdentityFlags & { readonly on: Hypervisor }) => {
      refuseForeignFlags(command, flags.on);
      if (flags.on === "incus")
        await (await import("#cli/actions/identity-on-incus.ts")).identityOnIncus(flags, terminal);
      else await (await import("#cli/actions/identity.ts")).identity(flags, terminal);
    });
}

function refuseForeignFlags(command: Command, on: Hypervisor): void {
  const foreign = only[on === "incus" ? "harvester" : "incus"];
  const given = command.options
    .filter((option) => command.getOptionValueSource(option.attributeName()) === "cli")
    .find(({ long = "" }) => foreign.includes(long))?.long;
  if (given !== undefined)
    throw new Error(`${given} says nothing ${on === "incus" ? "with" : "without"} --on incus; leave it out`);
}

function listed(text: string): string[] {
  return text
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");
}
