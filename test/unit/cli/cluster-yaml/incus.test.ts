import { describe, expect, it } from "vitest";
import { loadBalancerOf, readIncusAnswers } from "#cli/cluster-yaml/incus/answers.ts";
import { incusDocuments } from "#cli/cluster-yaml/incus/documents.ts";

const defaults = {
  cpReplicas: "3",
  workerReplicas: "2",
  k8sVersion: "v1.34.13",
  cni: "calico",
  memory: "4Gi",
};

function read(answers: Record<string, unknown>) {
  return readIncusAnswers({ ...defaults, ...answers }, new Set(Object.keys(answers)));
}

describe("a cluster on LXD or Incus from flags", () => {
  it("needs a name and an identity, and takes no default that is Harvester's", () => {
    const { options } = read({ name: "demo", identitySecret: "incus" });
    expect(options).toMatchObject({
      namespace: "demo",
      k8sVersion: "v1.35.5",
      cni: "flannel",
      cpReplicas: 3,
    });
    const documents = incusDocuments(options!);
    expect(documents.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["ClusterClass", "ConfigMap"]));
    expect(documents.at(-1)).toMatchObject({
      kind: "Cluster",
      metadata: { name: "demo", namespace: "demo" },
      spec: {
        topology: {
          classRef: { name: "capn-v1beta2" },
          variables: [{ value: "incus" }, { value: false }, {}, {}],
        },
      },
    });
    expect(documents.slice(1).map(({ metadata }) => metadata.namespace)).not.toContain(undefined);
  });

  it("is told all that is wrong at once, flags for Harvester included", () => {
    const { problems } = read({ name: "1st", memory: "8Gi" });
    expect(problems).toEqual([
      expect.stringContaining('--name is "1st"; give'),
      expect.stringContaining("--identity-secret is missing; give"),
      "--memory says nothing with --on incus; leave it out",
    ]);
  });

  it.each([
    ["lxc", { lxc: {} }],
    ["lxc=mirror/haproxy", { lxc: { image: "mirror/haproxy" } }],
    ["lxc=", undefined],
    ["lxc=capi:haproxy", undefined],
    ["oci=haproxy", undefined],
    ["kube-vip=10.0.42.1", { "kube-vip": { host: "10.0.42.1" } }],
    ["ovn=10.0.42.1,ovn0", { ovn: { host: "10.0.42.1", networkName: "ovn0" } }],
    ["external=api.example.com", { external: { host: "api.example.com" } }],
    ["kube-vip", undefined],
    ["ovn=10.0.42.1", undefined],
    ["lxc=10.0.42.1", undefined],
    ["keepalived=10.0.42.1", undefined],
  ])("reads the load balancer %s", (given, expected) => {
    expect(loadBalancerOf(given)).toEqual(expected);
  });
});
