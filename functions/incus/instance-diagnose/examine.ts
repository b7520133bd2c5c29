import type { Deps } from "#functions/contract/deps.ts";
import {
  concludeBoot,
  lookAtBoot,
  shortened,
  type GuestBoot,
} from "#functions/cluster-api/diagnosis/boot-look.ts";
import { redactor } from "#functions/cluster-api/diagnosis/redaction.ts";
import { identitySecretOf, type LxcMachineInScope } from "#functions/incus/machine-scope.ts";
import { shellIn } from "#functions/incus/shell.ts";
import type { Conclusion } from "#functions/lifecycle/stuck-machine.ts";
import { readBootstrapValue } from "#platform/cluster-api/bootstrap-secret.ts";
import type { Instances } from "#platform/incus/instances.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { secrets } from "#platform/kube/resources.ts";

/** What holds up a machine whose instance runs. */
export async function examineInstance(view: LxcMachineInScope, deps: Deps): Promise<Conclusion | undefined> {
  const { object, related } = view;
  const identity = identitySecretOf(related.lxcCluster);
  if (identity === undefined || related.cluster === undefined) return undefined;
  if (object.status.initialization?.provisioned !== true) return withoutAddress(object.meta.name);
  const boot = await bootOf(view, deps.management, await deps.instances(identity));
  return shortened(concludeBoot(boot, "instance"));
}

/** What is said of an instance that runs and has no address. */
export function withoutAddress(name: string): Conclusion {
  const message = `instance ${name} runs and has no address: look at its network, and whether DHCP answers there`;
  return { reason: "NoAddress", message };
}

/** What cloud-init in the machine's instance says, without anything of the bootstrap data. */
export async function bootOf(
  { object, related }: Pick<LxcMachineInScope, "object" | "related">,
  management: Pick<KubeReader, "get">,
  instances: Instances,
): Promise<GuestBoot> {
  const { machine, cluster, lxcCluster } = related;
  const { name, namespace } = object.meta;
  const data = machine?.spec.bootstrap.dataSecretName ?? "";
  const secret = data === "" ? undefined : await management.get(secrets, { namespace, name: data });
  const bootstrap = secret && readBootstrapValue(secret);
  const known = [name, cluster?.meta.name ?? name, lxcCluster?.spec.controlPlaneEndpoint?.host ?? name];
  const redact = bootstrap && redactor([bootstrap], known);
  return lookAtBoot(shellIn(instances, name), redact).catch((error: unknown): GuestBoot => {
    if (!isKubeError(error, "invalid", "forbidden", "notFound")) throw error;
    return { asked: false, why: `the server runs no command in it: ${error.said ?? error.reason}` };
  });
}
