import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ipAllocate } from "#functions/harvester/addresses/ip-allocate/function.ts";
import { lbProvision } from "#functions/harvester/clusters/lb-provision/function.ts";
import { ipPools, loadBalancers } from "#platform/kube/resources.ts";
import { harvesterMachine, held, ipPool, machine, place } from "#test/support/cluster-objects.ts";
import { clusterStage, LB, type ClusterStage, type Loose } from "#test/unit/functions/cluster-stage.ts";

const HOLDER = `${place.target}/${LB}`;
const [ENDPOINT, OTHER, THIRD] = ["10.50.0.10", "10.50.0.11", "10.50.0.12"];
const worker = "demo/worker/uid-HarvesterMachine-worker";

const pool = (stage: ClusterStage): Loose => stage.deps.harvesterApi.peek(ipPools, { name: "lbs" });
const allocated = (stage: ClusterStage) => pool(stage).status.allocated;

function give(stage: ClusterStage, entries: Record<string, string>, last = ENDPOINT): void {
  const range = { rangeStart: ENDPOINT, rangeEnd: last };
  const { metadata } = pool(stage);
  stage.deps.harvesterApi.put({
    ...ipPool("lbs", { range, status: { allocated: entries } }),
    metadata,
  });
}

/** A cluster whose endpoint is the only address of its pool, and a machine that waits for that very address. */
async function contested(): Promise<ClusterStage> {
  const vmNetworkConfig = { ipPoolRef: "lbs", gateway: "10.50.0.1", subnetMask: "255.255.255.0" };
  const stage = clusterStage([lbProvision], {
    spec: { loadBalancerConfig: { ipamType: "pool", ipPoolRef: "lbs" } },
    management: [
      machine("worker"),
      harvesterMachine("worker", { metadata: held("worker"), spec: { vmNetworkConfig } }),
    ],
    harvester: [ipPool("lbs", { range: { rangeStart: ENDPOINT, rangeEnd: ENDPOINT } })],
  });
  await stage.settle();
  stage.giveServiceAddress(ENDPOINT);
  await stage.settle();
  stage.addControlPlane();
  return stage;
}

const servedAt = (stage: ClusterStage): string => stage.service().status.loadBalancer.ingress[0].ip;

/**
 * One pass of Harvester's load balancer controller, v1.5.0 and later: for a LoadBalancer whose status names no pool it asks for an address; to one that holds
 * an address already this is refused, so it gives that back, and asks again with its next pass.
 */
function controllerTurn(stage: ClusterStage): void {
  const balancer = stage.balancer();
  if (balancer === undefined) return;
  const status = balancer.status ?? {};
  const entries = allocated(stage);
  const held = Object.keys(entries).find((address) => entries[address] === HOLDER);
  if ((status.allocatedAddress?.ipPool ?? "") !== "") {
    // It notes what the Service had before: kube-vip comes after it.
    const conditions = [{ type: "Ready", status: "True" }];
    stage.deps.harvesterApi.put({ ...balancer, status: { ...status, address: servedAt(stage), conditions } });
    stage.giveServiceAddress(status.allocatedAddress.ip);
    return;
  }
  const free = [ENDPOINT, OTHER].filter((address) => entries[address] === undefined);
  const range = pool(stage).spec.ranges[0];
  const next = free.find((address) => address <= range.rangeEnd);
  const rest = Object.entries(entries).filter(([, id]) => id !== HOLDER);
  if (held !== undefined) give(stage, Object.fromEntries(rest) as Record<string, string>, range.rangeEnd);
  else if (next !== undefined) {
    give(stage, { ...entries, [next]: HOLDER }, range.rangeEnd);
    const allocatedAddress = { ipPool: "lbs", ip: next };
    stage.deps.harvesterApi.put({ ...balancer, status: { ...status, allocatedAddress } });
  }
}

test(
  "whoever has the next turn, a waiting machine never gets the address of the API server",
  { timeout: 180_000 },
  async () => {
    const stage = await contested();
    const turns = {
      capfn: () => stage.world.run(lbProvision, [place.cluster]),
      controller: () => controllerTurn(stage),
      worker: () => stage.world.settle([ipAllocate], ["worker"]),
    };
    const names = fc.constantFrom(...(Object.keys(turns) as (keyof typeof turns)[]));
    await fc.assert(
      fc.asyncProperty(fc.array(names, { maxLength: 2 }), async (order) => {
        // Every round has a new LoadBalancer.
        stage.deps.harvesterApi.drop(loadBalancers, { namespace: place.target, name: LB });
        for (const name of ["capfn", ...order, "controller", "worker", "controller"] as const) {
          await turns[name]();
          expect(allocated(stage)).toEqual({ [ENDPOINT]: HOLDER });
        }
        expect(servedAt(stage)).toBe(ENDPOINT);
      }),
      { numRuns: 50 },
    );
  },
);

test("a LoadBalancer that is deleted gets its address back before it is made again", async () => {
  const stage = await contested();
  await stage.settle();
  controllerTurn(stage);
  stage.deps.harvesterApi.drop(loadBalancers, { namespace: place.target, name: LB });
  give(stage, {});
  await stage.settle();
  expect(allocated(stage)).toEqual({ [ENDPOINT]: HOLDER });
  expect(stage.balancer().status.allocatedAddress.ip).toBe(ENDPOINT);
});

test("an endpoint that a machine has got is told as lost; when that is replaced, the load balancer is back at its address", async () => {
  const stage = await contested();
  await stage.settle();
  const stolen = { allocatedAddress: { ipPool: "", ip: "" }, address: "" };
  stage.deps.harvesterApi.put({ ...stage.balancer(), status: stolen });
  give(stage, { [ENDPOINT]: worker });
  await stage.settle();
  expect(stage.condition("LoadBalancerReady")).toBe("False/LoadBalancerAddressChanged");
  expect(stage.message("LoadBalancerReady")).toBe(
    `the endpoint is lost: IPPool lbs gives address ${ENDPOINT} of spec.controlPlaneEndpoint to HarvesterMachine demo/worker; add another address to the pool, then have that machine replaced, and the load balancer takes the address back`,
  );
  // The pool grows, and Harvester gives the load balancer what is new.
  give(stage, { [ENDPOINT]: worker }, THIRD);
  controllerTurn(stage);
  controllerTurn(stage);
  await stage.settle();
  expect(servedAt(stage)).toBe(OTHER);
  expect(stage.message("LoadBalancerReady")).toMatch(/is lost: .* demo\/worker; have that machine replaced/);
  give(stage, { [OTHER]: HOLDER }, THIRD);
  await stage.settle();
  // Until the Service has moved, both are in use.
  expect(allocated(stage)).toEqual({ [ENDPOINT]: HOLDER, [OTHER]: HOLDER });
  controllerTurn(stage);
  await stage.settle();
  expect(servedAt(stage)).toBe(ENDPOINT);
  expect(allocated(stage)).toEqual({ [ENDPOINT]: HOLDER });
  expect(stage.condition("LoadBalancerReady")).toBe("True/LoadBalancerReady");
});
