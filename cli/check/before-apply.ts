import { failuresIn, renderFindings, type Finding } from "#cli/check/finding.ts";
import { harvesterFindings } from "#cli/check/harvester.ts";
import { newClusterFindings } from "#cli/check/incus/before-apply.ts";
import { applyFindings } from "#cli/check/management.ts";
import { needsOf } from "#cli/check/needs.ts";
import { clusterDocuments } from "#cli/cluster-yaml/documents.ts";
import type { IncusOptions } from "#cli/cluster-yaml/incus/answers.ts";
import { incusDocuments } from "#cli/cluster-yaml/incus/documents.ts";
import type { ClusterOptions } from "#cli/cluster-yaml/options.ts";
import { managementClient, type ManagementChoice } from "#operator/management.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import type { Terminal } from "#platform/terminal.ts";

/**
 * Looks whether a cluster could be made, before the first of its objects is there. What is no obstacle is only told.
 *
 * @throws Error with all that stands in the way, and what to do about it.
 */
export async function checkBeforeApply(
  { options, kubeconfig }: { readonly options: ClusterOptions; readonly kubeconfig: string },
  choice: ManagementChoice,
  terminal: Terminal,
): Promise<void> {
  await refuseUnlessFit(choice, terminal, (client) => [
    applyFindings(client, clusterDocuments(options, kubeconfig)),
    harvesterFindings(parseKubeconfig(kubeconfig, "harvester"), needsOf(options), terminal.clock),
  ]);
}

/** The same for a cluster on LXD or Incus. */
export async function checkBeforeApplyOnIncus(
  options: IncusOptions,
  choice: ManagementChoice,
  terminal: Terminal,
): Promise<void> {
  await refuseUnlessFit(choice, terminal, (client) => [
    applyFindings(client, incusDocuments(options)),
    newClusterFindings(client, options, terminal),
  ]);
}

async function refuseUnlessFit(
  choice: ManagementChoice,
  terminal: Terminal,
  look: (client: KubeClient) => readonly Promise<Finding[]>[],
): Promise<void> {
  const client = await managementClient(choice, terminal);
  try {
    const findings = (await Promise.all(look(client))).flat();
    const failures = failuresIn(findings);
    if (failures.length > 0)
      throw new Error(
        `nothing was applied, because the cluster could not come up\n${renderFindings(failures)}\n\nTo apply it anyway: --no-check`,
      );
    const warnings = findings.filter(({ state }) => state === "warning");
    if (warnings.length > 0) terminal.say(renderFindings(warnings));
  } finally {
    client.close();
  }
}
