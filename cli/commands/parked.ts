import { Option, type Command } from "commander";
import type { ParkedFlags } from "#cli/actions/parked.ts";
import type { ReplayFlags } from "#cli/actions/replay.ts";
import type { SkipFlags } from "#cli/actions/skip.ts";
import { objectClusterOptions, outputOption, quietClusterOptions } from "#cli/commands/flags.ts";
import { objectArgument } from "#cli/commands/object-argument.ts";
import type { NamedObject } from "#operator/object-question.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn parked`, `capfn replay`, `capfn skip`: work that waits for a person. */
export function addParkedCommands(program: Command, terminal: Terminal): void {
  addParked(program, terminal);
  addReplay(program, terminal);
  addSkip(program, terminal);
}

function addParked(program: Command, terminal: Terminal): void {
  const command = program
    .command("parked")
    .summary("list what functions have stopped retrying, and what you can do")
    .description(
      "After ten failures in 30 minutes, or an error that retrying can't fix, a function parks the object: it stops retrying until something it\n" +
        "depends on changes, or you run `capfn replay`. This lists such objects with function, reason, attempts and what to do.\n" +
        "It only reads the objects, so no hub needs to run.",
    );
  for (const option of quietClusterOptions) command.addOption(option);
  command
    .addOption(
      outputOption(
        ["json", "yaml", "name"],
        "json, yaml: one array; name: the objects, as capfn replay takes them",
      ),
    )
    .addOption(new Option("--json", "the same as -o json"))
    .addHelpText("after", "\nExamples:\n  capfn parked\n  capfn parked -n demo -o json")
    .action(async (flags: ParkedFlags) => (await import("#cli/actions/parked.ts")).parked(flags, terminal));
}

function addReplay(program: Command, terminal: Terminal): void {
  const command = program
    .command("replay")
    .summary("retry parked or skipped work")
    .description(
      "Removes the marks of parked and skipped work from the object. The running hub, or the next one, retries at once, up to ten times.\n" +
        "A function without work does nothing.",
    )
    .addArgument(objectArgument());
  for (const option of objectClusterOptions) command.addOption(option);
  command
    .addOption(new Option("--function <name>", "only this function; all functions when left out"))
    .addHelpText(
      "after",
      "\nExamples:\n  capfn replay machine/worker-1 -n demo\n  capfn replay machine/demo/worker-1 --function vm-create",
    )
    .action(async (object: NamedObject, flags: ReplayFlags) =>
      (await import("#cli/actions/replay.ts")).replay(object, flags, terminal),
    );
}

function addSkip(program: Command, terminal: Terminal): void {
  const command = program
    .command("skip")
    .summary("stop a function from working on an object until its spec changes")
    .description(
      "Records in the annotation capfn.dev/skip who skipped the work, why and when; `capfn why` and `capfn parked` show it.\n" +
        "It ends when the spec changes, when the object is deleted, or when you run `capfn replay`. You cannot skip the steps of a deletion.",
    )
    .addArgument(objectArgument());
  for (const option of objectClusterOptions) command.addOption(option);
  command
    .addOption(
      new Option("--function <name>", "the function that is to skip the object").makeOptionMandatory(),
    )
    .addOption(
      new Option("--reason <text>", "why, for those who find the object later").makeOptionMandatory(),
    )
    .addHelpText(
      "after",
      "\nExample:\n  capfn skip machine/demo/worker-1 --function vm-create --reason 'no GPU host before May'",
    )
    .action(async (object: NamedObject, flags: SkipFlags) =>
      (await import("#cli/actions/skip.ts")).skip(object, flags, terminal),
    );
}
