import * as z from "zod";
import { fastify, type FastifyReply, type FastifyRequest } from "fastify";
import { actSchema, type Act } from "#cli/view/acts.ts";
import { foreignRequest, type Gate } from "#cli/view/gate.ts";
import type { Live } from "#cli/view/live.ts";
import type { PageFiles } from "#cli/view/page-files.ts";
import type { Acted, ObjectStory } from "#cli/view/shown.ts";
import type { ObjectQuestion } from "#operator/object-question.ts";
import type { Clock } from "#platform/process/clock.ts";

export interface ViewServerOptions {
  readonly gate: Gate;
  readonly files: PageFiles;
  readonly live: Live;
  readonly clock: Clock;
  readonly story: (question: ObjectQuestion) => Promise<ObjectStory | undefined>;
  /** Undefined where nobody may act. */
  readonly act: ((act: Act) => Promise<Acted>) | undefined;
}

/** What a page of this server may do: load what the server has, and nothing else. Text that is put in as markup is refused by the browser. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

const headers = {
  "content-security-policy": policy,
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
} as const;

/** A page that hears nothing for longer than some of these takes its connection for lost, ms. */
const BEAT_MS = 10_000;
const BODY_LIMIT = 16_384;

/** Where whoever is not let in yet learns how, and shows a token. */
const ENTER = "/api/enter";
/** The page's own files hold no data. The matched route decides, because the router decodes a path and the raw URL may differ. */
const OPEN_ROUTES: ReadonlySet<string> = new Set(["*", "/assets/:name", ENTER]);
const enterSchema = z.object({ token: z.string() });

interface Question {
  Params: { readonly kind: string; readonly namespace: string; readonly name: string };
}

/** The page and what it asks for. */
export function viewServer({ gate, files, live, clock, story, act }: ViewServerOptions) {
  const server = fastify({ bodyLimit: BODY_LIMIT, forceCloseConnections: true });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser("application/json", { parseAs: "string" }, (_request, body, done) =>
    done(null, body),
  );
  server.addHook("onRequest", async (request, reply) => {
    void reply.headers(headers);
    const isOpen = OPEN_ROUTES.has(request.routeOptions.url ?? "");
    const refusal =
      foreignRequest(request.raw, gate) ?? (isOpen ? undefined : await gate.refusal(request.raw));
    if (refusal !== undefined) return reply.code(refusal.status).send({ error: refusal.error });
  });
  server.setErrorHandler((error, _request, reply) => {
    const status = error instanceof Error && "statusCode" in error ? Number(error.statusCode) : 500;
    const said =
      status < 500 && error instanceof Error ? error.message : "this could not be answered; ask again";
    return reply.code(status).send({ error: said });
  });

  server.get(
    "/assets/:name",
    async (request: FastifyRequest<{ Params: { readonly name: string } }>, reply) => {
      const found = files.get(request.params.name);
      if (found === undefined) return reply.code(404).send({ error: "there is nothing here" });
      return reply.type(found.type).send(found.text);
    },
  );
  server.get("/api/live", (_request, reply) => watchLive(reply, { live, clock }));
  server.get<Question>("/api/object/:kind/:namespace/:name", async (request, reply) => {
    const found = await story(request.params);
    return found ?? reply.code(404).send({ error: `no kind ${request.params.kind} is known` });
  });
  server.post("/api/act", async (request, reply) => {
    if (act === undefined) return reply.code(403).send({ ok: false, said: "this page is for looking only" });
    const asked = actSchema.safeParse(parsed(request.body));
    if (!asked.success)
      return reply.code(400).send({
        ok: false,
        said: `the request does not fit: ${asked.error.issues[0]?.path.join(".") ?? ""}`,
      });
    return act(asked.data);
  });
  server.get(ENTER, async () => ({ takes: gate.takes }));
  server.post(ENTER, async (request, reply) => {
    const { token = "" } = enterSchema.safeParse(parsed(request.body)).data ?? {};
    const found = await gate.letIn(request.raw, token);
    if ("error" in found) return reply.code(found.status).send({ error: found.error });
    return reply.header("set-cookie", found.cookie).send({});
  });
  // Every other address is one of the page's own.
  server.get("*", async (request: FastifyRequest<{ Querystring: { readonly key?: string } }>, reply) => {
    const { key } = request.query;
    const found = key === undefined || gate.takes !== "key" ? undefined : await gate.letIn(request.raw, key);
    if (found !== undefined && "cookie" in found) void reply.header("set-cookie", found.cookie);
    return reply.type("text/html; charset=utf-8").send(files.get("index.html")?.text ?? "");
  });
  return server;
}

function parsed(body: unknown): unknown {
  try {
    return typeof body === "string" ? JSON.parse(body) : undefined;
  } catch {
    return undefined;
  }
}

/** Server-sent events (HTML Standard, 9.2), until the page is closed. */
function watchLive(reply: FastifyReply, { live, clock }: Pick<ViewServerOptions, "live" | "clock">): void {
  reply.hijack();
  const { raw } = reply;
  raw.writeHead(200, { ...headers, "content-type": "text/event-stream" });
  raw.write("retry: 1000\n\n");
  const onlooker = { send: (change: string) => raw.write(`data: ${change}\n\n`) };
  let cancel = () => {};
  const beat = (): void => {
    raw.write("event: beat\ndata:\n\n");
    cancel = clock.schedule(BEAT_MS, beat);
  };
  beat();
  raw.on("drain", () => live.resume(onlooker));
  raw.on("close", () => {
    cancel();
    live.leave(onlooker);
  });
  live.join(onlooker);
}
