import { X509Certificate, createPrivateKey } from "node:crypto";

import { load, YAMLException } from "js-yaml";
import * as z from "zod";

import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import { readProxyUrl } from "#platform/kube/proxy.ts";
import { oneLine } from "#platform/printable.ts";
import { withPlainSpaces, wrongCase } from "#platform/text.ts";
import { pairProblem } from "#platform/x509/pair-problem.ts";

/** What is wrong with a kubeconfig: the field and the mend, never any of its content. */
export class KubeconfigError extends Error {
  override readonly name = "KubeconfigError";

  constructor(message: string, options?: ErrorOptions) {
    // It quotes names from the kubeconfig.
    super(oneLine(message), options);
  }
}

/** What is wrong with the kubeconfig, when that is why a request was not sent. */
export function kubeconfigTrouble(error: unknown): string | undefined {
  return error instanceof Error && error.cause instanceof KubeconfigError ? error.cause.message : undefined;
}

const text = z.string().optional();

const clusterSchema = z.looseObject({
  server: text,
  "certificate-authority": text,
  "certificate-authority-data": text,
  "insecure-skip-tls-verify": z.boolean().optional(),
  "tls-server-name": text,
  "proxy-url": text,
});

const userSchema = z.looseObject({
  token: text,
  "client-certificate-data": text,
  "client-key-data": text,
});

const kubeconfigSchema = z.looseObject({
  "current-context": text,
  contexts: z
    .array(
      z.looseObject({
        name: z.string(),
        context: z.looseObject({ cluster: text, user: text, namespace: text }),
      }),
    )
    .nullish(),
  clusters: z.array(z.looseObject({ name: z.string(), cluster: clusterSchema })).nullish(),
  users: z.array(z.looseObject({ name: z.string(), user: userSchema.nullish() })).nullish(),
});

type Cluster = z.infer<typeof clusterSchema>;
type User = z.infer<typeof userSchema>;

/**
 * What a kubeconfig in a Secret must not have: it is read in another pod, where no such file exists, and where running a program
 * it names would hand the pod to whoever may write the Secret.
 */
const refusedUserFields: Readonly<Record<string, string>> = {
  exec: "runs a program; use a token or a client certificate of a ServiceAccount or user",
  "auth-provider": "needs a plug-in; use a token or a client certificate",
  tokenFile: "is a file; put the token itself into token",
  "client-certificate":
    "is a file; put the certificate into client-certificate-data (kubectl config view --flatten)",
  "client-key": "is a file; put the key into client-key-data (kubectl config view --flatten)",
  username: "basic authentication is not served by Kubernetes; use a token or a client certificate",
  as: "impersonation is not supported; use the credentials of that user",
};

/**
 * The connection of one context of a self-contained kubeconfig, its current one when none is named, e.g. of an identity Secret or of
 * the Secret `<cluster>-kubeconfig` (Cluster API contract). Pure: reads no file, runs nothing.
 *
 * @throws KubeconfigError
 */
export function parseKubeconfig(kubeconfig: string, connection: string, chosen?: string): ConnectionConfig {
  const read = readYaml(kubeconfig);
  const config = chosen === undefined ? read : { ...read, "current-context": chosen };
  const context = chooseContext(config);
  const cluster = findCluster(config, context.name, context.cluster);
  const user = findUser(config, context.name, context.user);
  return { connection, ...clusterPart(cluster.name, cluster.cluster), ...userPart(user.name, user.user) };
}

/**
 * A kubeconfig document with only the current context, its cluster and its user, and only the fields that {@link parseKubeconfig} checks.
 *
 * @throws KubeconfigError
 */
export function currentContextOnly(kubeconfig: string) {
  parseKubeconfig(kubeconfig, "");
  const config = readYaml(kubeconfig);
  const { name, ...context } = chooseContext(config);
  const { cluster } = findCluster(config, name, context.cluster);
  const { user } = findUser(config, name, context.user);
  return {
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    clusters: [{ name: context.cluster, cluster: z.object(clusterSchema.shape).parse(cluster) }],
    contexts: [{ name, context }],
    users: [{ name: context.user, user: z.object(userSchema.shape).parse(user) }],
  };
}

/** What a person has chosen with a context, besides the cluster. */
export interface ContextChoice {
  /** What people call themselves; who they are, the API server knows. */
  readonly user: string;
  /** Where commands look that are given no namespace; undefined when the context names none. */
  readonly namespace: string | undefined;
}

/**
 * User and namespace of one context, its current one when none is named.
 *
 * @throws KubeconfigError
 */
export function contextIn(kubeconfig: string, chosen?: string): ContextChoice {
  const read = readYaml(kubeconfig);
  const { user, namespace } = chooseContext(
    chosen === undefined ? read : { ...read, "current-context": chosen },
  );
  return { user, namespace };
}

