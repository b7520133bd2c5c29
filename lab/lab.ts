import { randomBytes } from "node:crypto";
import { providerDefinitions, startProviders } from "#lab/cluster-api/providers.ts";
import { clusterApiCrds, startClusterApiCore } from "#lab/control-plane/cluster-api-core.ts";
import {
  startControlPlane,
  type ControlPlane,
  type ControlPlaneOptions,
} from "#lab/control-plane/control-plane.ts";
import { type Etcd, startEtcd } from "#lab/control-plane/etcd.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { BASIC_CONTROLLERS } from "#lab/control-plane/kube-controller-manager.ts";
import { startTogether } from "#lab/control-plane/start-together.ts";
import {
  harvesterCrds,
  publishedHarvesterCrds,
  type Manifest,
} from "#lab/control-plane/third-party-manifests.ts";
import { generateAdmission } from "#render/admission.ts";
import { generateCrds } from "#render/crds.ts";
import { externalRemediation } from "#render/deploy/aggregation.ts";
import { manifestText } from "#render/deploy/template.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { startSimulatedAdmission } from "#lab/harvester/admission/simulated-admission.ts";
import { startHarvesterSimulator, type HarvesterSimulator } from "#lab/harvester/harvester-simulator.ts";
import { installHarvester } from "#lab/harvester/install-harvester.ts";
import { besideRealParts, ownNetwork, serveGuests } from "#lab/harvester/real/place.ts";
import { startRealParts } from "#lab/harvester/real/parts.ts";
import { usedTypes } from "#lab/harvester/used-types.ts";
import type { SimulatorTimes } from "#lab/harvester/times.ts";
import { startWorkloadSimulator, type WorkloadSimulator } from "#lab/harvester/workload-simulator.ts";

export interface LabOptions {
  /** The same for all, or by name of the VM or image. */
  readonly times: SimulatorTimes | ((name: string) => SimulatorTimes);
  /**
   * Run the real Cluster API core manager; without it somebody else plays its part. `kubeadm`: with the kubeadm providers. `published`: with its kinds,
   * and Harvester's, in all their versions, for a person to work with.
   */
  readonly core: boolean | "kubeadm" | "published";
  /** Run a workload API server whose Nodes register when VMs run. */
  readonly workload: boolean;
  readonly seed?: number;
  /**
   * Whose programs look after Harvester's objects; when absent the simulator's, which admit everything. `strict`: the simulator refuses and delays what
   * Harvester does. `real` needs root: without it the strict simulator stands in, and `progress` says so.
   */
  readonly harvester?: "strict" | "real";
  /** Give Harvester's ServiceAccounts their tokens, and each namespace the authority to check the API server by: `capfn identity` needs them. */
  readonly accountTokens?: boolean;
  /** Stands between the simulators and their API servers, e.g. to note when they write what. */
  readonly simulatorClient?: (client: KubeClient) => KubeClient;
}

const ACCOUNT_CONTROLLERS = ["serviceaccount-token-controller", "root-ca-certificate-publisher-controller"];

/** The users whose requests are told apart in the audit logs. */
export const labUsers = {
  capfn: "capfn",
  simulator: "simulator",
  core: "cluster-api-core",
  person: "admin",
} as const;

/** Real control planes on this machine, with a simulated Harvester and, if asked for, the real Cluster API core. */
export interface Lab extends AsyncDisposable {
  /** What all its API servers store in. */
  readonly etcd: Etcd;
  readonly management: ControlPlane;
  readonly harvester: ControlPlane;
  readonly workload: ControlPlane | undefined;
  /** As a person with all rights. */
  readonly client: {
    readonly management: KubeClient;
    readonly harvester: KubeClient;
    readonly workload: KubeClient | undefined;
  };
  readonly simulator: HarvesterSimulator;
  /** Of Harvester's own programs those that run. */
  readonly realParts: readonly string[];
  /** The kubelets of the workload cluster. */
  readonly kubelets: WorkloadSimulator | undefined;
  stop(): Promise<void>;
}

