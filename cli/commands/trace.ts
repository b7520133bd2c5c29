import { Option, type Command } from "commander";
import type { TraceFlags } from "#cli/actions/trace.ts";
import { objectClusterOptions, outputOption } from "#cli/commands/flags.ts";
import { objectArgument } from "#cli/commands/object-argument.ts";
import type { NamedObject } from "#operator/object-question.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn trace machine/<name>`: what happened, from the cause to the last write. */
export function addTraceCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("trace")
    .summary("show what happened to one object, from the cause to the last write")
    .description(
      "Shows the last steps for the object: which event caused each, its result, how long it took and what it wrote, together with the\n" +
        "Kubernetes Events of the object. If another step caused a step, its name is shown.\n" +
        "The running hub remembers the last 32 steps of an object, until it restarts.",
    )
    .addArgument(objectArgument());
  for (const option of objectClusterOptions) command.addOption(option);
  command
    .addOption(
      new Option("--hub <url>", "health address of the running hub").default("http://localhost:9440"),
    )
    .addOption(outputOption(["json", "yaml"], "json, yaml: one object with steps and events"))
    .addOption(new Option("--json", "the same as -o json"))
    .addHelpText(
      "after",
      "\nExamples:\n  kubectl -n capfn-system port-forward deployment/capfn-hub 9440 &\n  capfn trace machine/worker-1 -n demo\n  capfn trace machine/demo/worker-1 -o json | jq .steps[-1]",
    )
    .action(async (object: NamedObject, flags: TraceFlags) =>
      (await import("#cli/actions/trace.ts")).trace(object, flags, terminal),
    );
}
