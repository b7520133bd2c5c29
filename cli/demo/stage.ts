import * as z from "zod";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { labUsers, type Lab } from "#lab/lab.ts";
import { rke2ControlPlanes } from "#lab/rke2/objects.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { clusters, machineDeployments, secrets } from "#platform/kube/resources.ts";
import type { Clock } from "#platform/process/clock.ts";
import { projectFile } from "#platform/project-files.ts";

export const NAMESPACE = "demo";
export const CLUSTER = "demo";
export const DEPLOYMENT = "demo-workers";
export const POOL = "demo-vms";

/** What a user prepares before the first cluster: namespaces, the identity Secret, and image, key pair and pool on Harvester. */
export async function prepare(lab: Lab, clock: Clock): Promise<void> {
  const { management, harvester } = lab.client;
  for (const client of [management, harvester]) await apply(client, clock, namespaceManifest());
  await installManifests(harvester, kubeObjectManifests(await example("harvester.yaml")), clock);
  await management.create(
    secrets,
    kubeconfigSecret("harvester-identity", "kubeconfig", lab.harvester.kubeconfigFor(labUsers.capfn)),
  );
  if (lab.workload === undefined) return;
  await management.create(
    secrets,
    kubeconfigSecret(`${CLUSTER}-kubeconfig`, "value", lab.workload.kubeconfigFor(labUsers.capfn)),
  );
}

/** Applies one of the files in docs/examples, with what `change` makes of it. */
export async function applyExample(
  client: KubeClient,
  clock: Clock,
  file: string,
  change = (objects: NewObject[]): NewObject[] => objects,
): Promise<void> {
  await installManifests(client, change(kubeObjectManifests(await example(file))), clock);
}

/** The same cluster with a control plane of one machine, without which Cluster API calls no worker available. */
export function addControlPlane(objects: NewObject[]): NewObject[] {
  const { group: apiGroup, kind } = rke2ControlPlanes;
  const name = `${CLUSTER}-control-plane`;
  const controlPlaneRef = { apiGroup, kind, name };
  const withIt = objects.map((object) =>
    object.kind === clusters.kind
      ? { ...object, spec: { ...z.looseObject({}).parse(object["spec"]), controlPlaneRef } }
      : object,
  );
  return [...withIt, ...kubeObjectManifests(CONTROL_PLANE)];
}

/** The same workers with the version of their control plane: without one Cluster API calls none of them up to date. */
export function addVersion(objects: NewObject[]): NewObject[] {
  return objects.map((object) => {
    const deployment = deploymentSchema.safeParse(object).data;
    if (deployment === undefined) return object;
    const { spec } = deployment;
    const machine = { ...spec.template.spec, version: VERSION };
    return { ...deployment, spec: { ...spec, template: { ...spec.template, spec: machine } } };
  });
}

const deploymentSchema = z.looseObject({
  apiVersion: z.string(),
  kind: z.literal(machineDeployments.kind),
  metadata: z.looseObject({ name: z.string() }),
  spec: z.looseObject({ template: z.looseObject({ spec: z.looseObject({}) }) }),
});

const VERSION = "v1.34.12+rke2r1";

const CONTROL_PLANE = `
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: ${CLUSTER}-control-plane
  namespace: ${NAMESPACE}
  labels: { cluster.x-k8s.io/cluster-name: ${CLUSTER} }
spec:
  replicas: 1
  version: ${VERSION}
  rolloutStrategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1 } }
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: HarvesterMachineTemplate
        name: ${CLUSTER}-control-plane
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta1
kind: HarvesterMachineTemplate
metadata:
  name: ${CLUSTER}-control-plane
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      cpu: 2
      memory: 4Gi
      sshUser: opensuse
      sshKeyPair: default/demo
      networks: [default/vlan1]
      volumes:
        - { volumeType: image, imageName: default/leap-15, volumeSize: 20Gi, bootOrder: 1 }
`;

/** The text of a file in docs/examples. */
export function example(file: string): Promise<string> {
  return projectFile(`docs/examples/${file}`);
}

async function apply(client: KubeClient, clock: Clock, yaml: string): Promise<void> {
  await installManifests(client, kubeObjectManifests(yaml), clock);
}

function namespaceManifest(): string {
  return `apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ${NAMESPACE}\n`;
}

/** Kubeconfigs of workload clusters carry the label and type that Cluster API core looks for (contract for kubeconfig Secrets). */
function kubeconfigSecret(name: string, key: string, kubeconfig: string) {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name, namespace: NAMESPACE, labels: { "cluster.x-k8s.io/cluster-name": CLUSTER } },
    type: "cluster.x-k8s.io/secret",
    data: { [key]: Buffer.from(kubeconfig).toString("base64") },
  };
}
