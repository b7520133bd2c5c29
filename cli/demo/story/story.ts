import type { Session } from "#cli/demo/session.ts";
import { reissueCertificate } from "#cli/demo/story/certificate.ts";
import { removeEtcdMember } from "#cli/demo/story/etcd.ts";
import { createMachine, deleteEverything } from "#cli/demo/story/machines.ts";
import { exhaustPool } from "#cli/demo/story/pool.ts";
import { injectEvent, sendAlert } from "#cli/demo/story/remediation.ts";

export interface Part {
  readonly heading: string;
  /** Resolves to one sentence about what the API servers show afterwards. */
  readonly run: (session: Session) => Promise<string>;
}

/** In order: each part builds on the objects of the earlier ones. */
export const parts = {
  machine: { heading: "A machine is created", run: createMachine },
  pool: { heading: "The pool is exhausted, and a leaked address comes back", run: exhaustPool },
  alert: { heading: "An Alertmanager webhook reports an unhealthy node", run: sendAlert },
  etcd: { heading: "A control plane machine leaves with its etcd member", run: removeEtcdMember },
  certificate: { heading: "A certificate is about to expire and is reissued", run: reissueCertificate },
  injection: { heading: "An event is injected by hand", run: injectEvent },
  deletion: { heading: "Everything is deleted", run: deleteEverything },
} as const satisfies Record<string, Part>;

/** Runs one part under its heading, then waits until the hub is idle. */
export async function runPart(session: Session, part: Part): Promise<void> {
  const { lines, hub } = session;
  const all: readonly Part[] = Object.values(parts);
  lines.headline(`${all.indexOf(part) + 1}. ${part.heading}`);
  const result = await part.run(session);
  await session.untilIdle();
  const { inFlight, queued } = hub.operator.hub.figures();
  lines.result(result);
  lines.detail(`Idle: ${inFlight} functions running, ${queued} queued.`);
}
