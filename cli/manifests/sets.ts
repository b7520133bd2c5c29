import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { ProjectFiles } from "#platform/project-files.ts";

/** What is applied, or merged into something, together. */
interface ManifestSet {
  readonly meaning: string;
  /** Paths in the repository; one that ends in a slash means the files right in that folder. */
  readonly holds: readonly string[];
  /** What it holds besides for LXD and Incus; or, if it is not for them, what to take instead. */
  readonly onIncus: readonly string[] | string;
}

const HUB = "manifests/hub/";
const RIGHTS = "manifests/rbac/";
const BY_CHART = "install the Helm chart with --set hypervisors.incus=true";
const BY_GENERATE = "write a cluster with capfn generate --on incus";
const BY_HUB = "take the sets crds, admission and in-process";

/** By the names people type, in the order in which they are needed. */
const sets: Readonly<Record<string, ManifestSet>> = {
  crds: {
    meaning: "capfn's resource types, and Cluster API's rights on them; apply them first",
    holds: ["manifests/crds/", `${HUB}external-remediation.yaml`],
    onIncus: ["manifests/incus/crds/"],
  },
  admission: {
    meaning: "rules with which the API server rejects mistakes",
    holds: ["manifests/admission/"],
    onIncus: ["manifests/incus/admission/"],
  },
  "in-process": {
    meaning: "the hub, with all functions in its process",
    holds: [HUB, "manifests/in-process/"],
    onIncus: [],
  },
  keda: {
    meaning: "the hub, and functions in pods that KEDA starts",
    holds: [HUB, RIGHTS, "manifests/keda/"],
    onIncus: BY_CHART,
  },
  knative: {
    meaning: "the hub, and functions as Knative Services",
    holds: [HUB, RIGHTS, "manifests/knative/"],
    onIncus: BY_CHART,
  },
  triggers: {
    meaning: "functions that a Knative Broker wakes, without a hub",
    holds: [`${HUB}00-namespace.yaml`, RIGHTS, "manifests/knative/triggers/"],
    onIncus: BY_HUB,
  },
  rbac: { meaning: "an account with its rights for each function", holds: [RIGHTS], onIncus: BY_CHART },
  harvester: {
    meaning: "an image, a key pair and a pool for the examples; for Harvester",
    holds: ["docs/examples/harvester.yaml"],
    onIncus: BY_GENERATE,
  },
  examples: {
    meaning: "a cluster with three workers; change it to what you have",
    holds: ["docs/examples/cluster.yaml", "docs/examples/workers.yaml"],
    onIncus: BY_GENERATE,
  },
  "cluster-class": {
    meaning: "the ClusterClass harvester-rke2; with --on incus, capn-v1beta2",
    holds: ["manifests/clusterctl/clusterclass-harvester-rke2.yaml"],
    onIncus: ["manifests/clusterctl-incus/clusterclass-capn-v1beta2.yaml"],
  },
  alerts: {
    meaning: "alerting rules, and what to scrape, for the Prometheus operator",
    holds: ["manifests/prometheus/prometheus-rule.yaml", "manifests/prometheus/monitors.yaml"],
    onIncus: [],
  },
  alertmanager: {
    meaning:
      "route and receiver that bring alerts to capfn; merge them into your Alertmanager's configuration",
    holds: ["manifests/prometheus/alertmanager.yaml"],
    onIncus: [],
  },
  dashboards: {
    meaning: "dashboards, in ConfigMaps that Grafana's sidecar finds",
    holds: ["manifests/grafana/"],
    onIncus: [],
  },
  turtles: {
    meaning: "how Rancher Turtles installs capfn; name your release in it",
    holds: ["manifests/clusterctl/capiprovider-harvester.yaml"],
    onIncus: BY_HUB,
  },
  "capi-operator": {
    meaning: "how the operator of Cluster API installs capfn; name your release in it",
    holds: ["manifests/clusterctl/infrastructureprovider-harvester.yaml"],
    onIncus: BY_HUB,
  },
};

export const setNames: readonly string[] = Object.keys(sets);

/** Every set with what it is, a line each. */
export function listOfSets(): string {
  const width = Math.max(...setNames.map((name) => name.length));
  return Object.entries(sets)
    .map(([name, { meaning }]) => `  ${name.padEnd(width)}  ${meaning}`)
    .join("\n");
}

/**
 * The files of these sets, each once, in the order of the sets.
 *
 * @throws Error when a set is not for one of the hypervisors.
 */
export function filesOf(
  names: readonly string[],
  files: ProjectFiles,
  on: readonly Hypervisor[] = ["harvester"],
): ProjectFiles {
  const wanted = names.flatMap((name) => {
    const { holds = [], onIncus = [] } = sets[name] ?? {};
    if (!on.includes("incus")) return holds;
    if (typeof onIncus === "string")
      throw new Error(`set ${name} is for Harvester only; for LXD and Incus ${onIncus}`);
    return [...holds, ...onIncus];
  });
  return new Map(
    wanted.flatMap((each) =>
      [...files].filter(([path]) => path === each || (each.endsWith("/") && folderOf(path) === each)),
    ),
  );
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/") + 1);
}
