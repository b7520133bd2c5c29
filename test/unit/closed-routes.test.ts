import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import type { FastifyInstance } from "fastify";
import { expect, onTestFinished, test } from "vitest";
import { keyGate } from "#cli/view/key-gate.ts";
import { viewServer } from "#cli/view/server.ts";
import { ingressServer } from "#events/sources/ingress/server.ts";
import { functionServer } from "#events/transport/function-server.ts";
import { pullServer } from "#events/transport/pull-server.ts";
import { triggerServer } from "#events/transport/trigger-server.ts";
import { systemClock } from "#platform/process/clock.ts";

const verify = () => Promise.resolve("refused");
const probes = ["GET /healthz", "GET /metrics", "GET /readyz"];

/** `capfn serve` adds this route to both of its servers. */
const withMetrics = (server: FastifyInstance) => server.get("/metrics", () => "");

/** Each server with only what its authentication needs, and the routes that it serves without credentials. */
const servers: Record<string, { readonly create: () => FastifyInstance; readonly open: readonly string[] }> =
  {
    view: {
      create: () => viewServer({ gate: keyGate() } as never),
      open: ["GET *", "GET /api/enter", "GET /assets/:name", "POST /api/enter"],
    },
    ingress: {
      create: () => {
        const senders = { all: [], identify: () => Promise.resolve(undefined) };
        return ingressServer({ clock: systemClock(), observe: () => undefined, senders } as never);
      },
      open: [],
    },
    function: {
      create: () => withMetrics(functionServer({ functions: [], verify, version: "1" } as never)),
      open: probes,
    },
    trigger: { create: () => withMetrics(triggerServer({ functions: [], verify } as never)), open: probes },
    pull: { create: () => pullServer({ functions: [], rightsOf: verify } as never), open: [] },
  };

function spellingsOf(route: string, origin: string): string[] {
  const path = route.replaceAll(/:\w+/g, "x").replace("*", "/page");
  const encoded = (letter: string) => `%${letter.charCodeAt(0).toString(16)}`;
  return [
    path,
    path.replace(/[a-z]/, encoded),
    path.replaceAll(/[a-z]/g, encoded),
    path.toUpperCase(),
    `${origin}${path}`,
    ...["/", "/.", "/assets/..", "/api/enter/../.."].map((prefix) => `${prefix}${path}`),
    ...["/", "?/api/enter", ";x", "#/healthz"].map((suffix) => `${path}${suffix}`),
  ];
}

/** Creates the server with every handler replaced by one that records its route. */
function recording(create: () => FastifyInstance) {
  const routes: { method: string; url: string }[] = [];
  const reached = new Set<string>();
  const instrument = (message: unknown): void => {
    (message as { fastify: FastifyInstance }).fastify.addHook("onRoute", (route) => {
      const [method, { url }] = [String(route.method), route];
      routes.push({ method, url });
      route.handler = (_, reply) => {
        // Fastify derives a HEAD route from each GET route.
        reached.add(`${method.replace("HEAD", "GET")} ${url}`);
        return reply.send("reached");
      };
    });
  };
  subscribe("fastify.initialization", instrument);
  const server = create();
  unsubscribe("fastify.initialization", instrument);
  return { server, routes, reached };
}

test.each(Object.entries(servers))(
  "the %s server runs only its open routes without credentials, however a path is spelled",
  async (_, { create, open }) => {
    const { server, routes, reached } = recording(create);
    // A route that is added later must be closed too.
    server.get("/added-later", () => "");
    const origin = await server.listen({ host: "127.0.0.1", port: 0 });
    onTestFinished(() => server.close());
    expect(routes.length).toBeGreaterThan(open.length + 1);
    for (const { method, url } of routes)
      for (const path of spellingsOf(url, origin)) {
        const sent = request(origin, { method, path, headers: { origin }, agent: false }).end();
        const [response] = (await once(sent, "response")) as [IncomingMessage];
        await once(response.resume(), "end");
      }
    expect([...reached].toSorted()).toEqual(open);
  },
);
