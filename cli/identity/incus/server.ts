import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import * as z from "zod";
import { IncusExchange } from "#platform/incus/exchange.ts";
import { isKubeError } from "#platform/kube/errors.ts";

/** Of Incus, of LXD's snap, and of Debian's LXD. */
const USUAL_SOCKETS = [
  "/var/lib/incus/unix.socket",
  "/var/snap/lxd/common/lxd/unix.socket",
  "/var/lib/lxd/unix.socket",
];

/** The socket of the one server on this machine. Throws when there is none, or several. */
export function usualSocket(): string {
  const [only, ...others] = USUAL_SOCKETS.filter((path) => existsSync(path));
  if (only === undefined)
    throw new Error("found no socket of LXD or Incus; run this on the server, or name one with --socket");
  if (others.length > 0)
    throw new Error(`found ${[only, ...others].join(" and ")}; choose one with --socket`);
  return only;
}

/** Requests as an administrator of the server. */
export function administratorAt(socket: string): IncusExchange {
  return new IncusExchange({
    connection: socket,
    url: `unix://${pathToFileURL(resolve(socket)).pathname}`,
    project: "default",
    serverCertPem: undefined,
    certPem: "",
    keyPem: "",
    isUnverified: false,
  });
}

const serverSchema = z.looseObject({
  environment: z.looseObject({
    server: z.string().default(""),
    certificate: z.string(),
    addresses: z.array(z.string()).nullish(),
  }),
});
const projectSchema = z.looseObject({ config: z.record(z.string(), z.string()).nullish() });

/** What an identity leads to. */
export interface Destination {
  readonly url: string;
  readonly serverCertPem: string;
  readonly project: string;
  /** Whether the project limits what its instances may do to the host. */
  readonly isRestricted: boolean;
  /** The server's own command. */
  readonly tool: "incus" | "lxc";
}

/**
 * Asks the server for its address, its certificate and the project.
 *
 * @throws Error with the fix when it does not answer, does not listen on the network, or lacks the project.
 */
export async function destinationOf(
  admin: IncusExchange,
  { project, server }: { readonly project: string; readonly server: string | undefined },
): Promise<Destination> {
  const answer = await admin.ask({ method: "GET", path: "" }).catch((error: unknown) => {
    if (!isKubeError(error)) throw error;
  });
  const environment = serverSchema.safeParse(answer?.metadata).data?.environment;
  if (environment === undefined)
    throw new Error(
      `no LXD or Incus answers you at ${admin.server.connection}; check --socket, and run this as root or in the group incus-admin or lxd`,
    );
  const tool = environment.server === "incus" ? "incus" : "lxc";
  const path = `/projects/${encodeURIComponent(project)}`;
  const found = await admin.ask({ method: "GET", path }).catch((error: unknown) => {
    if (!isKubeError(error, "notFound")) throw error;
    throw new Error(`--project: the server has no project ${project}; see: ${tool} project list`);
  });
  const [only, ...others] = (environment.addresses ?? []).map((address) => `https://${address}`);
  if (only === undefined)
    throw new Error(
      `the server does not listen on the network; to let it: ${tool} config set core.https_address=:8443`,
    );
  if (server === undefined && others.length > 0)
    throw new Error(
      `the server has several addresses; name the one that the management cluster reaches with --server: ${[only, ...others].join(", ")}`,
    );
  const isRestricted = projectSchema.parse(found.metadata).config?.["restricted"] === "true";
  return { url: server ?? only, serverCertPem: environment.certificate, project, isRestricted, tool };
}
