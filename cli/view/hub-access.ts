import { lookup } from "node:dns/promises";
import { HUB_PORT, hubPods } from "#cli/view/hub-pods.ts";
import { askHub, hubUrl, silentHub } from "#operator/running-hub.ts";
import { createApiRequests } from "#platform/kube/api-requests.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { pods } from "#platform/kube/resources.ts";
import type { Clock } from "#platform/process/clock.ts";
import { version } from "#platform/version.ts";

/** What a hub says at a path of its health address, as JSON, or why there is nothing, with the mend. */
export type HubSays = { readonly answer: unknown } | { readonly trouble: string };

/** Asks the hub that leads. */
export interface HubAccess {
  ask(path: string): Promise<HubSays>;
  close(): void;
}

/** Where hubs may be, and how one of them is asked. */
interface Places {
  find(): Promise<readonly string[]>;
  ask(place: string, path: string): Promise<HubSays>;
  /** When none is found. */
  readonly nobody: string;
}

/** Of several hubs one leads, and only that one knows what happened: it is asked first the next time. */
function leaderAmong(places: Places): HubAccess["ask"] {
  let leader: string | undefined;
  return async (path) => {
    let trouble = places.nobody;
    for (const place of leader === undefined ? await places.find() : [leader]) {
      const said = await places.ask(place, path);
      if ("answer" in said) {
        leader = place;
        return said;
      }
      trouble = said.trouble;
    }
    leader = undefined;
    return { trouble };
  };
}

/** By its address, e.g. one that `kubectl port-forward` has opened, or that of its Service. Throws, with the mend, when that is no URL. */
export function hubAt(url: string): HubAccess {
  const { protocol, hostname, port } = hubUrl(url);
  const find = async (): Promise<string[]> => {
    if (protocol === "https:") return [url];
    const found = await lookup(hostname.replaceAll(/^\[|\]$/g, ""), { all: true }).catch(() => []);
    return found.map(
      ({ address, family }) => `http://${family === 6 ? `[${address}]` : address}:${port === "" ? 80 : port}`,
    );
  };
  const ask = async (place: string, path: string): Promise<HubSays> => {
    const answer = await askHub(place, path);
    if (typeof answer === "string") return { trouble: silentHub(url) };
    if (answer.ok) return { answer: await answer.json() };
    return {
      trouble: `${url} answers ${answer.status}; --hub takes the health address of the hub that leads`,
    };
  };
  return { ask: leaderAmong({ find, ask, nobody: silentHub(url) }), close: () => undefined };
}

/** Longer than the hub waits for news. */
const TIMEOUT_MS = 40_000;

interface Through {
  readonly client: KubeReader;
  readonly clock: Clock;
  readonly namespace: string;
}

/** Through the API server, which passes a request on to a pod for whoever may `get` `pods/proxy`: nothing has to be forwarded. */
export function hubThrough(config: ConnectionConfig, { client, clock, namespace }: Through): HubAccess {
  const requests = createApiRequests(config, {
    clock,
    userAgent: `capfn/${version}`,
    timeoutMs: TIMEOUT_MS,
  });
  const forward = `run \`kubectl -n ${namespace} port-forward deployment/capfn-hub ${HUB_PORT}\` and use --hub http://127.0.0.1:${HUB_PORT}`;
  const troubleOf = (error: unknown): HubSays => ({
    trouble: isKubeError(error, "forbidden")
      ? `you may not reach the hub through the API server (get pods/proxy in ${namespace}); ${forward}`
      : `the hub does not answer through the API server; ${forward}`,
  });
  const ask = async (place: string, path: string): Promise<HubSays> => {
    const name = `${place}:${HUB_PORT}`;
    const request = { verb: "get", type: pods, namespace, name, subresource: `proxy${path}` } as const;
    return requests.call({ ...request, repeatable: true }).then((answer) => ({ answer }), troubleOf);
  };
  const nobody = `no hub runs in namespace ${namespace}; say where it runs with --hub-namespace, or --hub`;
  const askLeader = leaderAmong({ find: () => hubPods(client, namespace), ask, nobody });
  return { ask: (path) => askLeader(path).catch(troubleOf), close: () => requests.close() };
}
