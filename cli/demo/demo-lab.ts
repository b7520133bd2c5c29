import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { areRealPartsBuilt } from "#lab/harvester/real/parts.ts";
import { type Lab, type LabOptions, startLab } from "#lab/lab.ts";

/** With Harvester's own programs where they are built, and start: a firewall may stand between them and their API server. */
export async function startDemoLab(
  host: ControlPlaneHost,
  options: Omit<LabOptions, "harvester">,
  prefersReal = true,
): Promise<Lab> {
  try {
    if (prefersReal && (await areRealPartsBuilt(host)))
      return await startLab(host, { ...options, harvester: "real" });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    host.progress(`Harvester's own programs do not start, the simulator stands in: ${why}`);
  }
  return startLab(host, { ...options, harvester: "strict" });
}

/** For people: which parts are real, and which are not. */
export function whatIsReal({ realParts }: Lab, hasRealCore: boolean): readonly string[] {
  const core = hasRealCore ? ["Cluster API core"] : [];
  return [
    `Real: ${["etcd", "the API servers", ...core, "capfn", ...realParts].join(", ")}.`,
    `Simulated: Harvester's ${realParts.length === 0 ? "controllers, " : ""}hosts and VMs, the kubelets.`,
  ];
}
