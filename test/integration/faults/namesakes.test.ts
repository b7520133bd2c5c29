import { expect, test } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { leftOfCluster } from "#test/chaos/cluster-invariants.ts";
import { OF_OTHERS, wholeCluster } from "#test/chaos/cluster-manifests.ts";
import { clusterComes } from "#test/chaos/cluster-scenarios.ts";
import { clusterNow, machineView } from "#test/chaos/readings.ts";
import type { TrialNames } from "#test/chaos/trial-names.ts";
import { openPlay, type Play } from "#test/chaos/trial.ts";
import { comeBeside, createBeside, machineBeside } from "#test/integration/faults/cluster-beside.ts";
import { expectSound, faultStage } from "#test/support/fault-stage.ts";

const stage = faultStage();

/** The same names in another namespace, and other addresses of the same subnet. */
function inNamespaceB(names: TrialNames): TrialNames {
  const address = (n: number): string => names.address(n === 0 ? 0 : n + 100);
  return { ...names, namespace: `${names.namespace}-b`, address };
}

test("two clusters of one name share a target namespace: each has all of its own, and when one goes nothing of the other changes [check 44]", async () => {
  await using play = openPlay(stage.theatre(), {
    functions: allFunctions,
    seed: 1,
    besides: (names) => [inNamespaceB(names).namespace],
  });
  const { actor, history, lives, names } = play;
  const other = inNamespaceB(names);
  await actor.prepare([], wholeCluster(names));
  await createBeside(play, other);
  await machineBeside(play, other, "cpb");
  await lives.start();
  await clusterComes(actor);
  await comeBeside(play, other, "cpb");
  await play.rest();
  const [one, two] = [names, other].map((each) => clusterNow(history, each)?.spec.controlPlaneEndpoint);
  expect([one?.host, two?.host]).toEqual([names.address(40), other.address(40)]);

  const uid = history.get("M", "harvesterclusters", `${other.namespace}/${other.cluster}`)?.metadata.uid;
  const own = leftOfCluster(other, history.state, uid ?? "");
  expect(own).toHaveLength(9);
  const before = versionsOf(play, uid);
  await actor.deleteCluster();
  await actor.deleteMachine("cp");
  await actor.clusterGone();
  await play.rest();
  expect(leftOfCluster(other, history.state, uid ?? "")).toEqual(own);
  expect(versionsOf(play, uid)).toEqual(before);
  expect(machineView(history, other, "cpb").complete).toBe(true);
  expectSound(play);
});

test("two clusters whose names come to one on Harvester, with machines of one name, meet nowhere [check 44]", async () => {
  const both = (names: TrialNames) =>
    [
      { ...names, namespace: `${names.id}-a`, cluster: "b-c" },
      { ...inNamespaceB(names), namespace: `${names.id}-a-b`, cluster: "c" },
    ] as const;
  await using play = openPlay(stage.theatre(), {
    functions: allFunctions,
    seed: 1,
    besides: (names) => both(names).map(({ namespace }) => namespace),
  });
  const { actor, history, lives } = play;
  await actor.prepare([]);
  await lives.start();
  for (const names of both(play.names)) {
    await createBeside(play, names);
    await machineBeside(play, names, "cp");
  }
  for (const names of both(play.names)) await comeBeside(play, names, "cp");
  await play.rest();
  for (const names of both(play.names))
    expect(clusterNow(history, names)?.spec.controlPlaneEndpoint?.host).toBe(names.address(40));
  expectSound(play);
});

/** Versions of what belongs to the cluster on Harvester, pools apart, which count what they give out. */
function versionsOf({ history }: Play, uid: string | undefined): readonly string[] {
  const isOwn = ({ kind, metadata }: KubeObject): boolean =>
    kind !== "IPPool" &&
    metadata.labels?.["capfn.dev/owner-uid"] === uid &&
    metadata.annotations?.[OF_OTHERS] === undefined;
  return [...history.state].flatMap(([place, object]) =>
    place.startsWith("H ") && isOwn(object) ? [`${place} ${object.metadata.resourceVersion}`] : [],
  );
}
