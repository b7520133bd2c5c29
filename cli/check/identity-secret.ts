import * as z from "zod";
import { judgeOf, type Finding } from "#cli/check/finding.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { IdentityUnfit, readIncusServer, type IncusServer } from "#platform/incus/identity-secret.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { KubeconfigError, parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import type { ObjectName } from "#platform/kube/resource.ts";
import { secrets } from "#platform/kube/resources.ts";
import { incusConnection } from "#platform/kube/view.ts";
import { decodeText } from "#platform/text.ts";

const { ok, warning, failed } = judgeOf("management");

const secretSchema = z.looseObject({
  data: z.looseObject({ kubeconfig: z.string().optional(), server: z.string().optional() }).prefault({}),
});

/** How the identity Secret is, and the way that it holds: to Harvester, or to LXD or Incus. */
export interface IdentityLook {
  readonly finding: Finding;
  readonly config?: ConnectionConfig;
  readonly server?: IncusServer;
}

/** Reads the Secret as capfn does. Nothing of its content is in what it says. */
export async function lookAtIdentity(
  client: Pick<KubeReader, "get">,
  at: ObjectName,
  on: Hypervisor = "harvester",
): Promise<IdentityLook> {
  const what = `identity Secret ${at.namespace ?? ""}/${at.name}`;
  try {
    const found = await client.get(secrets, at);
    if (found === undefined)
      return {
        finding: failed(what, "there is none", [
          on === "incus"
            ? `capfn identity --on incus --project <project> --apply-to-management -n ${at.namespace ?? ""} --secret ${at.name}`
            : `capfn identity --harvester-kubeconfig admin-of-harvester.yaml --target-namespace <namespace> --apply-to-management -n ${at.namespace ?? ""} --secret ${at.name}`,
        ]),
      };
    const { kubeconfig: text, server } = secretSchema.parse(found).data;
    if (text === undefined && (server !== undefined || on === "incus")) {
      const { namespace, name } = found.metadata;
      return {
        finding: ok(what),
        server: readIncusServer(found, incusConnection({ namespace: namespace ?? "", name })),
      };
    }
    if (text === undefined)
      return { finding: failed(what, "it has no key kubeconfig; put the kubeconfig there") };
    const config = parseKubeconfig(decodeText(Buffer.from(text, "base64")), "harvester");
    return { finding: ok(what), config };
  } catch (error) {
    if (error instanceof KubeconfigError || error instanceof IdentityUnfit)
      return { finding: failed(what, error.message) };
    if (isKubeError(error, "forbidden"))
      return { finding: warning(what, "not checked: you may not read it") };
    throw error;
  }
}
