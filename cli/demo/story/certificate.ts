import { X509Certificate } from "node:crypto";
import * as z from "zod";
import type { Session } from "#cli/demo/session.ts";
import { CLUSTER } from "#cli/demo/stage.ts";
import { applySecret, read } from "#cli/demo/story/objects.ts";
import { clientKubeconfig } from "#lab/control-plane/client-kubeconfig.ts";
import { labUsers } from "#lab/lab.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { secrets } from "#platform/kube/resources.ts";

/** capfn renews after two thirds of a certificate's life, which is three seconds away with these values. */
const AGE_MS = 111_000;
const LEFT_MS = 60_000;
const DAY_MS = 86_400_000;

const secretSchema = z.object({ data: z.object({ value: z.string() }) });

export async function reissueCertificate(session: Session): Promise<string> {
  const { workload } = session.lab;
  if (workload === undefined) throw new Error("the lab has no workload cluster");
  const now = session.terminal.clock.now();
  const validity = { notBefore: new Date(now - AGE_MS), notAfter: new Date(now + LEFT_MS) };
  const expiring = await clientKubeconfig(workload, validity, labUsers.capfn);
  session.lines.action(`Give the cluster a kubeconfig whose certificate expires in ${LEFT_MS / 1000} s.`);
  const { certPem, keyPem } = workload.certificateAuthority;
  await applySecret(session, "ca", { "tls.crt": certPem, "tls.key": keyPem });
  await applySecret(session, "kubeconfig", { value: expiring });
  let kubeconfig = expiring;
  await session.until("the kubeconfig is reissued", async () => {
    const { data } = secretSchema.parse(await read(session, secrets, `${CLUSTER}-kubeconfig`));
    kubeconfig = Buffer.from(data.value, "base64").toString();
    return kubeconfig !== expiring;
  });
  const { validToDate } = new X509Certificate(parseKubeconfig(kubeconfig, CLUSTER).clientCertPem ?? "");
  return `The new certificate is valid for ${Math.round((validToDate.getTime() - now) / DAY_MS)} days.`;
}
