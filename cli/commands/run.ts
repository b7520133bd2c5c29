import { Option, type Command } from "commander";
import {
  broadcastOptions,
  hubClusterOptions,
  hypervisorsOption,
  LEASE_SECONDS,
  positiveInteger,
  shardOptions,
  snapshotsOption,
} from "#cli/commands/flags.ts";
import type { RunFlags } from "#cli/actions/run.ts";
import type { Terminal } from "#platform/terminal.ts";

/** `capfn run`: the hub and all functions in one process. */
export function addRunCommand(program: Command, terminal: Terminal): void {
  const command = program
    .command("run")
    .summary("run the hub and all functions in this process")
    .description(
      "Watches the management cluster, hypervisors and workload clusters, and runs each function when an object needs it.\n" +
        "Watches drive the work: between changes no function runs. On SIGTERM or SIGINT it finishes the current steps, then ends.",
    );
  for (const option of [...hubClusterOptions, ...shardOptions, ...broadcastOptions])
    command.addOption(option);
  command
    .addOption(hypervisorsOption)
    .addOption(
      new Option("--metrics-bind-address <address>", "address for /metrics; 0 turns it off").default(":8080"),
    )
    .addOption(
      new Option("--metrics-secure", "serve /metrics over TLS, only to users who may get the path /metrics"),
    )
    .addOption(
      new Option(
        "--health-probe-bind-address <address>",
        "address for /healthz, /readyz, /why and /trace; 0 turns it off",
      ).default(":9440"),
    )
    .addOption(
      new Option(
        "--ingress-bind-address <address>",
        "address that receives alerts (/alerts) and CloudEvents (/events); 0 turns it off",
      ).default("0"),
    )
    .addOption(new Option("--ingress-config <path>", "YAML file that says who may send what to this address"))
    .addOption(
      new Option(
        "--ledger-namespace <name>",
        "namespace of the ConfigMaps in which the hub stores what it has done",
      ).default("capfn-system"),
    )
    .addOption(
      new Option("--max-in-flight <n>", "number of steps that run at the same time")
        .argParser((text) => positiveInteger("--max-in-flight", text))
        .default(64),
    )
    .addOption(
      new Option(
        "--leader-elect",
        "act only while holding the Lease capfn-hub in the ledger namespace; other hubs stand by",
      ),
    )
    .addOption(
      new Option(
        "--lease-seconds <n>",
        "time after which another hub takes over from a leader that was killed",
      )
        .argParser((text) => positiveInteger("--lease-seconds", text))
        .default(LEASE_SECONDS),
    )
    .addOption(snapshotsOption)
    .addOption(
      new Option(
        "--functions-url <template>",
        "URL of functions that run elsewhere, with {function} for the name; they run in this process when left out",
      ),
    )
    .addOption(
      new Option(
        "--functions-token-file <template>",
        "file with the bearer token for these functions; with {function} for the name, if each has its own",
      ),
    )
    .addOption(
      new Option(
        "--pull-bind-address <address>",
        "address where pods of functions fetch work (capfn serve --pull-from); 0 turns it off",
      ).default("0"),
    )
    .addOption(
      new Option(
        "--pull-token-file <path>",
        "file with the token that pods must show; tokens of their accounts for the audience capfn-hub when left out",
      ),
    )
    .addOption(
      new Option(
        "--scaler-bind-address <address>",
        "address where KEDA asks for work (external-push scaler, gRPC); 0 turns it off",
      ).default("0"),
    )
    .addOption(
      new Option(
        "--scaler-service <service=address>",
        "Service in --ledger-namespace that KEDA calls, and the IP address of this pod; the leading hub points the Service to itself",
      ),
    )
    .addHelpText(
      "after",
      "\nExamples:\n  capfn run --kubeconfig ~/.kube/config\n  capfn run --namespace team-a,team-b --leader-elect\n  capfn run --broadcast nats://nats.nats:4222\n  capfn run --ingress-bind-address :9443 --ingress-config ingress.yaml\n  capfn run --functions-url 'http://{function}.capfn.svc/{function}'\n  capfn run --pull-bind-address :8082 --scaler-bind-address :9090\n  curl -s localhost:9440/why/machine/demo/worker-1",
    )
    .action(async (flags: RunFlags) => (await import("#cli/actions/run.ts")).run(flags, terminal));
}
