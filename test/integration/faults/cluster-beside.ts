import {
  clusters,
  configMaps,
  harvesterClusters,
  harvesterMachines,
  machines,
  namespaces,
  secrets,
} from "#platform/kube/resources.ts";
import { wholeCluster } from "#test/chaos/cluster-manifests.ts";
import * as manifests from "#test/chaos/manifests.ts";
import { clusterNow, machineView } from "#test/chaos/readings.ts";
import type { TrialNames } from "#test/chaos/trial-names.ts";
import type { Play } from "#test/chaos/trial.ts";

/** Makes a whole cluster beside the trial's own, under these names; the target namespace is there already. */
export async function createBeside({ actor }: Play, names: TrialNames): Promise<void> {
  const { stage, clients } = actor.theatre;
  const { M } = clients;
  await M.create(namespaces, manifests.namespace(names.namespace));
  const { cluster, others } = wholeCluster(names);
  for (const object of others?.M ?? []) await M.create(configMaps, object);
  await M.create(secrets, manifests.kubeconfigSecret(names, "identity", "kubeconfig", stage.H));
  const kubeconfig = `${names.cluster}-kubeconfig`;
  await M.create(secrets, manifests.kubeconfigSecret(names, kubeconfig, "value", stage.W));
  const owner = await M.create(clusters, manifests.cluster(names));
  const status = { initialization: { infrastructureProvisioned: true } };
  await M.mergePatch(clusters, owner.metadata, { status }, { subresource: "status" });
  await M.create(harvesterClusters, manifests.harvesterCluster(names, owner.metadata.uid, cluster));
}

/** Makes a machine of that cluster's control plane, or a worker. */
export async function machineBeside(
  { actor }: Play,
  names: TrialNames,
  name: string,
  role: "control plane" | "worker" = "control plane",
): Promise<void> {
  const { M } = actor.theatre.clients;
  const full = names.machine(name);
  const machine = await M.create(machines, manifests.machine(names, full));
  await M.create(secrets, manifests.bootstrapSecret(names, full));
  const labels = {
    "cluster.x-k8s.io/cluster-name": names.cluster,
    ...(role === "control plane" && { "cluster.x-k8s.io/control-plane": "" }),
  };
  const options = { owner: machine.metadata.uid, metadata: { labels } };
  await M.create(harvesterMachines, manifests.harvesterMachine(names, full, options));
}

/** Resolves when the cluster has everything it asks for, and the machine serves. */
export async function comeBeside({ actor, history }: Play, names: TrialNames, name: string): Promise<void> {
  const said = (type: string) =>
    clusterNow(history, names)?.status.conditions.find((each) => each.type === type)?.reason;
  await actor.until(
    "the cluster beside has come",
    () =>
      machineView(history, names, name).complete &&
      said("LoadBalancerReady") === "LoadBalancerReady" &&
      said("CloudProviderConfigReady") === "CloudProviderConfigGeneratedSuccessfully",
  );
}
