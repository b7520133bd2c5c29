import type { RequestOptions } from "node:https";

import type { KubeConfig } from "@kubernetes/client-node";

import type { ClientIdentity, ConnectionConfig } from "#platform/kube/connection-config.ts";
import { execPlugin, type PluginCredentials } from "#platform/kube/exec-plugin.ts";
import { contextIn, KubeconfigError, type ContextChoice } from "#platform/kube/kubeconfig.ts";
import { readProxyUrl } from "#platform/kube/proxy.ts";
import {
  RELOAD_AT_MOST_EVERY_MS,
  selfContainedKubeconfig,
} from "#platform/kube/self-contained-kubeconfig.ts";
import type { Clock } from "#platform/process/clock.ts";
import type { Environment } from "#platform/process/environment.ts";
import { decodeText, plainPem, readText } from "#platform/text.ts";

export interface KubeconfigFileOptions {
  readonly clock: Clock;
  /** `KUBECONFIG` or `~/.kube/config` when not given. */
  readonly path?: string | undefined;
  /** Where `KUBECONFIG` and `HOME` are read; that of the process when not given. */
  readonly environment?: Environment | undefined;
  /** The current context when not given. */
  readonly context?: string | undefined;
  /** Nobody is there to log in: an exec plug-in is asked when the first request is sent, and ended when it does not answer. */
  readonly unattended?: boolean | undefined;
}

/** A kubeconfig, and what gives credentials in place of its exec plug-in. */
interface Source {
  readonly config: KubeConfig;
  readonly plugin: (() => Promise<PluginCredentials>) | undefined;
}

interface Credentials {
  readonly token: string | undefined;
  readonly ca: string;
  readonly identity: ClientIdentity | undefined;
}

/** Exec plug-ins cache their token until it expires; this only spares the asking. */
const ASK_EVERY_MS = 30_000;

/**
 * A person's kubeconfig, with exec plug-ins and OIDC. One that needs none of these and names no further file is read here; others load
 * @kubernetes/client-node, which costs hundreds of milliseconds and tens of megabytes. After a 401 the file is read again.
 *
 * @throws KubeconfigError
 */
export async function loadKubeconfig(
  connection: string,
  options: KubeconfigFileOptions,
): Promise<ConnectionConfig> {
  const { path, ...rest } = options;
  if (path !== undefined) {
    try {
      return await selfContainedKubeconfig(connection, { ...rest, path });
    } catch {
      // The other way knows more kinds, and names the mistake.
    }
  }
  const source = await sourceOf(options);
  const loaded = source.config;
  const cluster = loaded.getCurrentCluster();
  if (cluster === null || cluster.server === "") {
    throw new KubeconfigError(
      `kubeconfig context "${loaded.getCurrentContext()}" leads to no cluster with a server; check contexts and clusters`,
    );
  }
  const { proxyUrl = "" } = cluster;
  const proxy = readProxyUrl(proxyUrl);
  if (proxyUrl !== "" && proxy === undefined) {
    throw new KubeconfigError(
      `kubeconfig cluster "${cluster.name}": proxy-url is not that of an HTTP proxy; set it to http://host:port`,
    );
  }
  const credentials = credentialSource(source, options);
  const first = await (source.plugin === undefined ? credentials() : written(loaded));
  return {
    connection,
    server: cluster.server,
    tlsServerName: cluster.tlsServerName,
    insecureSkipTlsVerify: cluster.skipTLSVerify,
    proxy,
    token: async (fresh) => (await credentials(fresh)).token,
    clientIdentity: async (fresh) => (await credentials(fresh)).identity,
    ...(first.ca === "" ? {} : { certificateAuthority: async () => (await credentials()).ca }),
  };
}

/**
 * Who the person is by the kubeconfig, and the namespace they work in.
 *
 * @throws KubeconfigError
 */
export async function kubeconfigContext({
  path,
  context,
  environment,
}: Omit<KubeconfigFileOptions, "clock">): Promise<ContextChoice> {
  if (path !== undefined) return contextIn(await readText(path), context);
  const loaded = await load({ context, environment });
  const namespace = loaded.getContextObject(loaded.getCurrentContext())?.namespace;
  return {
    user: loaded.getCurrentUser()?.name ?? "unknown",
    namespace: namespace === "" ? undefined : namespace,
  };
}

function credentialSource(
  first: Source,
  options: KubeconfigFileOptions,
): (fresh?: boolean) => Promise<Credentials> {
  const { clock } = options;
  let source = first;
  let loadedAt = clock.monotonic();
  let asked: { credentials: Promise<Credentials>; at: number } | undefined;
  return async (fresh = false) => {
    const now = clock.monotonic();
    if (fresh && now - loadedAt >= RELOAD_AT_MOST_EVERY_MS) {
      loadedAt = now;
      source = await sourceOf(options);
      asked = undefined;
    }
    if (asked === undefined || now - asked.at >= ASK_EVERY_MS) {
      asked = { credentials: ask(source), at: now };
      asked.credentials.catch(() => {
        asked = undefined;
      });
    }
    return asked.credentials;
  };
}

async function sourceOf(options: KubeconfigFileOptions): Promise<Source> {
  const config = await load(options);
  const user = config.getCurrentUser();
  const exec: unknown = user?.exec;
  if (options.unattended !== true || user === null || typeof exec !== "object" || exec === null)
    return { config, plugin: undefined };
  config.users = config.users.map((each) => ({ ...each, exec: undefined }));
  return { config, plugin: execPlugin(user.name, exec, options.clock) };
}

async function load(options: Omit<KubeconfigFileOptions, "clock">): Promise<KubeConfig> {
  const { KubeConfig } = await import("@kubernetes/client-node");
  const { mergedKubeconfig } = await import("#platform/kube/kubeconfig-merge.ts");
  const config = new KubeConfig();
  // As for kubectl, an entry that is not complete matters only when it is used.
  config.loadFromString(JSON.stringify(await mergedKubeconfig(options)), { onInvalidEntry: "filter" });
  return config;
}

async function ask({ config, plugin }: Source): Promise<Credentials> {
  return { ...(await written(config)), ...(await plugin?.()) };
}

/** What the kubeconfig itself has, or what client-node asks for. */
async function written(config: KubeConfig): Promise<Credentials> {
  const applied: RequestOptions = {};
  try {
    await config.applyToHTTPSOptions(applied);
  } catch {
    throw new KubeconfigError(
      `kubeconfig user "${config.getCurrentUser()?.name ?? ""}" gives no credentials; its exec plug-in or file failed, run it by hand`,
    );
  }
  const certPem = pemText(applied.cert);
  const keyPem = pemText(applied.key);
  return {
    token: bearerToken(applied.headers),
    ca: pemText(applied.ca),
    identity: certPem === "" || keyPem === "" ? undefined : { certPem, keyPem },
  };
}

function bearerToken(headers: RequestOptions["headers"]): string | undefined {
  const value: unknown = new Map<string, unknown>(Object.entries(headers ?? {})).get("Authorization");
  return typeof value === "string" ? value.replace(/^Bearer /, "") : undefined;
}

function pemText(value: unknown): string {
  return typeof value === "string" ? value : Buffer.isBuffer(value) ? plainPem(decodeText(value)) : "";
}