function readYaml(kubeconfig: string): z.infer<typeof kubeconfigSchema> {
  const parsed = kubeconfigSchema.safeParse(kubeconfigDocument(kubeconfig));
  if (parsed.success) return parsed.data;
  const at = parsed.error.issues[0]?.path.join(".") ?? "";
  throw new KubeconfigError(
    at === ""
      ? "kubeconfig is empty or not a mapping; store the output of `kubectl config view --raw --flatten`"
      : `kubeconfig field ${at} is missing or has the wrong type; compare with \`kubectl config view --flatten\``,
  );
}

/**
 * What the YAML of a kubeconfig holds; undefined when that is not one document.
 *
 * @throws KubeconfigError
 */
export function kubeconfigDocument(kubeconfig: string): unknown {
  const document = toJavaScript(withPlainSpaces(kubeconfig));
  refuseWrongCase(document, "", new Set());
  return document;
}

/** The pod of a function reads a kubeconfig before its first step: this parser starts in half the time. */
function toJavaScript(text: string): unknown {
  try {
    return load(text);
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    if (error.mark === undefined) return undefined;
    // Not what it says: that quotes the source, and the source holds credentials.
    const { line } = error.mark;
    const tabbed = text
      .split("\n")
      .findIndex((each, at) => Math.abs(at - line) <= 1 && /^ *\t\s*\S/.test(each));
    const cause = tabbed < 0 ? line + 1 : `${tabbed + 1}, which is indented with a tab`;
    throw new KubeconfigError(`kubeconfig is not YAML: fix line ${cause}`);
  }
}

/** The keys that count, by the key that they stand under. */
const knownKeys = new Map([
  ["", Object.keys(kubeconfigSchema.shape)],
  ["contexts", ["name", "context"]],
  ["context", ["cluster", "user", "namespace"]],
  ["clusters", ["name", "cluster"]],
  ["cluster", Object.keys(clusterSchema.shape)],
  ["users", ["name", "user"]],
  ["user", [...Object.keys(userSchema.shape), ...Object.keys(refusedUserFields)]],
]);

/** `seen` keeps aliases from multiplying the work. */
function refuseWrongCase(value: unknown, under: string, seen: Set<unknown>): void {
  const known = knownKeys.get(under) ?? [];
  for (const entry of [value].flat()) {
    if (typeof entry !== "object" || entry === null || seen.has(entry)) continue;
    seen.add(entry);
    const wrong = wrongCase(Object.keys(entry), known);
    if (wrong !== undefined)
      throw new KubeconfigError(`kubeconfig ${under === "" ? "key" : under}: ${wrong}`);
    for (const [key, below] of Object.entries(entry))
      if (known.includes(key) && knownKeys.has(key) && under !== "context") refuseWrongCase(below, key, seen);
  }
}

type Kubeconfig = z.infer<typeof kubeconfigSchema>;

function chooseContext(
  config: Kubeconfig,
): ContextChoice & { readonly name: string; readonly cluster: string } {
  const known = (config.contexts ?? []).map((entry) => entry.name);
  const name = config["current-context"];
  if (name === undefined || name === "") {
    throw new KubeconfigError(`kubeconfig has no current-context; set it to one of: ${nameList(known)}`);
  }
  const context = config.contexts?.find((entry) => entry.name === name)?.context;
  if (context === undefined) {
    throw new KubeconfigError(
      `kubeconfig current-context "${name}" is not in contexts; set it to one of: ${nameList(known)}`,
    );
  }
  const { cluster, user, namespace } = context;
  if (cluster === undefined || cluster === "" || user === undefined || user === "") {
    const missing = cluster === undefined || cluster === "" ? "cluster" : "user";
    throw new KubeconfigError(`kubeconfig context "${name}" has no ${missing}; name an entry of ${missing}s`);
  }
  return { name, cluster, user, namespace: has(namespace) ? namespace : undefined };
}

function findCluster(config: Kubeconfig, context: string, name: string): { name: string; cluster: Cluster } {
  const found = config.clusters?.find((entry) => entry.name === name);
  if (found !== undefined) return found;
  throw new KubeconfigError(
    `kubeconfig cluster "${name}" of context "${context}" is not in clusters; it has: ${nameList((config.clusters ?? []).map((entry) => entry.name))}`,
  );
}

function findUser(config: Kubeconfig, context: string, name: string): { name: string; user: User } {
  const found = config.users?.find((entry) => entry.name === name);
  if (found !== undefined) return { name, user: found.user ?? {} };
  throw new KubeconfigError(
    `kubeconfig user "${name}" of context "${context}" is not in users; it has: ${nameList((config.users ?? []).map((entry) => entry.name))}`,
  );
}

