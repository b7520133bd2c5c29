import { parseDocument, stringify } from "yaml";
import * as z from "zod";
import type { KubeReader } from "#platform/kube/client.ts";
import { currentContextOnly, KubeconfigError, parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { clusters, secrets } from "#platform/kube/resources.ts";
import { tokenTimes } from "#platform/kube/token-times.ts";
import { factsOf, readCertificate } from "#platform/x509/certificate.ts";
import { decodeText } from "#platform/text.ts";

const secretSchema = z.looseObject({ data: z.looseObject({ value: z.string() }) });

/** What every certificate of a Kubernetes API server is for, whatever address it was made for. */
const SERVER_NAME = "kubernetes.default.svc";

const DAY_MS = 24 * 60 * 60_000;
const WARNING_DAYS = 30;

/**
 * The kubeconfig that Cluster API keeps of a workload cluster, reduced to its current context: a team may have added anything to the Secret.
 *
 * @throws Error that says what is missing, and KubeconfigError; none tells any of its content.
 */
export async function clusterKubeconfig(
  management: Pick<KubeReader, "get">,
  cluster: { readonly namespace: string; readonly name: string },
): Promise<string> {
  const { namespace, name } = cluster;
  const secret = `${name}-kubeconfig`;
  const found = await management.get(secrets, { namespace, name: secret });
  if (found === undefined) {
    const isThere = (await management.get(clusters, cluster)) !== undefined;
    throw new Error(
      isThere
        ? `Cluster ${namespace}/${name} has no kubeconfig yet; see how far it is: capfn status -n ${namespace}`
        : `no Cluster ${namespace}/${name}; see: kubectl get clusters --all-namespaces`,
    );
  }
  const value = secretSchema.safeParse(found).data?.data.value;
  if (value === undefined) throw new Error(`Secret ${namespace}/${secret} has no key value`);
  const text = decodeText(Buffer.from(value, "base64"));
  try {
    // kubectl reads YAML 1.1, where `no` needs quotes.
    return stringify(currentContextOnly(text), { lineWidth: 0, version: "1.1" });
  } catch (error) {
    if (!(error instanceof KubeconfigError)) throw error;
    throw new Error(`Secret ${namespace}/${secret}: ${error.message}`, { cause: error });
  }
}

/** The kubeconfig with another address of the API server; the certificate it shows is still checked. */
export function withServer(kubeconfig: string, server: string): string {
  const document = parseDocument(kubeconfig);
  const clusterSchema = z.looseObject({
    clusters: z.array(
      z.looseObject({ cluster: z.looseObject({ "tls-server-name": z.string().optional() }) }),
    ),
  });
  for (const [index, { cluster }] of clusterSchema.parse(document.toJS()).clusters.entries()) {
    document.setIn(["clusters", index, "cluster", "server"], server);
    document.setIn(
      ["clusters", index, "cluster", "tls-server-name"],
      cluster["tls-server-name"] ?? SERVER_NAME,
    );
  }
  return document.toString({ lineWidth: 0 });
}

/** That certificate or token end within a month, or have ended; undefined when they do not. */
export function credentialsWarning(kubeconfig: string, now: number): string | undefined {
  const { clientCertPem, token } = parseKubeconfig(kubeconfig, "workload");
  const certificate = clientCertPem === undefined ? undefined : readCertificate(clientCertPem);
  const facts =
    certificate === undefined ? tokenTimes(typeof token === "string" ? token : "") : factsOf(certificate);
  if (facts === undefined) return undefined;
  const days = Math.floor((Date.parse(facts.notAfter) - now) / DAY_MS);
  if (days >= WARNING_DAYS) return undefined;
  const when = days < 0 ? `ended on ${facts.notAfter}` : `end on ${facts.notAfter}, in ${days} days`;
  return `its credentials ${when}; Cluster API renews those in the Secret, so run this again by then`;
}
