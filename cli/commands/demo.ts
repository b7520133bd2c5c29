import { Option, type Command } from "commander";
import { hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { Terminal } from "#platform/terminal.ts";

interface DemoFlags {
  readonly on: Hypervisor;
  readonly json?: boolean;
  readonly keep?: boolean;
  readonly realistic?: boolean;
  readonly programs?: string;
  readonly view?: boolean;
}

/** `capfn demo`: everything on this machine. */
export function addDemoCommand(program: Command, terminal: Terminal): void {
  program
    .command("demo")
    .summary(
      "run everything on this machine: real API servers, a simulated Harvester, machines that come and go",
    )
    .description(
      "Starts etcd, kube-apiservers for management, Harvester and workload cluster, the real Cluster API core, a simulated Harvester and capfn;\n" +
        "makes a Cluster with three workers, scales 3 -> 5 -> 1 -> deleted, shows what happens and what it costs, and checks that nothing is left.\n" +
        "The first run builds the programs it starts, which can take a quarter of an hour, and keeps them. With --programs it fetches them instead.\n" +
        "Where `npm test` has built Harvester's own controllers and webhooks, root gets those in place of simulated ones, unless --keep is given.\n" +
        "With --on incus nothing is simulated: kubeadm makes a real cluster in containers of a real LXD, which is scaled, loses a node and gets another.\n" +
        "That needs root on Debian 12; elsewhere the demo with the simulated Harvester runs. Its first run takes half an hour, later ones some minutes.",
    )
    .addOption(
      new Option("--on <hypervisor>", "where machines are made; incus is a real LXD")
        .choices(hypervisors)
        .default("harvester"),
    )
    .option("--json", "print one JSON object as the last line, for scripts")
    .option(
      "--keep",
      "stop after the first three workers and stay up, for trying the commands of the documentation; Ctrl-C ends everything",
    )
    .option(
      "--realistic",
      "VMs that take as long as in a small production cluster (about four minutes in all)",
    )
    .option(
      "--programs <url or file>",
      "archive capfn-demo-<version>-linux-<architecture>.tar.gz of a release, with SHA256SUMS beside it; CAPFN_DEMO_PROGRAMS when left out",
    )
    .option("--view", "open a page on which to see it live, as `capfn view` does")
    .addHelpText(
      "after",
      "\nExamples:\n  capfn demo\n  capfn demo --view --keep\n  capfn demo --json | tail -n 1 | jq .harvesterRequestsPerCreate\n  sudo capfn demo --on incus",
    )
    .action(async (flags: DemoFlags) => {
      if (flags.on === "incus") {
        const { lxdLabHere } = await import("#lab/incus/lxd-packages.ts");
        const here = await lxdLabHere();
        if ("tree" in here) {
          const { runDemoOnLxd } = await import("#cli/demo-on-lxd/demo.ts");
          return runDemoOnLxd(flags, terminal, here.tree);
        }
        terminal.say(`No real nodes here: ${here.missing}. This is the demo with a simulated Harvester.`);
      }
      return (await import("#cli/demo/demo.ts")).runDemo(flags, terminal);
    });
}
