import { clusterNameLabel } from "#api/names.ts";
import { listIfServed } from "#cli/backup/list-if-served.ts";
import { machineFinding } from "#cli/takeover/incus/machines.ts";
import type { Finding, Part, TakeoverWorld } from "#cli/takeover/report.ts";
import { whyNoOci } from "#functions/incus/balancer-provision/oci.ts";
import { balancerName, hasInstance, isOci, isOwnBalancer, ovnPlace } from "#functions/incus/balancer.ts";
import { identitySecretOf } from "#functions/incus/machine-scope.ts";
import { isOwnOvnBalancer } from "#functions/incus/ovn-balancer.ts";
import { seenAs } from "#functions/lifecycle/fresh-look.ts";
import { lxcClusterView, type LxcClusterBody } from "#platform/cluster-api/lxc-cluster.ts";
import { IdentityUnfit, readIncusServer } from "#platform/incus/identity-secret.ts";
import { instanceView, type Instance } from "#platform/incus/instance.ts";
import { createInstancesClient, type InstancesClient } from "#platform/incus/instances-client.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { incusInstances, lxcClusters, lxcMachines, secrets } from "#platform/kube/resources.ts";
import { incusConnection, MANAGEMENT, type Seen } from "#platform/kube/view.ts";

type World = Pick<TakeoverWorld, "management" | "clock">;
type Instances = ReadonlyMap<string, Instance>;

/** Every cluster and machine with the instance that is proven to be its own. A server that does not answer is named and blocks. It is only read from. */
export async function surveyLxcClusters(world: World): Promise<Part> {
  const { management } = world;
  const machines = await listIfServed(management, lxcMachines);
  const findings: Finding[] = [];
  const known = new Map<string, Instances | string>();
  for (const object of await listIfServed(management, lxcClusters)) {
    const own = seenAs(lxcClusterView, object, MANAGEMENT);
    const { namespace = "", name } = own.meta;
    const about = `LXCCluster ${namespace}/${name}`;
    const identity = identitySecretOf(own) ?? { namespace, name: "" };
    const key = `${identity.namespace}/${identity.name}`;
    const found = known.get(key) ?? (await fromServer(world, identity, instancesOf));
    known.set(key, found);
    if (typeof found === "string") {
      findings.push({ about, state: "blocks", message: found });
      continue;
    }
    const cluster = own.metadata.ownerReferences.find(({ kind }) => kind === "Cluster")?.name ?? name;
    const its = machines.filter(
      ({ metadata }) => metadata.namespace === namespace && metadata.labels?.[clusterNameLabel] === cluster,
    );
    findings.push(
      {
        about,
        ...((await ovnVerdict(world, own)) ??
          (await ociVerdict(world, own, found)) ??
          clusterVerdict(own, found, its.length)),
      },
      ...its.map((machine) => machineFinding(machine, found)),
    );
  }
  return { findings, steps: [] };
}

function clusterVerdict(
  own: Seen<LxcClusterBody>,
  instances: Instances,
  machines: number,
): Omit<Finding, "about"> {
  const words = `${own.status.initialization?.provisioned === true || own.status.ready === true ? "ready" : "not ready"}, ${machines} machines`;
  if (!hasInstance(own)) return { state: "fine", message: words };
  const name = balancerName(own);
  const balancer = instances.get(name);
  const host = own.spec.controlPlaneEndpoint?.host ?? "";
  if (balancer === undefined)
    return host === ""
      ? { state: "fine", message: `${words}; it gets a load balancer` }
      : { state: "note", message: `${words}; its load balancer ${name} is gone: capfn makes one at ${host}` };
  if (!isOwnBalancer(balancer, own, undefined))
    return {
      state: "blocks",
      message: `instance ${name} has its load balancer's name and is somebody else's`,
    };
  return balancer.state === "Running"
    ? { state: "fine", message: `${words}; load balancer ${name} runs and stays as it is` }
    : { state: "note", message: `${words}; its load balancer ${name} does not run: capfn starts it` };
}

/** What is wrong with the cluster's load balancer of an OVN network; undefined when nothing is, or it has none. */
async function ovnVerdict(
  world: World,
  own: Seen<LxcClusterBody>,
): Promise<Omit<Finding, "about"> | undefined> {
  const [place, identity] = [ovnPlace(own), identitySecretOf(own)];
  if (place === undefined || identity === undefined) return undefined;
  const { signal } = new AbortController();
  const found = await fromServer(world, identity, (client) => client.instances({ signal }).balancer(place));
  const which = `load balancer ${place.address} of network ${place.network}`;
  if (typeof found === "string") return { state: "blocks", message: found };
  if (found === undefined) return { state: "note", message: `its ${which} is not there: capfn makes it` };
  if (isOwnOvnBalancer(found, { object: own, related: { cluster: undefined } })) return undefined;
  return { state: "blocks", message: `${which} is somebody else's` };
}

/** What follows for the cluster's load balancer from an OCI image on a server that cannot make one; undefined when it can, or there is none. */
async function ociVerdict(
  world: World,
  own: Seen<LxcClusterBody>,
  instances: Instances,
): Promise<Omit<Finding, "about"> | undefined> {
  const identity = identitySecretOf(own);
  if (!isOci(own) || identity === undefined) return undefined;
  const { signal } = new AbortController();
  const lack = await fromServer(world, identity, (client) => whyNoOci(client.instances({ signal })));
  if (lack === undefined) return undefined;
  const name = balancerName(own);
  const balancer = instances.get(name);
  if (balancer === undefined)
    return { state: "blocks", message: `capfn cannot make its load balancer: ${lack}` };
  if (!isOwnBalancer(balancer, own, undefined)) return undefined;
  return {
    state: "note",
    message: `if load balancer ${name} is deleted, capfn cannot make it again: ${lack}`,
  };
}

async function instancesOf(client: InstancesClient): Promise<Instances> {
  const found = new Map<string, Instance>();
  for await (const each of client.list(incusInstances))
    found.set(each.metadata.name, instanceView.schema.parse(each));
  return found;
}

/** What is read from a server, or why it is not known: no text of a server and no content of a Secret. */
async function fromServer<T>(
  { management, clock }: World,
  identity: { readonly namespace: string; readonly name: string },
  read: (client: InstancesClient) => Promise<T>,
): Promise<T | string> {
  const where = `identity Secret ${identity.namespace}/${identity.name}`;
  const secret = identity.name === "" ? undefined : await management.get(secrets, identity);
  if (secret === undefined) return `${where} is not there; restore it`;
  try {
    const server = readIncusServer(secret, incusConnection(identity));
    const client = createInstancesClient(server, { clock, random: () => 0 });
    try {
      await client.greet();
      return await read(client);
    } finally {
      client.close();
    }
  } catch (error) {
    if (error instanceof IdentityUnfit) return error.message;
    if (isKubeError(error))
      return `its server does not answer (${error.reason}); check ${where} and the way there`;
    throw error;
  }
}
