import { createPrivateKey, type KeyObject } from "node:crypto";
import { readCertificate } from "#platform/x509/certificate.ts";

/** A certificate and its private key: as PEM, or what messages call them. */
export interface Pair {
  readonly certificate: string;
  readonly key: string;
}

/** What keeps a pair from being used, with the fix; undefined when nothing does. It quotes nothing of them. OpenSSL would name neither part. */
export function pairProblem(pem: Pair, names: Pair): string | undefined {
  const certificate = readCertificate(pem.certificate);
  if (certificate === undefined) return `${names.certificate} is no whole certificate in PEM; copy it again`;
  const key = readKey(pem.key);
  if (key === undefined)
    return `${names.key} is no whole private key in PEM, or has a passphrase; copy it again, without one`;
  return certificate.checkPrivateKey(key)
    ? undefined
    : `${names.key} does not belong to ${names.certificate}; give both of the same pair`;
}

function readKey(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(pem);
  } catch {
    return undefined;
  }
}
