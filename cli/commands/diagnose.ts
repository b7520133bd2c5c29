import { Option, type Command } from "commander";
import { objectClusterOptions } from "#cli/commands/flags.ts";
import { objectArgument } from "#cli/commands/object-argument.ts";
import type { NamedObject } from "#operator/object-question.ts";
import type { DiagnoseFlags } from "#cli/actions/diagnose.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn diagnose machine/<name>`: what holds up one machine, looked at now. */
export function addDiagnoseCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("diagnose")
    .summary(
      "look into a machine now: its VM or instance, disks and warnings on Harvester, and cloud-init of the guest",
    )
    .description(
      "Makes the same checks as capfn does for a stuck machine, and prints everything it finds. It changes nothing.\n" +
        "On Harvester it asks the guest over SSH, if there is a Secret <cluster>-ssh. On LXD and Incus it asks through the server.\n" +
        "Credentials and bootstrap data are redacted.",
    )
    .addArgument(objectArgument());
  for (const option of objectClusterOptions) command.addOption(option);
  command
    .addOption(new Option("--json", "print one JSON object"))
    .addHelpText(
      "after",
      "\nExamples:\n  capfn diagnose machine/worker-1 -n demo\n  capfn diagnose machine/demo/worker-1 --json",
    )
    .action(async (object: NamedObject, flags: DiagnoseFlags) =>
      (await import("#cli/actions/diagnose.ts")).diagnose(object, flags, terminal),
    );
}
