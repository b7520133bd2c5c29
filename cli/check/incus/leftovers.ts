import * as z from "zod";
import { judgeOf, type Finding } from "#cli/check/finding.ts";
import type { Ask, IncusQuestion } from "#cli/check/incus/question.ts";
import { balancerName } from "#functions/incus/balancer.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import { lxcClusterView } from "#platform/cluster-api/lxc-cluster.ts";
import { instanceView, ownerKeys } from "#platform/incus/instance.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { incusInstances, lxcClusters, lxcMachines, secrets } from "#platform/kube/resources.ts";
import { MANAGEMENT } from "#platform/kube/view.ts";
import { decodeText, plainPem } from "#platform/text.ts";
import { factsOf, readCertificate } from "#platform/x509/certificate.ts";

const { ok, warning } = judgeOf("incus");

/** Instances of clusters that no machine and no cluster here has. They may be another management cluster's, so nobody deletes them. */
export async function leftoverFindings(
  instances: Pick<KubeReader, "list">,
  { management, namespace, server }: Pick<IncusQuestion, "management" | "namespace" | "server">,
): Promise<Finding[]> {
  const what = "instances without a machine";
  const known = new Set<string>();
  for await (const { metadata } of management.list(lxcMachines, { namespace, metadataOnly: true }))
    known.add(`${metadata.namespace ?? ""}/${metadata.name}`);
  for await (const object of management.list(lxcClusters, { namespace }))
    known.add(
      `${object.metadata.namespace ?? ""}/${balancerName(seenAs(lxcClusterView, object, MANAGEMENT))}`,
    );
  const left: string[] = [];
  for await (const object of instances.list(incusInstances)) {
    const { owner } = instanceView.schema.parse(object);
    const of = owner[ownerKeys.clusterNamespace] ?? "";
    const isAsked = namespace === undefined || of === namespace;
    if (isAsked && !known.has(`${of}/${object.metadata.name}`)) left.push(object.metadata.name);
  }
  if (left.length === 0) return [ok(what, "none")];
  return [
    warning(
      what,
      `${left.length} of clusters that are not here; if no other management cluster has them, delete them:`,
      left.toSorted().map((name) => `lxc --project ${server.project} delete --force ${name}   # or: incus`),
    ),
  ];
}

const trustSchema = z.array(
  z.looseObject({
    name: z.string().default(""),
    type: z.string().default("client"),
    restricted: z.boolean().default(false),
    projects: z.array(z.string()).nullish(),
    fingerprint: z.string(),
  }),
);
const identitySchema = z.looseObject({ data: z.looseObject({ "client-crt": z.string() }) });

/** Certificates that the server trusts for the project and no identity Secret here holds. */
export async function trustFinding(
  ask: Ask,
  { management, namespace, server }: Pick<IncusQuestion, "management" | "namespace" | "server">,
): Promise<Finding> {
  const what = "trust entries nobody uses";
  const unseen = (why: string): Finding => ok(what, `not checked: ${why}`);
  const own = readCertificate(server.certPem);
  const used = new Set(own === undefined ? [] : [factsOf(own).fingerprint]);
  try {
    const entries = trustSchema.parse((await ask("/certificates", { recursion: "1" })) ?? []);
    const isAdministrator =
      server.url.startsWith("unix:") ||
      entries.some(({ restricted, fingerprint }) => !restricted && used.has(fingerprint));
    if (!isAdministrator)
      return unseen("the identity sees its own entry only; on the server: lxc config trust list");
    for await (const secret of management.list(secrets, { namespace, fieldSelector: "type=Opaque" })) {
      const text = identitySchema.safeParse(secret).data?.data["client-crt"];
      const certificate = text && readCertificate(plainPem(decodeText(Buffer.from(text, "base64"))));
      if (certificate) used.add(factsOf(certificate).fingerprint);
    }
    const left = entries.filter(
      ({ type, restricted, projects, fingerprint }) =>
        type === "client" &&
        restricted &&
        (projects ?? []).includes(server.project) &&
        !used.has(fingerprint),
    );
    if (left.length === 0) return ok(what, "none");
    const fix = left.map(({ name, fingerprint }) => `lxc config trust remove ${fingerprint}   # ${name}`);
    return warning(what, `no Secret here holds their certificates; if nobody else does, remove them:`, fix);
  } catch (error) {
    if (isKubeError(error, "forbidden")) return unseen("neither the trust store nor all Secrets may be seen");
    throw error;
  }
}
