import { expect, test } from "vitest";
import { fleetScope } from "#cli/status/scope.ts";
import type { KubeReader } from "#platform/kube/client.ts";
import { KubeError } from "#platform/kube/errors.ts";

/** Of an account that may read these kinds in namespace team. The API server asks for the right before it looks for the kind. */
async function neededFor(allowed: RegExp): Promise<string[]> {
  const get: KubeReader["get"] = ({ plural }, { namespace }) =>
    allowed.test(plural) && namespace === "team"
      ? Promise.resolve(undefined)
      : Promise.reject(new KubeError({ reason: "forbidden", message: "no", dependency: "management" }));
  return (await fleetScope({ get }, "team")).needed.map(({ plural }) => plural);
}

test("whoever has the rights for one hypervisor needs none for the other", async () => {
  expect(await neededFor(/^(clusters|harvester)/)).toEqual([
    "clusters",
    "harvesterclusters",
    "harvestermachines",
  ]);
  expect(await neededFor(/^(clusters|lxc)/)).toEqual(["clusters", "lxcclusters", "lxcmachines"]);
});

test("whoever may read no hypervisor's kinds is not shown an empty fleet", async () => {
  expect(await neededFor(/^clusters/)).toEqual(expect.arrayContaining(["harvesterclusters", "lxcclusters"]));
});
