import * as z from "zod";
import { clusterNameLabel } from "#api/names.ts";
import { CLUSTER, NAMESPACE } from "#cli/demo/stage.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { apiVersionOf, type NewObject } from "#platform/kube/resource.ts";
import { harvesterMachines, machines } from "#platform/kube/resources.ts";

export interface MachineOptions {
  readonly cluster?: string;
  readonly namespace?: string;
  readonly labels?: Record<string, string>;
  readonly infrastructureAnnotations?: Record<string, string>;
  readonly networks?: readonly string[];
  readonly failureDomain?: string;
}

const templateSchema = z.looseObject({ template: z.looseObject({ spec: z.looseObject({}) }) });

/**
 * A HarvesterMachine and its Machine, without a MachineDeployment.
 *
 * @param workersExample text of `docs/examples/workers.yaml`, whose template and bootstrap Secret the machine uses
 */
export function machineObjects(workersExample: string, name: string, options: MachineOptions): NewObject[] {
  const { cluster = CLUSTER, labels = {}, infrastructureAnnotations: annotations = {} } = options;
  const { namespace = NAMESPACE, networks, failureDomain } = options;
  const metadata = { name, namespace, labels: { [clusterNameLabel]: cluster, ...labels } };
  const template = kubeObjectManifests(workersExample).find(
    ({ kind }) => kind === "HarvesterMachineTemplate",
  );
  const { spec } = templateSchema.parse(template?.["spec"]).template;
  const { group: apiGroup, kind } = harvesterMachines;
  return [
    {
      apiVersion: apiVersionOf(harvesterMachines),
      kind,
      metadata: { ...metadata, annotations },
      spec: { ...spec, ...(networks && { networks }) },
    },
    {
      apiVersion: apiVersionOf(machines),
      kind: machines.kind,
      metadata,
      spec: {
        clusterName: cluster,
        bootstrap: { dataSecretName: "demo-workers-bootstrap" },
        infrastructureRef: { apiGroup, kind, name },
        ...(failureDomain !== undefined && { failureDomain }),
      },
    },
  ];
}