/** Starts everything a cluster on Harvester needs around capfn. Takes seconds once the programs are at hand. */
export async function startLab(host: ControlPlaneHost, options: LabOptions): Promise<Lab> {
  await using started = new AsyncDisposableStack();
  const { clock } = host;
  const isStrict = options.harvester !== undefined;
  const network = options.harvester === "real" ? await ownNetwork(host) : undefined;
  if (network !== undefined) started.use(network);
  const etcd = started.use(await startEtcd(host));
  const users = [labUsers.capfn, labUsers.simulator, labUsers.core].map((name) => ({
    name,
    groups: ["system:masters"],
    // Beside Harvester's own programs an API server listens at more than loopback.
    token: network === undefined ? `${name}-token` : randomBytes(16).toString("hex"),
  }));
  const [crds, coreCrds] = await Promise.all([
    options.core === "published" ? publishedHarvesterCrds(host) : harvesterCrds(host),
    coreDefinitions(host, options),
  ]);
  const rights = manifestText([externalRemediation()]);
  const own = [...generateCrds().values(), ...generateAdmission().values(), rights].join("---\n");
  const plane = (name: string, more: Pick<ControlPlaneOptions, "controllers" | "endpoint" | "manifests">) =>
    startControlPlane(host, { name, etcd, users, ...more });
  const { controllers = [], ...place } = isStrict ? await besideRealParts(network) : {};
  const ofHarvester = [...controllers, ...(options.accountTokens === true ? ACCOUNT_CONTROLLERS : [])];
  const [management, harvester, workload] = await startTogether(started, [
    plane("management", {
      controllers: BASIC_CONTROLLERS,
      manifests: [...coreCrds, ...kubeObjectManifests(own)],
    }),
    plane("harvester", {
      ...place,
      ...(ofHarvester.length > 0 && { controllers: ofHarvester }),
      manifests: isStrict && options.core !== "published" ? usedTypes(crds, network !== undefined) : crds,
    }),
    ...(options.workload ? [plane("workload", { manifests: [] })] : []),
  ]);
  if (management === undefined || harvester === undefined) throw new Error("a control plane is missing");
  const open = (of: ControlPlane, user?: string): KubeClient =>
    started.adopt(
      createKubeClient(user === undefined ? of.clientConfig : of.clientConfigFor(user), { clock }),
      (client) => client.close(),
    );
  const client = {
    management: open(management),
    harvester: open(harvester),
    workload: workload && open(workload),
  };
  await installHarvester(client.harvester, { clock, poolRule: !isStrict });
  if (options.core !== false) {
    const startCore = options.core === "kubeadm" ? startProviders : startClusterApiCore;
    started.use(await startCore(host, management, client.management, labUsers.core));
  }
  const parts =
    network &&
    started.use(
      await startRealParts(host, {
        plane: harvester,
        network,
        user: labUsers.simulator,
        client: client.harvester,
      }),
    );
  if (isStrict)
    started.use(await startSimulatedAdmission(harvester, client.harvester, clock, parts?.webhooks));
  const openForSimulator = (of: ControlPlane): KubeClient => {
    const opened = open(of, labUsers.simulator);
    return options.simulatorClient?.(opened) ?? opened;
  };
  const simulator = started.use(
    await startHarvesterSimulator({
      client: openForSimulator(harvester),
      clock,
      times: options.times,
      harvester: parts !== undefined ? "real" : isStrict ? "strict" : "quick",
      ...(options.seed === undefined ? {} : { seed: options.seed }),
    }),
  );
  if (network !== undefined) started.defer(serveGuests(simulator, network));
  const kubelets =
    workload &&
    started.use(startWorkloadSimulator({ harvester: simulator, client: openForSimulator(workload), clock }));
  const running = started.move();
  const stop = () => running.disposeAsync();
  return {
    etcd,
    management,
    harvester,
    workload,
    client,
    simulator,
    kubelets,
    realParts: parts?.titles ?? [],
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** The published ones name the address of core, so they come with it. */
async function coreDefinitions(host: ControlPlaneHost, { core }: LabOptions): Promise<Manifest[]> {
  if (core === "published") return [];
  return core === "kubeadm" ? providerDefinitions(host) : clusterApiCrds(host);
}
