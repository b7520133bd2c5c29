import { expect, test } from "vitest";
import { startLxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import type { IncusPlan } from "#test/chaos/incus/plan.ts";
import { runTrial } from "#test/chaos/incus/trial.ts";
import { connectionTo, sharedManagement } from "#test/support/control-planes.ts";

const here = await lxdLabHere();
if ("missing" in here) console.warn(`no fault plans on a real LXD: ${here.missing}`);

/** `npm run soak -- --on lxd` plays all. */
const plans: readonly IncusPlan[] = [
  { fault: "daemon-killed", at: "POST /1.0/instances #1" },
  { fault: "daemon-killed", at: "POST /1.0/instances #2" },
  { fault: "daemon-killed", at: "PUT /1.0/instances/cp-0/state #2" },
];

test.skipIf("missing" in here).concurrent.each(plans)(
  "a cluster on a real LXD comes and goes without a trace: $fault at $at",
  async (plan) => {
    await using started = new AsyncDisposableStack();
    const lab = started.use(await startLxdLab("tree" in here ? here.tree : ""));
    const client = createKubeClient(connectionTo(sharedManagement(), "admin"), { clock: systemClock() });
    started.defer(() => client.close());
    const { trace, violations } = await runTrial(lab, client, plan);
    expect(trace).toContain(plan.at);
    expect(violations).toEqual([]);
  },
);
