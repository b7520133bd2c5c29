import { Argument, InvalidArgumentError, Option, type Command } from "commander";
import type { ManifestsFlags } from "#cli/actions/manifests.ts";
import { listOfSets, setNames } from "#cli/manifests/sets.ts";
import { hypervisors } from "#platform/cluster-api/hypervisors.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn manifests <set>`: what is applied beside capfn itself, without a clone of the repository. */
export function addManifestsCommand(program: Command, terminal: Terminal): void {
  const sets = new Argument("[sets...]", "one or more of those below; lists them when left out")
    .argParser(known)
    .default([], "their list");
  program
    .command("manifests")
    .summary("print the manifests for kubectl: resource types, rules, hub, examples, alerts and dashboards")
    .description(
      "Prints the manifests of this version of capfn as one stream of YAML, for kubectl apply, or writes them into a folder.",
    )
    .addArgument(sets)
    .addOption(
      new Option("--on <hypervisor...>", "where machines run; incus means LXD too. Write it after the sets")
        .choices(hypervisors)
        .default(["harvester"]),
    )
    .option("--image <image>", "where capfn's image is, e.g. registry.example.com/capfn:0.1.0")
    .option(
      "--output <folder>",
      "write files into this folder, as the repository has them, instead of printing",
    )
    .addHelpText(
      "after",
      `\nSets:\n${listOfSets()}\n` +
        "\nExamples:\n  capfn manifests crds admission | kubectl apply --server-side -f -\n" +
        "  capfn manifests keda --image registry.example.com/capfn:0.1.0 | kubectl apply --server-side -f -\n" +
        "  capfn manifests crds admission --on incus | kubectl apply --server-side -f -\n" +
        "  capfn manifests examples --output examples",
    )
    .action(async (names: readonly string[], flags: ManifestsFlags) =>
      (await import("#cli/actions/manifests.ts")).manifests(names, flags, terminal),
    );
}

function known(name: string, before: readonly string[]): readonly string[] {
  if (!setNames.includes(name))
    throw new InvalidArgumentError(`There is no set "${name}". These are there:\n${listOfSets()}\n`);
  return [...before, name];
}
