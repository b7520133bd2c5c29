import type { ClusterFlag } from "#cli/cluster-yaml/flags.ts";

/** Kubernetes version that is used when none is named: one that the public image server of the Go provider has. */
export const INCUS_KUBERNETES_VERSION = "v1.35.5";

/** Flags that say something with `--on incus` only. */
export const incusFlags: readonly ClusterFlag[] = [
  {
    key: "identitySecret",
    flags: "--identity-secret <name>",
    meaning: "with --on incus: Secret in the namespace that says how the server is reached",
  },
  {
    key: "flavor",
    flags: "--flavor <size>",
    meaning: "with --on incus: size of a machine, e.g. c2-m4 for 2 CPUs and 4 GB of memory (default: c2-m4)",
  },
  {
    key: "loadBalancer",
    flags: "--load-balancer <kind>",
    meaning:
      "with --on incus: lxc, lxc=<image alias>, oci, kube-vip=<address>, ovn=<address>,<network> or external=<address> (default: lxc)",
  },
  {
    key: "profiles",
    flags: "--profiles <names>",
    meaning: "with --on incus: profiles of the machines, with commas between them (default: default)",
  },
];

export const incusSwitches = [
  {
    key: "privileged",
    flags: "--privileged",
    meaning: "with --on incus: containers whose root is that of the host",
  },
] as const;

/** Flags for Harvester that say the same for LXD and Incus. */
export const sharedKeys: ReadonlySet<string> = new Set([
  "name",
  "namespace",
  "cpReplicas",
  "workerReplicas",
  "k8sVersion",
  "image",
  "cni",
  "podCidr",
  "servicesCidr",
]);
