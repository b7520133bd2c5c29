import { expect, test } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import { harvesterClusters, harvesterMachines } from "#platform/kube/resources.ts";
import { leftOfCluster } from "#test/chaos/cluster-invariants.ts";
import { machineView } from "#test/chaos/readings.ts";
import type { TrialNames } from "#test/chaos/trial-names.ts";
import { openPlay, type Play } from "#test/chaos/trial.ts";
import { comeBeside, createBeside, machineBeside } from "#test/integration/faults/cluster-beside.ts";
import { expectSound, faultStage, leftOnHarvester } from "#test/support/fault-stage.ts";

const stage = faultStage();

/** A name of the trial with so many characters. */
function filled(text: string, length: number): string {
  return text.padEnd(length, "x");
}

/** Names as long as they may be: of a namespace, of a Cluster with a load balancer, of a machine. */
function longest(names: TrialNames): TrialNames {
  return {
    ...names,
    namespace: filled(`${names.id}-n`, 63),
    cluster: filled(`${names.id}-c`, 63),
    machine: (name) => filled(`${names.id}-${name}`, 63),
  };
}

function playIn(names: (own: TrialNames) => TrialNames): Play {
  return openPlay(stage.theatre(), {
    functions: allFunctions,
    seed: 1,
    besides: (own) => [names(own).namespace],
  });
}

test("with the longest names a cluster and a machine come, and go without a trace [check 39]", async () => {
  await using play = playIn(longest);
  const { actor, history, lives } = play;
  const { M } = actor.theatre.clients;
  const names = longest(play.names);
  await actor.prepare([]);
  await lives.start();
  await createBeside(play, names);
  await machineBeside(play, names, "cp");
  await comeBeside(play, names, "cp");
  await play.rest();

  const at = { namespace: names.namespace, name: names.cluster };
  const own = await M.get(harvesterClusters, at);
  const uid = own?.metadata.uid ?? "";
  expect(leftOfCluster(names, history.state, uid).length).toBeGreaterThan(0);
  const machine = { namespace: names.namespace, name: names.machine("cp") };
  const { metadata } = (await M.get(harvesterMachines, machine))!;
  await M.delete(harvesterMachines, machine, { uid: metadata.uid });
  await M.delete(harvesterClusters, at, { uid });
  await actor.until(
    "the cluster is gone",
    () => history.get("M", "harvesterclusters", `${at.namespace}/${at.name}`) === undefined,
  );
  await play.rest();
  expect(leftOfCluster(names, history.state, uid)).toEqual([]);
  expect(leftOnHarvester(play)).toEqual([]);
  expectSound(play);
});

test("a machine whose name is no host name comes all the same, and goes without a trace", async () => {
  await using play = stage.open();
  const { actor, history, names } = play;
  // The longest that leaves room for the names made from it.
  const machines = ["v1.34", filled("far.", 253 - "-bootstrap".length - names.machine("").length)];
  await actor.prepare([]);
  await play.lives.start();
  for (const name of machines) await actor.createMachine(name);
  await actor.provisioned(...machines);
  for (const name of machines) {
    const { vm } = machineView(history, names, name);
    expect(vm).toMatchObject({
      spec: { template: { spec: { hostname: expect.stringMatching(/^[a-z0-9-]{1,63}$/) } } },
    });
    await actor.deleteMachine(name);
  }
  await actor.gone(...machines);
  await play.rest();
  expect(leftOnHarvester(play)).toEqual([]);
  expectSound(play);
});
