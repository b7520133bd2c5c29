import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { findBinary, isBuilt } from "#lab/control-plane/assets.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { serverVariables } from "#lab/control-plane/server-variables.ts";
import { untilReady } from "#lab/control-plane/readiness.ts";
import type { SupervisedProcess } from "#lab/control-plane/supervised-process.ts";
import { type Registration, webhookConfigurations } from "#lab/harvester/admission/registrations.ts";
import type { OwnNetwork } from "#lab/harvester/real/network.ts";
import { type Program, PROGRAMS } from "#lab/harvester/real/programs.ts";
import { surroundings } from "#lab/harvester/real/surroundings.ts";
import type { KubeClient } from "#platform/kube/client.ts";

/** Harvester's and KubeVirt's own programs beside an API server. */
export interface RealParts extends AsyncDisposable {
  /** For people: what is real. */
  readonly titles: readonly string[];
  readonly webhooks: readonly Registration[];
}

/** For whom the programs work. */
export interface RealPartsPlace {
  /** Listens at `network.outside`; has Harvester's resource types, and what `installHarvester` makes. */
  readonly plane: ControlPlane;
  readonly network: OwnNetwork;
  /** User of the plane they work as. */
  readonly user: string;
  /** With all rights. */
  readonly client: KubeClient;
}

/** Whether they can be started without minutes of compiling. */
export async function areRealPartsBuilt(host: ControlPlaneHost): Promise<boolean> {
  return (await Promise.all(PROGRAMS.map(({ binary }) => isBuilt(host, binary)))).every(Boolean);
}

/** Starts Harvester's and KubeVirt's own controllers and webhooks; resolves when all answer. */
export async function startRealParts(host: ControlPlaneHost, place: RealPartsPlace): Promise<RealParts> {
  await using started = new AsyncDisposableStack();
  await Promise.all(PROGRAMS.map(({ binary }) => findBinary(host, binary)));
  const begunAt = host.clock.monotonic();
  await installManifests(place.client, surroundings(), host.clock);
  const running = await Promise.allSettled(PROGRAMS.map((program) => startProgram(host, place, program)));
  for (const part of running) if (part.status === "fulfilled") started.defer(() => part.value.stop());
  for (const part of running) if (part.status === "rejected") throw part.reason;
  const seconds = ((host.clock.monotonic() - begunAt) / 1_000).toFixed(1);
  host.progress(`Harvester's and KubeVirt's own programs answer after ${seconds} s`);
  const parts = started.move();
  return {
    titles: PROGRAMS.map(({ title }) => title),
    webhooks: PROGRAMS.flatMap(({ registration }) => registration ?? []),
    [Symbol.asyncDispose]: () => parts.disposeAsync(),
  };
}

async function startProgram(
  host: ControlPlaneHost,
  { plane, network, user, client }: RealPartsPlace,
  { binary, port, flags, registration }: Program,
): Promise<SupervisedProcess> {
  const command = await findBinary(host, binary);
  const directory = join(plane.directory, binary);
  // KubeVirt's programs read their certificate anew whenever a file beside it changes; the log must not be one.
  await mkdir(join(directory, "tls"), { recursive: true });
  const file = (name: string): string => join(directory, name);
  const secret = { mode: 0o600 };
  await writeFile(file("kubeconfig"), plane.kubeconfigFor(user), secret);
  const serving = await plane.certificateAuthority.issue(`CN=${binary}`, [{ ip: network.inside }]);
  await writeFile(file("tls/tls.crt"), serving.certPem);
  await writeFile(file("tls/tls.key"), serving.keyPem, secret);
  const served = {
    address: network.inside,
    port,
    certificate: file("tls/tls.crt"),
    key: file("tls/tls.key"),
  };
  const part = network.start({
    name: binary,
    command,
    args: Object.entries({ kubeconfig: file("kubeconfig"), ...flags(served) }).map(
      ([name, value]) => `--${name}=${value}`,
    ),
    // KubeVirt's leave files behind.
    variables: { ...serverVariables(host.environment), TMPDIR: directory },
    directory,
    logPath: file("log"),
    clock: host.clock,
  });
  try {
    const url = `https://${network.inside}:${port}`;
    await untilReady(part, { url: `${url}/healthz`, caPem: plane.caPem }, host.clock);
    if (registration !== undefined) {
      const caBundle = Buffer.from(plane.caPem).toString("base64");
      await installManifests(client, webhookConfigurations(registration, { url, caBundle }), host.clock);
    }
  } catch (error) {
    await part.stop();
    throw error;
  }
  return part;
}
