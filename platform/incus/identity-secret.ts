import * as z from "zod";
import type { KubeObject } from "#platform/kube/resource.ts";
import { decodeText, plainPem, wrongCase } from "#platform/text.ts";
import { readCertificate } from "#platform/x509/certificate.ts";
import { pairProblem } from "#platform/x509/pair-problem.ts";

/** Keys of the Secret: those of Cluster API's provider for LXD and Incus, and two of ours while a successor is being introduced. */
export const identityKeys = {
  server: "server",
  serverCert: "server-crt",
  clientCert: "client-crt",
  clientKey: "client-key",
  project: "project",
  nextCert: "next-client-crt",
  nextKey: "next-client-key",
} as const;

/** Where an LXD or Incus server is, which project of it is meant, and as whom it is asked. */
export interface IncusServer {
  /** Name for logs, metrics and errors: `incus/<ns>/<secret>`. */
  readonly connection: string;
  /** `https://<host>:8443`, or `unix://<path of the socket>`. */
  readonly url: string;
  readonly project: string;
  /** PEM; undefined when authorities of the system vouch for the server. */
  readonly serverCertPem: string | undefined;
  readonly certPem: string;
  readonly keyPem: string;
  /** Whatever certificate the server shows is taken. */
  readonly isUnverified: boolean;
}

/** The Secret is no identity of LXD or Incus. The message names the key and the mend, never a value. */
export class IdentityUnfit extends Error {
  override readonly name = "IdentityUnfit";
}

const UNVERIFIED = "insecure-skip-verify";

const dataSchema = z.looseObject({ data: z.record(z.string(), z.string()).default({}) });

/**
 * What an identity Secret says, with the keys of Cluster API's Go provider for LXD and Incus.
 *
 * @throws IdentityUnfit
 */
export function readIncusServer(secret: KubeObject, connection: string): IncusServer {
  const { namespace = "", name } = secret.metadata;
  const { data } = dataSchema.parse(secret);
  const read = (key: string): string | undefined => {
    const text = plainPem(decodeText(Buffer.from(data[key] ?? "", "base64"))).trim();
    return text === "" ? undefined : text;
  };
  const unfit = (what: string) => new IdentityUnfit(`Secret ${namespace}/${name}, ${what}`);
  const key = wrongCase(Object.keys(data), [...Object.values(identityKeys), UNVERIFIED]);
  if (key !== undefined) throw unfit(`a key: ${key}`);
  const url = read("server")?.replace(/^\w+:/, (scheme) => scheme.toLowerCase());
  if (url === undefined || !URL.canParse(url) || !["https:", "unix:"].includes(new URL(url).protocol))
    throw unfit('key "server": is neither https://<host>:<port> nor unix://<path>; correct it');
  const server = { connection, url, project: read("project") ?? "default" };
  if (url.startsWith("unix:"))
    return { ...server, serverCertPem: undefined, certPem: "", keyPem: "", isUnverified: false };
  const [certPem, keyPem] = [read("client-crt"), read("client-key")];
  if (certPem === undefined || keyPem === undefined)
    throw unfit('keys "client-crt" and "client-key": are not a certificate and its key (PEM); store both');
  const problem = pairProblem(
    { certificate: certPem, key: keyPem },
    { certificate: 'key "client-crt"', key: 'key "client-key"' },
  );
  if (problem !== undefined) throw unfit(problem);
  const value = wrongCase([read(UNVERIFIED) ?? ""], ["true"]);
  if (value !== undefined) throw unfit(`key "${UNVERIFIED}": ${value}`);
  const isUnverified = read(UNVERIFIED) === "true";
  const serverCertPem = read("server-crt");
  if (serverCertPem !== undefined && !isUnverified && readCertificate(serverCertPem) === undefined)
    throw unfit('key "server-crt": is no certificate (PEM); store the one the server shows, or none');
  return { ...server, serverCertPem, certPem, keyPem, isUnverified };
}
