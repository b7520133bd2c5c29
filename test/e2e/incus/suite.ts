import { condaKubernetes, condaVersions } from "#lab/control-plane/conda-kubernetes.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import type { Daemon } from "#lab/incus/lxd-packages.ts";
import { balancerLost } from "#test/e2e/incus/balancer-lost.ts";
import { clusterDeleted } from "#test/e2e/incus/cluster-deleted.ts";
import { clusterUp } from "#test/e2e/incus/cluster-up.ts";
import { controlPlaneOne } from "#test/e2e/incus/control-plane-one.ts";
import { controlPlaneThree } from "#test/e2e/incus/control-plane-three.ts";
import { generated } from "#test/e2e/incus/generated.ts";
import { moved } from "#test/e2e/incus/moved.ts";
import { upgraded } from "#test/e2e/incus/upgraded.ts";
import { openIncus, type OnIncus } from "#test/e2e/incus/stage.ts";
import { workerAdded } from "#test/e2e/incus/worker-added.ts";
import { workerKilled } from "#test/e2e/incus/worker-killed.ts";
import { suiteOf, type Result, type Scenario, type Suite } from "#test/e2e/scenario.ts";
import { leaveOut } from "#test/support/skips.ts";

/** Each on what those before it leave. */
const scenarios: readonly Scenario<OnIncus>[] = [
  clusterUp,
  workerKilled,
  controlPlaneThree,
  balancerLost,
  workerAdded,
  controlPlaneOne,
  upgraded,
  moved,
  clusterDeleted,
  generated,
];

/** Each daemon plays a share of the scenarios, unless all are asked for. */
const shares: Readonly<Record<Daemon, readonly Scenario<OnIncus>[]>> = {
  lxd: [clusterUp, workerKilled, controlPlaneThree, balancerLost, controlPlaneOne, clusterDeleted],
  incus: [clusterUp, balancerLost, upgraded, moved, clusterDeleted],
};

/** Clusters that kubeadm makes in containers of one daemon. */
export async function storiesOn(daemon: Daemon, host: ControlPlaneHost, isAll = false): Promise<Suite> {
  const wanted = isAll ? scenarios : shares[daemon];
  const found = wanted.includes(upgraded) ? await condaKubernetes(host, condaVersions.older) : undefined;
  if (found !== undefined && "missing" in found) leaveOut(upgraded.name, found.missing);
  const older = found !== undefined && "version" in found ? found : undefined;
  return suiteOf({
    name: "incus",
    summary: `real clusters in containers of a real ${daemon === "lxd" ? "LXD" : "Incus"}`,
    open: (opening) => openIncus(opening, daemon, older),
    scenarios: wanted.filter((each) => each !== upgraded || older !== undefined),
  });
}

/** The same on several daemons, one after the other. */
export function onDaemons(daemons: readonly Daemon[], isAll = false): Suite {
  return {
    name: "incus",
    summary: "real clusters in containers of a real LXD and a real Incus",
    scenarios,
    play: async (only, host, onResult) => {
      const results: Result[] = [];
      for (const daemon of daemons) {
        const named = (result: Result) => ({ ...result, scenario: `${daemon}/${result.scenario}` });
        const suite = await storiesOn(daemon, host, isAll);
        results.push(...(await suite.play(only, host, (result) => onResult(named(result)))).map(named));
      }
      return results;
    },
  };
}
