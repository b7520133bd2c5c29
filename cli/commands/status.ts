import { Option, type Command } from "commander";
import type { StatusFlags } from "#cli/actions/status.ts";
import { outputOption, quietClusterOptions } from "#cli/commands/flags.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn status`: how everything is, on one screen. */
export function addStatusCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("status")
    .summary("show the state of clusters and machines: what is blocked, why, since when, and what to do")
    .description(
      "Lists every cluster on Harvester, LXD and Incus with its state and the number of ready machines, blocked ones first. For what is blocked it says why,\n" +
        "since when, and which command shows more. It only reads the management cluster; no hub needs to run.",
    );
  for (const option of quietClusterOptions) command.addOption(option);
  command
    .addOption(
      outputOption(
        ["json", "yaml", "wide", "name"],
        "json, yaml: one object; wide: every cluster and every blocked object; name: the Clusters, as kubectl names them",
      ),
    )
    .addOption(new Option("-w, --watch", "keep running, and update when something changes"))
    .addHelpText(
      "after",
      "\nExamples:\n  capfn status\n  capfn status -n demo --watch\n  capfn status -o json | jq '.clusters[] | select(.state == \"blocked\")'",
    )
    .action(async (flags: StatusFlags) => (await import("#cli/actions/status.ts")).status(flags, terminal));
}
