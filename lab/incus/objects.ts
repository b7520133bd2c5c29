import { kubeObjectManifests } from "#lab/manifests.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { NAMESPACE, workersOf } from "#lab/cluster-api/names.ts";

/** The identity Secret, and that of an administrator of the server. */
export const IDENTITY = "incus-identity";
export const ADMIN = "incus-admin";

/** The name of the instance, by which capfn and the Node find each other. */
const registration = {
  kubeletExtraArgs: [{ name: "provider-id", value: "lxc:///{{ v1.local_hostname }}" }],
};

/** Only the host may set the table of connections, which kube-proxy would else do. */
const proxy = {
  path: "/run/kubeadm/kube-proxy.yaml",
  content:
    "---\napiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\nconntrack: { maxPerCore: 0 }\n",
};
const tellProxy =
  "[ ! -f /run/kubeadm/kubeadm.yaml ] || cat /run/kubeadm/kube-proxy.yaml >> /run/kubeadm/kubeadm.yaml";

const flags = (values: Readonly<Record<string, string>>) => ({
  extraArgs: Object.entries(values).map(([name, value]) => ({ name, value })),
});

/** Leaders renew their Leases less often, and keep them when the machine below is busy. */
const election = { "leader-elect-retry-period": "6s", "leader-elect-renew-deadline": "14s" };

/** Several control planes share this machine, and live for minutes. */
const clusterConfiguration = {
  // A worker that is cut off is missed after half a minute.
  controllerManager: flags({ ...election, "node-monitor-grace-period": "30s" }),
  scheduler: flags(election),
  etcd: {
    local: flags({ "unsafe-no-fsync": "true", "heartbeat-interval": "300", "election-timeout": "1500" }),
  },
};

const machine = {
  image: { name: "kubeadm/VERSION" },
  config: { "security.nesting": "true", "limits.cpu": "2", "limits.memory": "3GiB" },
  devices: ["kmsg,type=unix-char,source=/dev/kmsg,path=/dev/kmsg"],
};

/** A cluster with kubeadm in unprivileged containers: a control plane machine and a worker, behind a container with haproxy. */
export function clusterObjects(name: string, version: string): NewObject[] {
  const kubeadmConfigSpec = {
    clusterConfiguration,
    initConfiguration: { nodeRegistration: registration },
    joinConfiguration: { nodeRegistration: registration },
    files: [proxy],
    preKubeadmCommands: [tellProxy],
  };
  return kubeObjectManifests(`
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata: { name: ${name}, namespace: ${NAMESPACE} }
spec:
  clusterNetwork: { pods: { cidrBlocks: [10.244.0.0/16] }, services: { cidrBlocks: [10.96.0.0/16] } }
  infrastructureRef: { apiGroup: infrastructure.cluster.x-k8s.io, kind: LXCCluster, name: ${name} }
  controlPlaneRef: { apiGroup: controlplane.cluster.x-k8s.io, kind: KubeadmControlPlane, name: ${name} }
---
apiVersion: infrastructure.cluster.x-k8s.io/v1alpha2
kind: LXCCluster
metadata: { name: ${name}, namespace: ${NAMESPACE} }
spec:
  secretRef: { name: ${IDENTITY} }
  unprivileged: true
  skipDefaultKubeadmProfile: true
  loadBalancer: { lxc: { instanceSpec: { image: { name: haproxy } } } }
---
apiVersion: infrastructure.cluster.x-k8s.io/v1alpha2
kind: LXCMachineTemplate
metadata: { name: ${name}, namespace: ${NAMESPACE} }
spec: { template: { spec: ${JSON.stringify(machine)} } }
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: KubeadmControlPlane
metadata: { name: ${name}, namespace: ${NAMESPACE} }
spec:
  replicas: 1
  version: ${version}
  machineTemplate:
    spec:
      infrastructureRef: { apiGroup: infrastructure.cluster.x-k8s.io, kind: LXCMachineTemplate, name: ${name} }
  kubeadmConfigSpec: ${JSON.stringify(kubeadmConfigSpec)}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: KubeadmConfigTemplate
metadata: { name: ${name}, namespace: ${NAMESPACE} }
spec: { template: { spec: { joinConfiguration: { nodeRegistration: ${JSON.stringify(registration)} } } } }
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata: { name: ${workersOf(name)}, namespace: ${NAMESPACE} }
spec:
  clusterName: ${name}
  replicas: 1
  selector: { matchLabels: {} }
  template:
    spec:
      clusterName: ${name}
      version: ${version}
      bootstrap: { configRef: { apiGroup: bootstrap.cluster.x-k8s.io, kind: KubeadmConfigTemplate, name: ${name} } }
      infrastructureRef: { apiGroup: infrastructure.cluster.x-k8s.io, kind: LXCMachineTemplate, name: ${name} }
`);
}
