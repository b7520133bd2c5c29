import type { Destination } from "#cli/identity/incus/server.ts";
import { createIncusClient, trustRequest } from "#platform/incus/client.ts";
import { IncusError } from "#platform/incus/errors.ts";
import type { IncusExchange } from "#platform/incus/exchange.ts";
import { CLOCK_SKEW_MS, factsOf, readCertificate } from "#platform/x509/certificate.ts";
import type { IssuedCertificate } from "#platform/x509/client-certificate.ts";
import { selfSignedClient } from "#platform/x509/self-signed.ts";

/** As long as those that `lxc` and `incus` make for themselves. */
const LIFE_MS = 3_650 * 24 * 60 * 60_000;
const TIME_LIMIT_MS = 20_000;

interface Wish {
  readonly admin: IncusExchange;
  readonly to: Destination;
  /** Of the entry in the trust store. */
  readonly name: string;
  readonly now: number;
}

/**
 * Makes a certificate, has the server trust it for the project alone, tries it, and hands it to `deliver`. If any of that fails, the server forgets it
 * again. Resolves with its fingerprint.
 */
export async function withNewCertificate(
  { admin, to, name, now }: Wish,
  deliver: (pair: IssuedCertificate) => Promise<void>,
): Promise<string> {
  const validity = { notBefore: new Date(now - CLOCK_SKEW_MS), notAfter: new Date(now + LIFE_MS) };
  const pair = await selfSignedClient("capfn", validity);
  const leaf = readCertificate(pair.certPem);
  if (leaf === undefined) throw new Error("the new certificate cannot be read");
  const { fingerprint } = factsOf(leaf);
  const entry = { name, type: "client", restricted: true, projects: [to.project], certPem: pair.certPem };
  await admin.ask({ method: "POST", path: "/certificates", body: trustRequest(entry) });
  try {
    if (!(await isTaken(pair, to)))
      throw new Error(`${to.url} does not take the new certificate for project ${to.project}; see its log`);
    await deliver(pair);
    return fingerprint;
  } catch (error) {
    await admin.ask({ method: "DELETE", path: `/certificates/${fingerprint}` });
    throw error;
  }
}

/**
 * Whether the server lets this certificate use the project, asked as capfn will ask.
 *
 * @throws Error when nothing, or another server, answers at the address.
 */
export async function isTaken(
  { certPem, keyPem }: Pick<IssuedCertificate, "certPem" | "keyPem">,
  { url, serverCertPem, project }: Destination,
): Promise<boolean> {
  const signal = AbortSignal.timeout(TIME_LIMIT_MS);
  const client = createIncusClient({ url, serverCertPem, certPem, keyPem, signal });
  try {
    return (await client.isTrusted()) && (await client.mayUse(project));
  } catch (error) {
    if (!(error instanceof IncusError)) throw error;
    if (error.reason === "refused") return false;
    const what = error.reason === "unpinned" ? "is another server" : "does not answer from here";
    throw new Error(`${url} ${what}; give the server's address with --server https://<host>:8443`, {
      cause: error,
    });
  }
}
