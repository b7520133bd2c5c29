import type { View } from "#functions/contract/function.ts";
import { BACKEND_PORT, backendsOf, frontPort, type Backend } from "#functions/incus/backends.ts";
import { defaultConfig, joined } from "#functions/incus/balancer-configure/default-config.ts";
import {
  balancerName,
  haproxyOf,
  hasInstance,
  isOci,
  isOwnBalancer,
  ovnPlace,
  speaksIpv6,
  type BalancerScope,
} from "#functions/incus/balancer.ts";
import { missingHold } from "#functions/incus/cluster-lifecycle.ts";
import { ociHaproxy } from "#functions/incus/oci-haproxy.ts";
import type { LxcClusterBody } from "#platform/cluster-api/lxc-cluster.ts";
import { renderGoTemplate } from "#platform/go-template/render.ts";
import { TemplateError, textOf } from "#platform/go-template/value.ts";

export type BalancerView = View<LxcClusterBody, BalancerScope>;

/** What haproxy is to read, or why there is no such text. */
type Wanted = { readonly content: string } | { readonly problem: string };

/** Everything that haproxy's configuration is made of; undefined while there is no load balancer of ours, or no backend. Cheap enough for a predicate. */
export function haproxySettings({ object: own, related }: BalancerView) {
  const { cluster, balancer } = related;
  if (!hasInstance(own) || balancer?.state !== "Running" || !isOwnBalancer(balancer, own, cluster))
    return undefined;
  const backends = backendsOf(own, related);
  if (backends.length === 0) return undefined;
  const { customHAProxyConfigTemplate: template = "", disableHealthzCheck } = haproxyOf(own) ?? {};
  return {
    template,
    backends,
    port: frontPort(own),
    backendPort: BACKEND_PORT,
    isIpv6: speaksIpv6(cluster),
    isOci: isOci(own),
    hasHealthz: disableHealthzCheck !== true,
  };
}

/** Renders {@link haproxySettings}; the same settings give the same text. Only the step calls it, because a user wrote the template. */
export function balancerConfig(view: BalancerView): Wanted | undefined {
  const settings = haproxySettings(view);
  if (settings === undefined) return undefined;
  try {
    const text =
      settings.template === "" ? defaultConfig(settings) : customConfig(settings.template, settings);
    const pidFile = settings.isOci ? `global\n  pidfile ${ociHaproxy.pidFile}\n` : "";
    return { content: `${MARK} for ${balancerName(view.object)}.\n${pidFile}${text}` };
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const kind = settings.isOci ? "oci" : "lxc";
    return { problem: `spec.loadBalancer.${kind}.customHAProxyConfigTemplate: ${error.message}` };
  }
}

/** The machines behind a load balancer of an OVN network; undefined while the cluster has no such one. */
export function ovnBackends({ object: own, related }: BalancerView): readonly Backend[] | undefined {
  if (ovnPlace(own) === undefined || own.status.ready !== true || missingHold(own) !== undefined)
    return undefined;
  return backendsOf(own, related);
}

const MARK = "# Written by capfn";

/** The template is given what the Go provider gives it, under the same names. */
function customConfig(
  template: string,
  {
    port,
    backendPort,
    backends,
    isIpv6,
  }: {
    readonly port: number;
    readonly backendPort: number;
    readonly backends: readonly Backend[];
    readonly isIpv6: boolean;
  },
): string {
  const data = {
    FrontendControlPlanePort: String(port),
    BackendControlPlanePort: String(backendPort),
    BackendServers: Object.fromEntries(
      backends.map(({ name, address }) => [name, { Address: address, Weight: 100 }]),
    ),
    IPv6: isIpv6,
  };
  return renderGoTemplate(template, data, {
    JoinHostPort: (host, to) => `${joined(textOf(host))}:${textOf(to)}`,
  });
}

/** Whether haproxy has what it is to have. What the Go provider wrote stays while the machines behind it are the right ones. */
export function isInUse(present: string, wanted: string): boolean {
  if (present.startsWith(MARK)) return present === wanted;
  return serversIn(present) === serversIn(wanted);
}

/** Names and addresses of the machines behind a load balancer, out of its configuration. */
function serversIn(config: string): string {
  return [...config.matchAll(/^[ \t]*server\s+(\S+)\s+(\S+)/gm)]
    .map(([, name, address]) => `${name ?? ""} ${address ?? ""}`)
    .toSorted()
    .join("\n");
}
