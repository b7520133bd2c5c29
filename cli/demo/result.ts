import { costOf } from "#cli/demo/cost.ts";
import type { Session } from "#cli/demo/session.ts";

/** The demo's result, as `--json` prints it. Counts are of capfn's own requests in the API servers' audit logs, watches apart. */
interface DemoResult {
  readonly machinesCreated: number;
  readonly machinesDeleted: number;
  readonly leftovers: number;
  readonly harvesterRequestsPerCreate: number;
  readonly managementWritesPerCreate: number;
  readonly kubernetesEventsPerCreate: number;
  readonly workloadRequestsPerCreate: number;
  readonly harvesterRequestsPerDelete: number;
  readonly managementWritesPerDelete: number;
  readonly workloadRequestsPerDelete: number;
  readonly poolWrites: number;
  readonly runningToProvisionedMs: Percentiles;
}

interface Percentiles {
  readonly p50: number;
  readonly p99: number;
}

/** The counts per create are of the first worker alone, because the second one also pays for the reclaimed address. */
export async function resultOf(
  { lab, witness, spans }: Session,
  left: readonly string[],
): Promise<DemoResult> {
  const sightings = [...witness.machines.values()].filter(({ created }) => created === true);
  const [creating, deleting] = [await costOf(lab, spans.creating), await costOf(lab, spans.deleting)];
  const measured = spans.creating.length;
  const created = sightings.filter(({ provisionedAt }) => provisionedAt !== undefined).length;
  const deleted = sightings.filter(({ goneAt }) => goneAt !== undefined).length;
  const waits = sightings.flatMap(({ vmRunningAt, provisionedAt }) =>
    vmRunningAt === undefined || provisionedAt === undefined
      ? []
      : [Math.max(0, provisionedAt - vmRunningAt)],
  );
  return {
    machinesCreated: created,
    machinesDeleted: deleted,
    leftovers: left.length,
    harvesterRequestsPerCreate: per(creating.harvesterRequests, measured),
    managementWritesPerCreate: per(creating.managementWrites, measured),
    kubernetesEventsPerCreate: per(creating.kubernetesEvents, measured),
    workloadRequestsPerCreate: per(creating.workloadRequests, measured),
    harvesterRequestsPerDelete: per(deleting.harvesterRequests, deleted),
    managementWritesPerDelete: per(deleting.managementWrites, deleted),
    workloadRequestsPerDelete: per(deleting.workloadRequests, deleted),
    poolWrites: (await costOf(lab, [{ since: 0, until: Infinity }])).poolWrites,
    runningToProvisionedMs: { p50: percentile(waits, 0.5), p99: percentile(waits, 0.99) },
  };
}

function per(total: number, machines: number): number {
  return machines === 0 ? 0 : Math.round((total / machines) * 100) / 100;
}

function percentile(values: readonly number[], part: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return Math.round((sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))] ?? 0) * 10) / 10;
}
