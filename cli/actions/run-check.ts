import { failuresIn, renderFindings } from "#cli/check/finding.ts";
import { typesFindings } from "#cli/check/resource-types.ts";
import { neededTypes } from "#operator/start-trouble.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { ConnectionConfig } from "#platform/kube/connection-config.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import type { Terminal } from "#platform/terminal.ts";

/** How long the start waits for the answers, ms. */
const WITHIN_MS = 5_000;

/**
 * For a hub that a person starts. A cluster that does not answer is no reason to refuse: the hub says so, and retries.
 *
 * @throws Error with the fix when the management cluster lacks resource types.
 */
export async function refuseWithoutTypes(
  management: ConnectionConfig,
  on: readonly Hypervisor[],
  { clock, random }: Pick<Terminal, "clock" | "random">,
): Promise<void> {
  const client = createKubeClient(management, { clock, random });
  const late = Promise.withResolvers<[]>();
  const cancel = clock.schedule(WITHIN_MS, () => late.resolve([]));
  const findings = await Promise.race([
    typesFindings(client, neededTypes(on), on).catch(() => []),
    late.promise,
  ]);
  cancel();
  client.close();
  const failures = failuresIn(findings);
  if (failures.length > 0)
    throw new Error(
      `capfn cannot run on ${management.server}; install what is missing, or choose another cluster with --kubeconfig or --context\n${renderFindings(failures)}`,
    );
}
