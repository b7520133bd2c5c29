import { clusterctlMoveLabel } from "#api/names.ts";
import { isTaken } from "#cli/identity/incus/certificate.ts";
import type { Destination } from "#cli/identity/incus/server.ts";
import { readIdentity } from "#functions/incus/identity-rotate/identity.ts";
import { identityKeys } from "#platform/incus/identity-secret.ts";
import type { KubeObject, NewObject, ObjectName } from "#platform/kube/resource.ts";
import type { IssuedCertificate } from "#platform/x509/client-certificate.ts";

/** The Secret by which capfn gets to LXD or Incus; `clusterctl move` takes it along. */
export function incusSecret(at: ObjectName, to: Destination, pair: IssuedCertificate): NewObject {
  const values = {
    [identityKeys.server]: to.url,
    [identityKeys.serverCert]: to.serverCertPem,
    [identityKeys.clientCert]: pair.certPem,
    [identityKeys.clientKey]: pair.keyPem,
    [identityKeys.project]: to.project,
  };
  const data = Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString("base64")]);
  const { namespace, name } = at;
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name, ...(namespace !== undefined && { namespace }), labels: { [clusterctlMoveLabel]: "" } },
    data: Object.fromEntries(data),
  };
}

/**
 * Whether a Secret that exists works as it is.
 *
 * @throws Error when it leads elsewhere: clusters may live by it.
 */
export async function stillWorks(secret: KubeObject, to: Destination): Promise<boolean> {
  const there = readIdentity(secret);
  const which = `Secret ${secret.metadata.namespace ?? ""}/${secret.metadata.name}`;
  if (typeof there === "string")
    throw new Error(`${which} holds something else; choose another name with --secret`);
  if (there.url !== to.url || there.project !== to.project)
    throw new Error(
      `${which} leads to project ${there.project} of ${there.url}, not to project ${to.project} of ${to.url}; choose another name with --secret`,
    );
  const pinsIt = there.serverCertPem === undefined || there.serverCertPem === to.serverCertPem.trim();
  return pinsIt && isTaken(there.client, to);
}
