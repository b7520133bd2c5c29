import { expect, test } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import type { StepFunction } from "#functions/contract/function.ts";
import { identityFinalizer } from "#api/names.ts";
import { ipPools, secrets } from "#platform/kube/resources.ts";
import { allocatedOf } from "#test/chaos/readings.ts";
import { noEndpoint } from "#test/support/cluster-eyes.ts";
import { expectSound, faultStage, leftOnHarvester } from "#test/support/fault-stage.ts";

const stage = faultStage();

/** The functions, with every write to a pool by `lb-provision` held up until this resolves. */
function heldUp(until: Promise<void>, begun: () => void): readonly StepFunction[] {
  return allFunctions.map((fn) =>
    fn.name !== "lb-provision"
      ? fn
      : {
          ...fn,
          run: (items, lookup, deps) =>
            fn.run(items, lookup, {
              ...deps,
              harvester: async (identity) => {
                const client = await deps.harvester(identity);
                return {
                  ...client,
                  mergePatch: async (type, ...rest) => {
                    if (type === ipPools) {
                      begun();
                      await until;
                    }
                    return client.mergePatch(type, ...rest);
                  },
                };
              },
            }),
        },
  );
}

test("a cluster that is deleted while an address is being reserved for it leaves neither address nor Service", async () => {
  const begun = Promise.withResolvers<void>();
  const goOn = Promise.withResolvers<void>();
  await using play = stage.open(heldUp(goOn.promise, begun.resolve));
  const { actor, lives, names, history } = play;
  await actor.prepare([["lbs", 40, 41]], {
    cluster: { ...noEndpoint, loadBalancerConfig: { ipamType: "pool", ipPoolRef: names.pool("lbs") } },
  });
  await lives.start();
  await begun.promise;
  await actor.deleteCluster();
  // Long enough for the whole deletion, were it not to wait for the step under way.
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  goOn.resolve();
  await actor.clusterGone();
  await play.rest();
  const pool = history.get("H", "ippools", `/${names.pool("lbs")}`);
  expect([...allocatedOf(pool!)]).toEqual([]);
  expect(history.all("H", "services")).toEqual([]);
  expectSound(play);
});

test("the identity Secret, deleted together with the cluster, goes after all that it leads to [check 93]", async () => {
  await using play = stage.open();
  const { actor, lives, names } = play;
  const { M } = actor.theatre.clients;
  const at = { namespace: names.namespace, name: "identity" };
  await actor.prepare([]);
  await lives.start();
  await actor.createMachine("m1");
  await actor.provisioned("m1");
  const secret = await M.get(secrets, at);
  expect(secret?.metadata.finalizers).toEqual([identityFinalizer]);
  await M.delete(secrets, at, { uid: secret?.metadata.uid ?? "" });
  await Promise.all([actor.deleteMachine("m1"), actor.deleteCluster()]);
  await actor.gone("m1");
  await actor.clusterGone();
  await expect.poll(() => M.get(secrets, at), { timeout: 30_000 }).toBeUndefined();
  await play.rest();
  expect(leftOnHarvester(play)).toEqual([]);
  expectSound(play);
});