function clusterPart(name: string, cluster: Cluster): Omit<ConnectionConfig, "connection"> {
  const where = `kubeconfig cluster "${name}"`;
  const { server } = cluster;
  if (server === undefined || server === "") {
    throw new KubeconfigError(`${where} has no server; set it to the API server's URL, https://host:6443`);
  }
  const url = URL.parse(server);
  if (url === null || !["https:", "http:"].includes(url.protocol)) {
    throw new KubeconfigError(`${where}: server is not an http(s) URL; set it to https://host:6443`);
  }
  if (url.username !== "" || url.password !== "") {
    throw new KubeconfigError(`${where}: server contains credentials; move them to a user entry`);
  }
  if (has(cluster["certificate-authority"])) {
    throw new KubeconfigError(
      `${where}: certificate-authority is a file; put the certificate into certificate-authority-data (kubectl config view --flatten)`,
    );
  }
  const proxy = has(cluster["proxy-url"]) ? readProxyUrl(cluster["proxy-url"]) : undefined;
  if (has(cluster["proxy-url"]) && proxy === undefined) {
    throw new KubeconfigError(
      `${where}: proxy-url is not that of an HTTP proxy; set it to http://host:port or http://user:password@host:port, percent-encoded`,
    );
  }
  const authority = cluster["certificate-authority-data"];
  const caPem = has(authority) ? certificate(`${where}: certificate-authority-data`, authority) : undefined;
  return {
    server,
    caPem,
    insecureSkipTlsVerify: cluster["insecure-skip-tls-verify"],
    tlsServerName: has(cluster["tls-server-name"]) ? cluster["tls-server-name"] : undefined,
    ...(proxy !== undefined && { proxy }),
  };
}

function userPart(
  name: string,
  user: User,
): Pick<ConnectionConfig, "token" | "clientCertPem" | "clientKeyPem"> {
  const where = `kubeconfig user "${name}"`;
  for (const [field, why] of Object.entries(refusedUserFields)) {
    const value = user[field];
    if (value !== undefined && value !== null && value !== "") {
      throw new KubeconfigError(`${where}: ${field} ${why}`);
    }
  }
  const { "client-certificate-data": certData, "client-key-data": keyData } = user;
  if (has(certData) !== has(keyData)) {
    const missing = has(certData) ? "client-key-data" : "client-certificate-data";
    throw new KubeconfigError(`${where}: ${missing} is missing; certificate and key belong together`);
  }
  const token = user.token?.trim();
  if (!has(token) && !has(certData)) {
    throw new KubeconfigError(
      `${where} has no credentials; give token, or client-certificate-data and client-key-data`,
    );
  }
  if (has(token) && /[^\x21-\x7e]/.test(token)) {
    throw new KubeconfigError(
      `${where}: token has spaces, line breaks or other characters no token has; store it again`,
    );
  }
  return {
    token: has(token) ? token : undefined,
    ...(has(certData) && has(keyData) ? clientPair(where, certData, keyData) : {}),
  };
}

function clientPair(where: string, certData: string, keyData: string) {
  const names = { certificate: "client-certificate-data", key: "client-key-data" };
  const clientCertPem = certificate(`${where}: ${names.certificate}`, certData);
  const clientKeyPem = privateKey(`${where}: ${names.key}`, keyData);
  const problem = pairProblem({ certificate: clientCertPem, key: clientKeyPem }, names);
  if (problem !== undefined) throw new KubeconfigError(`${where}: ${problem}`);
  return { clientCertPem, clientKeyPem };
}

function certificate(where: string, data: string): string {
  const pem = decodeBase64(where, data);
  if (parses(() => new X509Certificate(pem))) return pem;
  throw new KubeconfigError(`${where} is not a PEM certificate; encode the PEM file once with base64`);
}

function privateKey(where: string, data: string): string {
  const pem = decodeBase64(where, data);
  if (parses(() => createPrivateKey(pem))) return pem;
  throw new KubeconfigError(
    `${where} is not an unencrypted PEM private key; encode the PEM file once with base64`,
  );
}

function parses(parse: () => unknown): boolean {
  try {
    parse();
    return true;
  } catch {
    return false;
  }
}

function decodeBase64(where: string, data: string): string {
  const compact = data.replace(/\s+/g, "");
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(compact) || compact.length % 4 !== 0) {
    throw new KubeconfigError(`${where} is not base64; encode the PEM file with base64`);
  }
  return Buffer.from(compact, "base64").toString("utf8");
}

function has(value: string | undefined): value is string {
  return value !== undefined && value !== "";
}

function nameList(names: readonly string[]): string {
  return names.length === 0 ? "(none)" : names.map((name) => `"${name}"`).join(", ");
}
