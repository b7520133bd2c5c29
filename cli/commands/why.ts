import { Option, type Command } from "commander";
import { objectClusterOptions, outputOption } from "#cli/commands/flags.ts";
import { objectArgument } from "#cli/commands/object-argument.ts";
import type { NamedObject } from "#operator/object-question.ts";
import type { WhyFlags } from "#cli/actions/why.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn why machine/<name>`: what each function thinks of one object, and what it waits for. */
export function addWhyCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("why")
    .summary("show what each function is doing for one object, and what it waits for")
    .description(
      "Reads the cluster as the hub does and works out which functions have work for one object. From what the hub has stored it adds\n" +
        "what each waits for, until when, and how often it has tried. It changes nothing. With --hub it asks the running hub instead.",
    )
    .addArgument(objectArgument());
  for (const option of objectClusterOptions) command.addOption(option);
  command
    .addOption(
      new Option("--ledger-namespace <name>", "namespace of the hub's ConfigMaps").default("capfn-system"),
    )
    .addOption(
      new Option(
        "--hub <url>",
        "ask the running hub at its health address, e.g. http://localhost:9440; it also knows the last results",
      ),
    )
    .addOption(
      outputOption(["json", "yaml", "wide"], "json, yaml: one array; wide: also what each function is for"),
    )
    .addOption(new Option("--json", "the same as -o json"))
    .addHelpText(
      "after",
      "\nExamples:\n  capfn why machine/worker-1 -n demo\n  capfn why machine/demo/worker-1 -o yaml\n  capfn why machine/demo/worker-1 --hub http://localhost:9440",
    )
    .action(async (object: NamedObject, flags: WhyFlags) =>
      (await import("#cli/actions/why.ts")).why(object, flags, terminal),
    );
}
