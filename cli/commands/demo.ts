import { Option, type Command } from "commander";
import { hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { Terminal } from "#platform/terminal.ts";

interface DemoFlags {
  readonly on: Hypervisor;
  readonly json?: boolean;
  readonly keep?: boolean;
  readonly realCore?: boolean;
  readonly realistic?: boolean;
  readonly programs?: string;
  readonly view?: boolean;
}

/** `capfn demo`: everything on this machine. */
export function addDemoCommand(program: Command, terminal: Terminal): void {
  program
    .command("demo")
    .summary("see capfn at work on this machine, with real API servers and a simulated Harvester")
    .description(
      "Starts etcd, kube-apiservers for the management cluster, Harvester and a workload cluster, a simulated Harvester and capfn.\n" +
        "Then it creates a machine, reclaims a leaked address, handles an alert, removes an etcd member, reissues a certificate, injects an event\n" +
        "and deletes everything. It prints one line for each step of a function, and checks that nothing is left.\n" +
        "The first run downloads etcd and Kubernetes. The lab does the part of Cluster API's core until the real one is built.\n" +
        "Where `npm run test:integration` has built Harvester's own controllers and webhooks, root gets those in place of simulated ones, unless --keep is given.\n" +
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
      "create a cluster with three workers and stay up, for trying the commands of the documentation; implies --real-core; Ctrl-C ends everything",
    )
    .option(
      "--real-core",
      "run the real core of Cluster API; the first time it is compiled, which takes some minutes",
    )
    .option(
      "--realistic",
      "VMs that take as long as in a small production cluster (about eight minutes in all)",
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
      const realCore = flags.realCore === true || flags.on === "incus";
      return (await import("#cli/demo/demo.ts")).runDemo({ ...flags, realCore }, terminal);
    });
}
