import { readCertificates } from "#platform/x509/certificate.ts";
import { plainPem, readTextIfAny } from "#platform/text.ts";

/**
 * The certificate authorities in a PEM file that a person wrote. Without any, Node would trust those of the machine, and nobody would know.
 *
 * @throws Error that names the file when it cannot be read or holds no certificate.
 */
export async function authoritiesIn(path: string): Promise<string> {
  const text = await readTextIfAny(path);
  if (text === undefined)
    throw new Error(`${path}: does not exist or cannot be read; put the certificate authority there`);
  const pem = plainPem(text);
  if (readCertificates(pem).length === 0)
    throw new Error(`${path}: holds no certificate; put the certificate authority there, as PEM`);
  return pem;
}
