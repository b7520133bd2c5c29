import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSecureContext } from "node:tls";
import { afterAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { readHarvesterKubeconfig } from "#cli/cluster-yaml/harvester-kubeconfig.ts";
import type { Definition } from "#cli/contract-check/definitions.ts";
import { harvesterManifests, readManifests } from "#cli/contract-check/exercise/manifests.ts";
import { readIngressConfig } from "#events/sources/ingress/config.ts";
import { openTlsFiles } from "#events/sources/ingress/tls.ts";
import { kubeconfigIn } from "#events/sources/kubeconfig-secret.ts";
import { tokenIn } from "#events/transport/token-file.ts";
import { nodeAccess } from "#functions/cluster-api/node-access.ts";
import { createCertificateAuthority } from "#lab/control-plane/certificates.ts";
import { readIncusServer } from "#platform/incus/identity-secret.ts";
import { kubeconfigContext, loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { readBucketCredentials } from "#platform/object-store/credentials.ts";
import { parseHostKeys } from "#platform/ssh/host-keys.ts";
import { decodeText, readText } from "#platform/text.ts";
import { authoritiesIn } from "#platform/x509/authorities.ts";
import { yamlDocument } from "#platform/yaml.ts";
import { FakeApi } from "#test/support/fake-api.ts";
import { FakeClock } from "#test/support/fake-clock.ts";

const NBSP = "\u00A0";
const clock = new FakeClock();
const folder = await mkdtempDisposable(join(tmpdir(), "capfn-saved-"));
afterAll(() => folder.remove());
const { certPem, keyPem } = await createCertificateAuthority("test", Date.parse("2026-01-01"), 1);

type Save = (text: string) => Buffer;
const plain: Save = (text) => Buffer.from(text);
const indented = (text: string, by: (spaces: string) => string) => plain(text.replace(/^ +/gm, by));

const forms: Readonly<Record<string, Save>> = {
  "UTF-16": (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le"),
  "UTF-16, big-endian": (text) => Buffer.from(text, "utf16le").swap16(),
  "a byte-order mark": (text) => plain(`\uFEFF${text}`),
  CRLF: (text) => plain(text.replaceAll("\n", "\r\n")),
  "tabs as indentation": (text) => indented(text, () => "\t"),
  "tabs after colons and values": (text) => plain(text.replaceAll(": ", ":\t").replace(/$/gm, "\t")),
  "no-break indentation": (text) => indented(text, (spaces) => NBSP.repeat(spaces.length)),
  "no-break spaces after colons": (text) => plain(text.replaceAll(": ", `:${NBSP}`)),
  "no-break spaces after values": (text) => plain(text.replace(/(?<=.)$/gm, NBSP)),
  "no-break spaces only": (text) => plain(text.replaceAll(" ", NBSP)),
};

async function file(bytes: Buffer, name = "file"): Promise<string> {
  await writeFile(join(folder.path, name), bytes);
  return join(folder.path, name);
}

function secret(values: Readonly<Record<string, string>>, save = plain) {
  const data = Object.entries(values).map(([key, value]) => [key, save(value).toString("base64")] as const);
  const metadata = { namespace: "demo", name: "demo-ssh", uid: "u", resourceVersion: "1" };
  return { apiVersion: "v1", kind: "Secret", metadata, data: Object.fromEntries(data) };
}

/** Some readers answer with text what others throw. */
function unless<Result>(result: Result | string): Result {
  if (typeof result === "string") throw new Error(result);
  return result;
}

const kubeconfig = stringify({
  "current-context": "main",
  contexts: [{ name: "main", context: { cluster: "c", user: "u", namespace: "team" } }],
  clusters: [{ name: "c", cluster: { server: "https://10.0.0.1:6443" } }],
  users: [{ name: "u", user: { token: "hunter2" } }],
});
const ingress = stringify({ senders: [{ name: "a", tokenFile: "/hunter2", paths: ["/alerts"] }] });
const manifests = [harvesterManifests.cluster, harvesterManifests.machine].map((each) => stringify(each));
const backup = stringify({ items: [{ metadata: { name: "a", namespace: "b" } }], kind: "List" });
const knownHosts = `node-1 SHA256:${"a".repeat(43)}\n`;
const incus = { server: "https://10.0.0.1:8443", "client-crt": certPem, "client-key": keyPem };
const bucket = { AWS_ACCESS_KEY_ID: "id", AWS_SECRET_ACCESS_KEY: "hunter2" };
const ssh = { "ssh-privatekey": keyPem, username: "ops", known_hosts: knownHosts };

async function byDefault(bytes: Buffer) {
  const paths = `${await file(plain(""), "empty")}:${await file(bytes)}`;
  const environment = { get: (name: string) => (name === "KUBECONFIG" ? paths : undefined) };
  const { server } = await loadKubeconfig("m", { clock, environment });
  return [server, await kubeconfigContext({ environment })];
}

function inSecret(values: Readonly<Record<string, string>>, save?: Save) {
  const at = { namespace: "demo", name: "demo-ssh", key: "kubeconfig" };
  return parseKubeconfig(kubeconfigIn(secret(values, save), at), "h");
}

function toExercise(bytes: Buffer) {
  const definitions = Object.entries(harvesterManifests).map(([role, { kind }]) => ({ role, kind }));
  return readManifests(decodeText(bytes), definitions as Definition[]);
}

async function sshAccess(values: Readonly<Record<string, string>>, save?: Save) {
  const management = new FakeApi("management", { requests: [], faultAt: () => undefined });
  management.put(secret(values, save));
  const deps = { management, signal: new AbortController().signal };
  return typeof unless(await nodeAccess(deps, { namespace: "demo", name: "demo" }));
}

async function ingressTls(save: Save) {
  const files = { certificateFile: await file(save(certPem)), keyFile: await file(save(keyPem), "key") };
  const tls = await openTlsFiles(files, clock, () => undefined);
  tls.stop();
  return typeof createSecureContext(tls.current());
}

const tabs = { "tabs as indentation": /line \d+.* tab/ };
const noBreak = /line \d+ .*no-break space/;

/** Kind, its reader, and the forms that it refuses. */
const kinds: [string, (save: Save) => unknown, Readonly<Record<string, RegExp>>?][] = [
  ["kubeconfigs of KUBECONFIG", (save) => byDefault(save(kubeconfig)), tabs],
  ["a kubeconfig in a Secret", (save) => inSecret({ kubeconfig }, save), tabs],
  [
    "the kubeconfig of Harvester",
    async (save) => {
      const { text, problem } = await readHarvesterKubeconfig(await file(save(kubeconfig)));
      return unless(problem ?? parseKubeconfig(text, "h"));
    },
    tabs,
  ],
  ["the configuration of the ingress", async (save) => readIngressConfig(await file(save(ingress))), tabs],
  ["manifests to exercise", (save) => toExercise(save(manifests.join("---\n"))), tabs],
  [
    "a file of a backup",
    async (save) => yamlDocument("f", await readText(await file(save(backup)))),
    {
      ...tabs,
      ...Object.fromEntries(
        Object.keys(forms)
          .slice(-4)
          .map((form) => [form, noBreak]),
      ),
    },
  ],
  ["a token", async (save) => tokenIn(await file(save(" hunter2\n")))],
  ["a certificate authority", async (save) => (await authoritiesIn(await file(save(certPem)))).trim()],
  ["certificate and key of the ingress", ingressTls],
  ["an identity of Incus", (save) => readIncusServer(secret({ ...incus, project: "lab" }, save), "i")],
  ["a Secret of a bucket", (save) => readBucketCredentials(secret({ ...bucket, AWS_CERT: certPem }, save))],
  ["a Secret for SSH", (save) => sshAccess(ssh, save)],
  ["known_hosts", (save) => unless(parseHostKeys(decodeText(save(knownHosts)))).map(({ sha256 }) => sha256)],
];

async function refusalOf(read: () => unknown): Promise<string> {
  const refusal = await Promise.resolve()
    .then(read)
    .then(() => "it was taken", String);
  expect(refusal).not.toContain("hunter2");
  return refusal;
}

describe.each(kinds)("%s", (_kind, read, refused = {}) => {
  test.each(Object.entries(forms))("with %s gives the same, or line and cause", async (form, save) => {
    const cause = refused[form];
    if (cause === undefined) expect(await read(save)).toEqual(await read(plain));
    else expect(await refusalOf(() => read(save))).toMatch(cause);
  });
});

const miscased = (text: string, word: string) => plain(text.replace(word, word.toUpperCase()));
const inIngress = async (word: string) => readIngressConfig(await file(miscased(ingress, word)));

test.each<[string, () => unknown]>([
  ['write "namespace", not "NAMESPACE"', () => byDefault(miscased(kubeconfig, "namespace"))],
  ['write "server", not "SERVER"', () => inSecret({ kubeconfig }, (text) => miscased(text, "server"))],
  ['write "kubeconfig", not "Kubeconfig"', () => inSecret({ Kubeconfig: kubeconfig })],
  ['"TOKENFILE" (letter case counts)', () => inIngress("tokenFile")],
  ['"/alerts"|"/events" (letter case counts)', () => inIngress("/alerts")],
  ['write "spec", not "SPEC"', () => toExercise(miscased(manifests.join("---\n"), "spec"))],
  ['not "HARVESTERMACHINE"', () => toExercise(miscased(manifests.join("---\n"), "HarvesterMachine"))],
  ['write "project", not "Project"', () => readIncusServer(secret({ ...incus, Project: "lab" }), "i")],
  [
    'write "true", not "True"',
    () => readIncusServer(secret({ ...incus, "insecure-skip-verify": "True" }), "i"),
  ],
  ['write "AWS_CERT"', () => unless(readBucketCredentials(secret({ ...bucket, aws_cert: certPem })))],
  ['write "port", not "Port"', () => sshAccess({ ...ssh, Port: "2222" })],
])("wrong letter case is refused with: %s", async (cause, read) => {
  expect(await refusalOf(read)).toContain(cause);
});

test("no-break spaces in a value stay text", () => {
  const spec = {
    inside: `Note:${NBSP}a${NBSP}b`,
    block: `a:${NBSP}b${NBSP}\n${NBSP}c\n`,
    list: [`a\nb${NBSP}\n`],
  };
  const cluster = `${stringify({ ...harvesterManifests.cluster, spec })}  quoted: "a${NBSP}"\n`;
  const read = toExercise(plain(`${cluster}---\n${manifests[1]}`));
  expect(read.cluster.spec).toEqual({ ...spec, quoted: `a${NBSP}` });
  const saved = { ...spec, last: `${NBSP}a${NBSP}` };
  expect(yamlDocument("backup", stringify(saved))).toEqual(saved);
});
