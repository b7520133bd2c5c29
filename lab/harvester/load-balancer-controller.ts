import * as z from "zod";
import { isKubeError } from "#platform/kube/errors.ts";
import { apiVersionOf, type NewObject } from "#platform/kube/resource.ts";
import { ipPools, loadBalancers, services } from "#platform/kube/resources.ts";
import { backendHealth, probedSchema } from "#lab/harvester/backend-health.ts";
import { conditionSchema } from "#lab/harvester/guest-objects.ts";
import { type KeyedWorker, startKeyedWorker } from "#lab/harvester/keyed-worker.ts";
import { addressOf, type ExposedService } from "#lab/harvester/kube-vip.ts";
import { grantAddress, heldBy, returnAddress } from "#lab/harvester/load-balancer-address.ts";
import { keyOf, type ObjectStore, watchObjects } from "#lab/harvester/object-store.ts";
import type { Pool } from "#lab/harvester/pool-status.ts";
import { type SimulatedWorld, timeOf } from "#lab/harvester/simulated-world.ts";

/** Keeps a LoadBalancer until its address is back in the pool. */
const LOAD_BALANCER_FINALIZER = "wrangler.cattle.io/harvester-lb-controller";

/** How long an address that was reserved beforehand is free: Harvester gives it back, and takes it again when it tries once more. */
const LOST_FOR_MS = 100;

const loadBalancerSchema = z.looseObject({
  ...probedSchema.shape,
  spec: probedSchema.shape.spec.extend({
    ipam: z.string().optional(),
    ipPool: z.string().optional(),
    workloadType: z.string().optional(),
  }),
  status: z
    .looseObject({
      address: z.string().optional(),
      allocatedAddress: z.looseObject({ ip: z.string().optional() }).nullish(),
      conditions: z.array(conditionSchema).default([]),
    })
    .prefault({}),
});
type LoadBalancer = z.infer<typeof loadBalancerSchema>;

/** The Service that Harvester makes for a LoadBalancer of VMs. */
function serviceOf({ namespace, name, uid }: LoadBalancer["metadata"], loadBalancerIP: string): NewObject {
  const owner = { apiVersion: apiVersionOf(loadBalancers), kind: loadBalancers.kind, name, uid };
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { namespace, name, ownerReferences: [owner] },
    spec: {
      type: "LoadBalancer",
      loadBalancerIP,
      ports: [{ name: "api-server", port: 6443, protocol: "TCP" }],
    },
  };
}

/** What the controller of LoadBalancers works with besides the world. */
export interface LoadBalancerSurroundings {
  readonly pools: ObjectStore<Pool>;
  readonly exposed: ObjectStore<ExposedService>;
}

