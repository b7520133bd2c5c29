import type { ClusterFlags } from "#cli/commands/flags.ts";
import { asData, type OutputFlags } from "#cli/output.ts";
import { clusterStatuses } from "#cli/status/cluster-status.ts";
import { followFleet, listFleet, type Fleet, type FleetScope } from "#cli/status/fleet.ts";
import { fleetScope } from "#cli/status/scope.ts";
import { renderStatus, type StatusReport } from "#cli/status/render.ts";
import { allFunctions } from "#operator/functions.ts";
import { managementClient } from "#operator/management.ts";
import { parkedOn } from "#operator/parked-items.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { sleep } from "#platform/process/clock.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface StatusFlags extends ClusterFlags, OutputFlags {
  readonly watch?: boolean;
}

/** Changes that come together are shown together, ms. */
const SETTLE_MS = 300;
/** Times grow old without a change, ms. */
const REDRAW_MS = 30_000;

/** Prints how clusters and machines are, and what is blocked. Reads the management cluster only. */
export async function status(flags: StatusFlags, terminal: Terminal): Promise<void> {
  const client = await managementClient(flags, terminal);
  try {
    const scope = await fleetScope(client, flags.namespace);
    if (flags.watch === true) await keepShowing(client, scope, { flags, terminal });
    else {
      const text = textOf(reportOn(await listFleet(client, scope), terminal), flags, terminal);
      if (text !== "") terminal.print(text);
    }
  } finally {
    client.close();
  }
}

/** Shows it anew whenever it has changed, until asked to end. */
async function keepShowing(
  client: KubeClient,
  scope: FleetScope,
  { flags, terminal }: { readonly flags: StatusFlags; readonly terminal: Terminal },
): Promise<void> {
  const { clock } = terminal;
  const isRedrawn = terminal.interactive && (flags.output ?? "wide") === "wide";
  const before = flags.output === "yaml" ? "---\n" : "";
  const ending = new AbortController();
  void terminal.ended().then(() => ending.abort());
  let news = Promise.withResolvers<void>();
  const fleet = followFleet(client, scope, { signal: ending.signal, changed: () => news.resolve() });
  let shown = "";
  while (!ending.signal.aborted) {
    await Promise.race([news.promise, sleep(clock, REDRAW_MS, ending.signal)]).catch(() => undefined);
    await sleep(clock, SETTLE_MS, ending.signal).catch(() => undefined);
    news = Promise.withResolvers<void>();
    if (ending.signal.aborted || !fleet.isComplete()) continue;
    const report = reportOn(fleet.now(), terminal);
    const text = textOf(report, flags, terminal);
    // On a screen that is redrawn times may grow; a log is for changes.
    const seen = isRedrawn || flags.output === "name" ? text : JSON.stringify(report);
    if (seen !== shown && text !== "") terminal.print(`${before}${text}`, { clearsScreen: isRedrawn });
    shown = seen;
  }
}

function reportOn(fleet: Fleet, { clock }: Terminal): StatusReport {
  const parked = [...fleet].flatMap(([type, objects]) =>
    objects.flatMap((object) => parkedOn(object, type, allFunctions)),
  );
  return {
    clusters: clusterStatuses(fleet, clock.now()),
    parked: parked.filter(({ state }) => state === "parked").length,
  };
}

function textOf(report: StatusReport, flags: StatusFlags, { clock }: Terminal): string {
  const { output, namespace } = flags;
  if (output === "name")
    return report.clusters.map(({ name }) => `cluster.cluster.x-k8s.io/${name}`).join("\n");
  return (
    asData(report, flags) ?? renderStatus(report, { now: clock.now(), wide: output === "wide", namespace })
  );
}
