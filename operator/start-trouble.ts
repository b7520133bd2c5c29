import type { LedgerStore } from "#events/hub/records.ts";
import type { RunningOperator } from "#operator/operator.ts";
import { lacks, notServed } from "#operator/served-kinds.ts";
import { hypervisorOf, type Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { apiVersionOf, type ResourceType } from "#platform/kube/resource.ts";
import {
  clusters,
  configMaps,
  harvesterClusters,
  harvesterMachines,
  lxcClusters,
  lxcMachines,
  machines,
  remediationRequests,
} from "#platform/kube/resources.ts";
import type { Log } from "#platform/observability/log.ts";
import { seldom } from "#platform/observability/seldom.ts";
import { sleep, type Clock } from "#platform/process/clock.ts";

/** Time in which a hub has its first lists, as a rule, ms. */
const READY_AFTER_MS = 10_000;
const TELL_EVERY_MS = 10 * 60_000;

interface Surroundings {
  readonly clock: Clock;
  readonly log: Log;
}

const infrastructure = [harvesterClusters, harvesterMachines, lxcClusters, lxcMachines];

/** The resource types without which a hub for these hypervisors can do nothing. */
export function neededTypes(on: readonly Hypervisor[]): ResourceType[] {
  const isOn = ({ plural }: ResourceType): boolean => on.some((each) => each === hypervisorOf(plural));
  return [clusters, machines, ...infrastructure.filter(isOn)];
}

/** Logs what the management cluster lacks when the hub is not ready after a while: it waits for it, and would say nothing. */
export async function tellWhatIsMissing(
  { operator, management }: Pick<RunningOperator, "operator" | "management">,
  { clock, log, on }: Surroundings & { readonly on: readonly Hypervisor[] },
  ending: AbortSignal,
): Promise<void> {
  try {
    await sleep(clock, READY_AFTER_MS, ending);
    if (operator.ready()) return;
    for (const type of await notServed(management, neededTypes(on)))
      log.warn({ missing: type.plural }, lacks(type));
  } catch {
    // The hub ends, or the cluster does not answer, which is told elsewhere.
  }
}

/** Logs when there is no namespace for alerts: every one would be refused, and nobody told before. */
export async function tellMissingNamespace(
  management: Pick<KubeClient, "apply">,
  namespace: string,
  log: Pick<Log, "warn">,
): Promise<void> {
  if (await isMissing(management, remediationRequests, { name: "capfn-probe", namespace }))
    log.warn(
      { namespace },
      `alerts cannot be stored: namespace ${namespace} does not exist; create it, or correct alertNamespace`,
    );
}

/** Logs at the start when there is no namespace for the ledger. */
export async function tellMissingLedger(
  management: Pick<KubeClient, "apply">,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  log: Pick<Log, "warn">,
): Promise<void> {
  if (await isMissing(management, configMaps, { name: `${name}-0`, namespace }))
    log.warn(
      { namespace },
      `namespace ${namespace} does not exist, so the hub cannot store what it has done, and a restart checks everything again; to create it: kubectl create namespace ${namespace}`,
    );
}

/** Whether the API server has no such namespace: it is asked for an object that it does not keep. Anything else shows when something is stored there. */
async function isMissing(
  management: Pick<KubeClient, "apply">,
  type: ResourceType,
  metadata: { readonly name: string; readonly namespace: string },
): Promise<boolean> {
  try {
    const probe = { apiVersion: apiVersionOf(type), kind: type.kind, metadata };
    await management.apply(type, probe, { fieldManager: "capfn", dryRun: true });
    return false;
  } catch (error) {
    return isKubeError(error, "notFound");
  }
}

/** The store, which also logs when nothing can be stored: the hub goes on without, and after a restart looks at everything again. */
export function toldLedger(store: LedgerStore, namespace: string, { clock, log }: Surroundings): LedgerStore {
  const mayTell = seldom(clock, TELL_EVERY_MS);
  return {
    ...store,
    save: async (snapshot) => {
      try {
        await store.save(snapshot);
      } catch (error) {
        const reason = isKubeError(error) ? error.reason : "unknown";
        if (mayTell(reason) !== undefined)
          log.warn(
            { error: reason },
            `the ledger cannot be stored, so a restart checks everything again; check that namespace ${namespace} exists and that capfn may write ConfigMaps in it`,
          );
        throw error;
      }
    },
  };
}
