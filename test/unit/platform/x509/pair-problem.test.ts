import { generateKeyPairSync } from "node:crypto";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { openTlsFiles } from "#events/sources/ingress/tls.ts";
import { createCertificateAuthority } from "#lab/control-plane/certificates.ts";
import { identitySecret } from "#lab/incus/lxd-identity.ts";
import { readIncusServer } from "#platform/incus/identity-secret.ts";
import { TlsAgents } from "#platform/kube/tls-agents.ts";
import { FakeClock } from "#test/support/fake-clock.ts";

const pair = () => createCertificateAuthority("test", Date.parse("2026-01-01"), 1);
const [own, other] = [await pair(), await pair()];
const { privateKey } = generateKeyPairSync("ed25519");
const otherKind = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const withoutLine = (pem: string): string => pem.split("\n").toSpliced(2, 1).join("\n");

describe.each([
  [
    "a certificate that has lost a line",
    withoutLine(own.certPem),
    own.keyPem,
    /(crt|certificate)"? is no whole/,
  ],
  ["a key that has lost a line", own.certPem, withoutLine(own.keyPem), /key"? is no whole private key/],
  [
    "the key of another certificate",
    own.certPem,
    other.keyPem,
    /key"? does not belong to .*(crt|certificate)"?;/,
  ],
  ["a key of another algorithm", own.certPem, otherKind, /key"? does not belong/],
])("%s is named", (_case, cert, key, message) => {
  test("in the files that a kubeconfig names", async () => {
    const config = { connection: "a", server: "https://127.0.0.1:9", clientCertPem: cert, clientKeyPem: key };
    await expect(new TlsAgents(config).lease("requests")).rejects.toThrow(message);
  });

  test("in the identity Secret of an Incus", () => {
    const data = {
      server: "https://127.0.0.1:9",
      "server-crt": "",
      "client-crt": cert,
      "client-key": key,
      project: "",
    };
    const { metadata, ...secret } = identitySecret(data, { namespace: "demo", name: "incus" });
    const stored = { ...secret, metadata: { ...metadata, uid: "1", resourceVersion: "1" } };
    expect(() => readIncusServer(stored, "incus")).toThrow(message);
  });

  test("in the files of the ingress", async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), "capfn-pair-"));
    const files = { certificateFile: join(folder.path, "tls.crt"), keyFile: join(folder.path, "tls.key") };
    await writeFile(files.certificateFile, cert);
    await writeFile(files.keyFile, key);
    await expect(openTlsFiles(files, new FakeClock(), () => undefined)).rejects.toThrow(message);
  });
});
