import { InvalidArgumentError, Option } from "commander";
import type { OutputForm } from "#cli/output.ts";
import { hypervisors, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { logLevels, type LogLevel } from "#platform/observability/log-level.ts";

/** Flags that say which management cluster is meant. */
export interface ClusterFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly logLevel: LogLevel;
  readonly requestRate: number;
}

export const clusterOptions: readonly Option[] = [
  new Option(
    "--kubeconfig <path>",
    "kubeconfig of the management cluster; in a pod, its own cluster when left out",
  ),
  new Option("--context <name>", "context in the kubeconfig; its current context when left out"),
  new Option("-n, --namespace <name>", "only objects of this namespace; all when left out"),
  new Option("--log-level <level>", "how much to log, as JSON lines on standard error")
    .choices([...logLevels])
    .default("info"),
  new Option("--request-rate <n>", "most requests per second to one API server; twice as many in a burst")
    .argParser((text) => positiveInteger("--request-rate", text))
    .default(100),
];

/** The same for a hub, which may have a part of what there is. */
export const hubClusterOptions: readonly Option[] = clusterOptions.filter(
  ({ long }) => long !== "--namespace",
);

/** What a hub works on. */
export interface HypervisorFlags {
  readonly on: readonly Hypervisor[];
}

export const hypervisorsOption = new Option(
  "--on <hypervisor...>",
  "where machines run; incus means LXD too. The resource types of each must be installed",
)
  .choices(hypervisors)
  .default(["harvester"]);

/** Default of `--lease-seconds`: a leader that was killed is followed in less than 5 s. */
export const LEASE_SECONDS = 4;

/** Flags that give a hub its part when several stand side by side. */
export const shardOptions: readonly Option[] = [
  new Option(
    "-n, --namespace <names>",
    "only objects of these namespaces, separated by commas; all when left out",
  ),
  new Option(
    "--watch-filter <value>",
    "only objects whose label cluster.x-k8s.io/watch-filter has this value; all when left out",
  ),
  new Option(
    "--shard-name <name>",
    "suffix for the names of the Lease and the ledger; derived from --namespace and --watch-filter when left out",
  ),
];

/** Flags of the broadcast lane. */
export const broadcastOptions: readonly Option[] = [
  new Option(
    "--broadcast <url>",
    "send every event and result to nats://host:4222 (JetStream), tls://host:4222, or an http(s):// sink of CloudEvents",
  ),
  new Option(
    "--broadcast-credentials <path>",
    "file with NATS credentials, <user>:<password>, or a token; for an http(s):// sink a bearer token",
  ),
  new Option("--broadcast-ca <path>", "PEM file with the certificate authorities of the receiver"),
];

/** Flags that say which running hub is meant. */
export const hubOptions: readonly Option[] = [
  new Option("--hub <url>", "send it to the ingress of a running hub, e.g. http://localhost:9443"),
  new Option("--token-file <path>", "file with your bearer token for that ingress"),
];

/** The same for commands that answer a question: they log nothing unless asked to. */
export const quietClusterOptions: readonly Option[] = clusterOptions.map((option) =>
  option.long === "--log-level"
    ? new Option("--log-level <level>", "how much to log").choices([...logLevels]).default("silent")
    : option,
);

/** The same for commands about one object. */
export const objectClusterOptions: readonly Option[] = quietClusterOptions.map((option) =>
  option.long === "--namespace"
    ? new Option("-n, --namespace <name>", "namespace of the object; that of the context when left out")
    : option,
);

/** `-o` with the forms that fit a command. */
export function outputOption(forms: readonly OutputForm[], meaning: string): Option {
  return new Option("-o, --output <form>", meaning).choices(forms).conflicts("json");
}

/** Parses a flag that counts something. The error names the flag, the value and the mend. */
export function positiveInteger(flag: string, text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value <= 0) {
    throw new InvalidArgumentError(`${flag} takes a whole number above 0, not "${text}".`);
  }
  return value;
}

/** Of whatever runs the function etcd-snapshot. */
export const snapshotsOption = new Option(
  "--etcd-snapshots <place>",
  "where to store snapshots of etcd: a directory, or s3://<bucket>/<prefix>?endpoint=<url>; no snapshots when left out",
);
