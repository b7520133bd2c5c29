import type { ClusterStatus, Trouble } from "#cli/status/cluster-status.ts";
import { renderTable } from "#cli/table.ts";
import { oneLine } from "#platform/printable.ts";

/** What `capfn status` knows, as `-o json` prints it. */
export interface StatusReport {
  readonly clusters: readonly ClusterStatus[];
  /** How many steps wait for a person; `capfn parked` lists them. */
  readonly parked: number;
}

export interface StatusView {
  /** Epoch ms. */
  readonly now: number;
  /** Every cluster and every object. */
  readonly wide: boolean;
  readonly namespace: string | undefined;
}

/** Clusters without trouble that fit on a screen beside the others. */
const MOST_READY = 15;

/** One screen: all clusters, what is blocked first, and then why. */
export function renderStatus({ clusters, parked }: StatusReport, view: StatusView): string {
  const { namespace, wide } = view;
  const ofNamespace = namespace === undefined ? "" : ` -n ${namespace}`;
  const waiting = `${parked} ${parked === 1 ? "step is" : "steps are"} parked; to list them: capfn parked${ofNamespace}`;
  const last = parked === 0 ? [] : [waiting];
  if (clusters.length === 0) return [nothing(namespace), ...last].join("\n");
  const ready = clusters.filter(({ state }) => state === "ready");
  const left = wide ? 0 : Math.max(0, ready.length - MOST_READY);
  const shown = clusters.slice(0, clusters.length - left);
  const table = renderTable(["NAMESPACE", "CLUSTER", "ON", "STATE", "MACHINES READY"], rows(clusters, shown));
  return [
    left === 0 ? table : `${table}\nand ${left} more that are ready; -o wide lists them`,
    ...clusters.flatMap((cluster) =>
      cluster.troubles.map((trouble) => renderTrouble(cluster, trouble, view)),
    ),
    ...last,
  ].join("\n\n");
}

function nothing(namespace: string | undefined): string {
  return namespace === undefined
    ? "no clusters on Harvester, LXD or Incus; make one: capfn generate --interactive"
    : `no clusters on Harvester, LXD or Incus in namespace ${namespace}; see those of all namespaces: capfn status. To make one: capfn generate --interactive`;
}

function rows(all: readonly ClusterStatus[], shown: readonly ClusterStatus[]): string[][] {
  // Where all are on Harvester there is nothing to tell apart.
  const isTold = all.some(({ on }) => on === "incus");
  return shown.map(({ namespace, name, on = "", state, machines }) => [
    namespace,
    name,
    isTold ? on : "",
    state,
    `${machines.ready} of ${machines.total}`,
  ]);
}

function renderTrouble(
  { namespace, name }: ClusterStatus,
  { objects, message, reason, since, next }: Trouble,
  { now, wide }: StatusView,
): string {
  const isMachine = /^\w*machine\//.test(objects[0] ?? "");
  const many = `${objects.length} ${objects.length === 1 ? "machine" : "machines"}`;
  const who = isMachine ? `${many} of ${namespace}/${name}` : `${namespace}/${name}`;
  const age = now - Date.parse(since);
  return [
    `${who}${Number.isNaN(age) ? "" : `, for ${ageText(age)}`}: ${message === "" ? reason : message}`,
    `  ${next}`,
    ...(wide ? objects.map((object) => `    ${object}`) : []),
  ]
    .map(oneLine)
    .join("\n");
}

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** `12 min`. */
function ageText(ms: number): string {
  if (ms < 2 * MINUTE) return `${Math.max(0, Math.round(ms / 1000))} s`;
  if (ms < 2 * HOUR) return `${Math.round(ms / MINUTE)} min`;
  return ms < 48 * HOUR ? `${Math.round(ms / HOUR)} h` : `${Math.round(ms / (24 * HOUR))} days`;
}
