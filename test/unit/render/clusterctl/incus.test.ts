import { describe, expect, it } from "vitest";
import { classNames, incusClass } from "#render/clusterctl/incus/class.ts";
import { generatedFiles } from "#release/generate/index.ts";
import { objectsIn } from "#test/support/documentation.ts";

const files = generatedFiles();
const text = (name: string): string => files.get(`manifests/clusterctl-incus/${name}`) ?? "";

interface ClassSpec {
  readonly variables: readonly {
    readonly name: string;
    readonly required: boolean;
    readonly schema: { readonly openAPIV3Schema: { readonly default?: unknown } };
  }[];
  readonly patches: readonly { readonly name: string; readonly enabledIf?: string }[];
  readonly controlPlane: { readonly healthCheck: object };
  readonly workers: { readonly machineDeployments: readonly { readonly healthCheck: object }[] };
}

describe.each(classNames)("the ClusterClass %s", (name) => {
  const [object] = incusClass(name);
  const spec = object!["spec"] as ClassSpec;

  it("has the variables of the Go provider's [check 287]", () => {
    const said = spec.variables.map(({ name: own, required, schema }) => [
      own,
      required ? "required" : schema.openAPIV3Schema.default,
    ]);
    expect(said).toEqual([
      ["secretRef", "required"],
      ["loadBalancer", "required"],
      ["instance", "required"],
      ["etcdImageTag", ""],
      ["coreDNSImageTag", ""],
      ["privileged", true],
    ]);
  });

  it("tells the kubelet of an unprivileged container that it runs in a user namespace [check 287]", () => {
    const patches = spec.patches.filter((patch) =>
      JSON.stringify(patch).includes("KubeletInUserNamespace: true"),
    );
    expect(patches.map((patch) => patch.name)).toEqual([
      "controlPlaneConfigureUnprivileged",
      "workerConfigureUnprivileged",
    ]);
    for (const { enabledIf } of patches) expect(enabledIf).toContain("not .privileged");
  });

  it("replaces no machine when most of them are unhealthy at once [check 289]", () => {
    const [workers] = spec.workers.machineDeployments;
    for (const { healthCheck } of [spec.controlPlane, workers!])
      expect(healthCheck).toMatchObject({
        remediation: { triggerIf: { unhealthyLessThanOrEqualTo: "50%" } },
      });
  });
});

describe("the templates for clusterctl", () => {
  it("have the Go provider's variables with their defaults [check 286]", () => {
    const found = [...text("cluster-template.yaml").matchAll(/\$\{(\w+)(?::=([^}]*))?\}/g)];
    const variables = Object.fromEntries(found.map(([, name = "", byDefault]) => [name, byDefault]));
    const machine = (role: string) => ({
      [`${role}_MACHINE_COUNT`]: "1",
      [`${role}_MACHINE_TYPE`]: "container",
      [`${role}_MACHINE_FLAVOR`]: "c2-m4",
      [`${role}_MACHINE_PROFILES`]: "[default]",
      [`${role}_MACHINE_DEVICES`]: "[]",
      [`${role}_MACHINE_TARGET`]: '""',
    });
    expect(variables).toEqual({
      CLUSTER_NAME: undefined,
      KUBERNETES_VERSION: undefined,
      LXC_SECRET_NAME: undefined,
      LOAD_BALANCER: undefined,
      ...machine("CONTROL_PLANE"),
      ...machine("WORKER"),
      PRIVILEGED: "true",
      DEPLOY_KUBE_FLANNEL: "false",
      INSTALL_KUBEADM: "false",
      LXC_IMAGE_NAME: '""',
      POD_CIDR: "[10.244.0.0/16]",
      SERVICE_CIDR: "[10.96.0.0/12]",
    });
  });
});

describe("the components of the provider incus", () => {
  const objects = objectsIn(text("infrastructure-components.yaml"));

  it("have no kind and no right of Harvester's, and a hub that is told so", () => {
    const kinds = objects.filter(({ kind }) => kind === "CustomResourceDefinition");
    expect(kinds.map(({ metadata }) => metadata.name)).toContain(
      "lxcmachines.infrastructure.cluster.x-k8s.io",
    );
    expect(text("infrastructure-components.yaml")).not.toMatch(/^ +- "?(harvester|ipaddress)\w+/m);
    expect(JSON.stringify(objects.filter(({ kind }) => kind === "ClusterRole"))).not.toContain("configmaps");
    expect(kinds.map(({ metadata }) => metadata.name).join()).not.toContain("harvester");
    const [hub] = objects.filter(({ kind }) => kind === "Deployment");
    expect(JSON.stringify(hub)).toContain('"--on=incus"');
  });
});
