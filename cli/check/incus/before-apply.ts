import type { Finding } from "#cli/check/finding.ts";
import { lookAtIdentity } from "#cli/check/identity-secret.ts";
import type { IncusNeeds } from "#cli/check/incus/needs.ts";
import { incusFindings } from "#cli/check/incus/server.ts";
import type { IncusOptions } from "#cli/cluster-yaml/incus/answers.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { Terminal } from "#platform/terminal.ts";

/** Whether the identity Secret of a generated cluster is there, and its server would make the machines. */
export async function newClusterFindings(
  management: KubeReader,
  options: IncusOptions,
  terminal: Terminal,
): Promise<Finding[]> {
  const { namespace, identitySecret: name } = options;
  const { finding, server } = await lookAtIdentity(management, { namespace, name }, "incus");
  if (server === undefined) return [finding];
  const question = { server, needs: needsOf(options), images: [], version: undefined, management, namespace };
  return [finding, ...(await incusFindings({ ...question, withLeftovers: false }, terminal))];
}

/** What the ClusterClass makes of the options, as far as it is checked. */
function needsOf({ loadBalancer, privileged, profiles, image, k8sVersion }: IncusOptions): IncusNeeds {
  const spec = { unprivileged: !privileged, loadBalancer: balancerOf(loadBalancer) };
  return {
    cluster: lxcClusterView.schema.parse({ spec }),
    machines: [{ profiles, image: { name: image } }],
    versions: [k8sVersion],
  };
}

/** Only one that is an instance needs something of the server. */
function balancerOf({ lxc, oci }: IncusOptions["loadBalancer"]): object {
  if (lxc !== undefined) return { lxc: { instanceSpec: { image: { name: lxc["image"] ?? "" } } } };
  return oci === undefined ? { external: {} } : { oci };
}