/** Plays Harvester's controller of LoadBalancers: each gets an address, and for VMs a Service that carries it. */
export function startLoadBalancerController(
  world: SimulatedWorld,
  { pools, exposed }: LoadBalancerSurroundings,
): Pick<KeyedWorker, "stop"> {
  const { isStrict: strict } = world;
  const healthOf = backendHealth(world);
  /** When load balancers may try again to get the addresses they gave back, by uid. */
  const lostUntil = new Map<string, number>();
  const balancers = watchObjects(world.client, loadBalancers, {
    signal: world.signal,
    scope: world.scope,
    onUnreadable: (what) => world.onError(what, undefined),
    schema: loadBalancerSchema,
  });
  const options = { signal: world.signal };
  const firstSeen = new Map<string, number>();
  const dueInMs = (uid: string, name: string): number => {
    const nowMs = world.clock.monotonic();
    const seenMs = firstSeen.get(uid) ?? nowMs;
    firstSeen.set(uid, seenMs);
    return Math.ceil(seenMs + world.timesOf(name).loadBalancerAfterMs - nowMs);
  };

  const serveBalancer = async (key: string): Promise<number | undefined> => {
    const balancer = balancers.get(key);
    if (balancer === undefined) return undefined;
    const { metadata } = balancer;
    const finalizers = metadata.finalizers ?? [];
    if (metadata.deletionTimestamp !== undefined) {
      if (!finalizers.includes(LOAD_BALANCER_FINALIZER)) return undefined;
      await release(balancer, key);
      await withdraw(balancer, key);
      await setFinalizers(
        balancer,
        finalizers.filter((finalizer) => finalizer !== LOAD_BALANCER_FINALIZER),
      );
      return undefined;
    }
    if (!finalizers.includes(LOAD_BALANCER_FINALIZER)) {
      balancers.put(await setFinalizers(balancer, [...finalizers, LOAD_BALANCER_FINALIZER]));
    }
    const { address: known = "" } = balancer.status;
    if (known !== "") {
      await exposeBalancer(balancer, key, known);
      return strict ? judge(balancer) : undefined;
    }
    const waitMs = dueInMs(metadata.uid, metadata.name);
    if (waitMs > 0) return waitMs;
    const lostForMs = strict ? await loseReserved(balancer, key) : 0;
    if (lostForMs > 0) return lostForMs;
    const address = await addressFor(balancer, key);
    if (address === undefined) return undefined;
    await exposeBalancer(balancer, key, address);
    const health = strict ? healthOf(balancer) : undefined;
    await report(balancer, { address }, health?.problem);
    return health?.againAfterMs;
  };

  const report = async (
    { metadata }: LoadBalancer,
    status: { readonly address?: string },
    problem: string | undefined,
  ): Promise<void> => {
    const ready = {
      type: "Ready",
      status: problem === undefined ? "True" : "False",
      lastUpdateTime: timeOf(world.clock),
      ...(problem === undefined ? {} : { message: problem }),
    };
    const patch = { metadata: { uid: metadata.uid }, status: { ...status, conditions: [ready] } };
    balancers.put(await world.client.mergePatch(loadBalancers, metadata, patch, options));
  };
  const judge = async (balancer: LoadBalancer): Promise<number | undefined> => {
    const { problem, againAfterMs } = healthOf(balancer);
    const said = balancer.status.conditions.find(({ type }) => type === "Ready");
    const isSaid = said?.status === (problem === undefined ? "True" : "False") && said.message === problem;
    if (!isSaid) await report(balancer, {}, problem);
    return againAfterMs;
  };
  /** For how long it is to wait; an address that the LoadBalancer names in its status is its own and stays. */
  const loseReserved = async (balancer: LoadBalancer, key: string): Promise<number> => {
    const { uid } = balancer.metadata;
    const nowMs = world.clock.monotonic();
    const until = lostUntil.get(uid);
    if (until !== undefined) return Math.ceil(until - nowMs);
    const pool = pools.get(balancer.spec.ipPool ?? "");
    const isNamed = (balancer.status.allocatedAddress?.ip ?? "") !== "";
    const reserved = pool === undefined || isNamed ? undefined : heldBy(pool, key);
    if (reserved === undefined) return 0;
    await release(balancer, key);
    lostUntil.set(uid, nowMs + LOST_FOR_MS);
    await report(
      balancer,
      {},
      `${reserved} has been allocated to ${key}, duplicate allocation is not allowed`,
    );
    return LOST_FOR_MS;
  };

  /** For VMs a Service of the same name carries the address; one that is there, as a reservation, is taken over. */
  const exposeBalancer = async (
    { metadata, spec }: LoadBalancer,
    key: string,
    address: string,
  ): Promise<void> => {
    if (spec.workloadType !== "vm" || exposed.get(key) !== undefined) return;
    exposed.put(await world.client.create(services, serviceOf(metadata, address), options));
  };
  /** A Service that was there before the LoadBalancer is not its own, and stays. */
  const withdraw = async ({ metadata }: LoadBalancer, key: string): Promise<void> => {
    const service = exposed.get(key)?.metadata;
    if (service?.ownerReferences?.some(({ uid }) => uid === metadata.uid) !== true) return;
    await world.client.delete(services, service, { ...options, uid: service.uid });
  };

  const setFinalizers = ({ metadata }: LoadBalancer, finalizers: string[]) => {
    const { uid, resourceVersion } = metadata;
    return world.client.mergePatch(
      loadBalancers,
      metadata,
      { metadata: { uid, resourceVersion, finalizers } },
      options,
    );
  };
  /** Undefined while the pool has none to give; a change of the pool asks again. */
  const addressFor = async (balancer: LoadBalancer, key: string): Promise<string | undefined> => {
    const ofService = addressOf(exposed.get(key));
    if (ofService !== undefined || balancer.spec.ipam !== "pool")
      return ofService ?? world.leases.lease(`lb/${key}`);
    const pool = pools.get(balancer.spec.ipPool ?? "");
    const grant = pool === undefined ? undefined : grantAddress(pool, key);
    if (pool === undefined || grant === undefined) return undefined;
    if (Object.keys(grant.patch).length > 0) {
      pools.put(await world.client.mergePatch(ipPools, pool.metadata, grant.patch, options));
    }
    return grant.address;
  };
  const release = async (balancer: LoadBalancer, key: string): Promise<void> => {
    if (exposed.get(key) === undefined) world.leases.release(`lb/${key}`);
    const pool = pools.get(balancer.spec.ipPool ?? "");
    const patch = pool === undefined ? undefined : returnAddress(pool, key);
    if (pool === undefined || patch === undefined) return;
    pools.put(await world.client.mergePatch(ipPools, pool.metadata, patch, options));
  };

  const onError = (key: string, error: unknown): void => {
    if (!isKubeError(error, "conflict", "notFound")) world.onError(key, error);
  };
  const worker = startKeyedWorker({
    clock: world.clock,
    concurrency: 4,
    onError,
    run: serveBalancer,
  });
  balancers.onChange((key, now, before) => {
    if (now === undefined && before !== undefined) {
      firstSeen.delete(before.metadata.uid);
      lostUntil.delete(before.metadata.uid);
    }
    worker.request(key);
  });
  exposed.onChange((key, now) => {
    if (now === undefined && balancers.get(key) === undefined) world.leases.release(`lb/${key}`);
    worker.request(key);
  });
  const requestAll = (): void => {
    for (const { metadata } of balancers.values()) worker.request(keyOf(metadata));
  };
  pools.onChange(requestAll);
  if (strict) world.instances.onChange(requestAll);
  return worker;
}
