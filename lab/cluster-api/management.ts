import { generateAdmission } from "#render/admission.ts";
import { generateCrds } from "#render/crds.ts";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { labUsers } from "#lab/lab.ts";
import { startRunningOperator, type RunningOperator } from "#operator/operator.ts";
import { memoryLedger } from "#events/sources/memory-ledger.ts";
import { startControlPlane, type ControlPlane } from "#lab/control-plane/control-plane.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import type { TokenUser } from "#lab/control-plane/kube-apiserver.ts";
import { BASIC_CONTROLLERS } from "#lab/control-plane/kube-controller-manager.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { NewObject } from "#platform/kube/resource.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { createLog } from "#platform/observability/log.ts";
import { providerDefinitions, startProviders } from "#lab/cluster-api/providers.ts";

/** A management cluster: Cluster API, its kubeadm providers and capfn. */
export interface Management {
  readonly plane: ControlPlane;
  /** As a person with all rights. */
  readonly client: KubeClient;
}

/** Runs capfn, as a user of its own, for a management cluster; for Harvester unless other hypervisors are named. */
export async function startCapfn(
  host: ControlPlaneHost,
  plane: ControlPlane,
  hypervisors?: readonly Hypervisor[],
  user: string = labUsers.capfn,
): Promise<RunningOperator> {
  return startRunningOperator({
    hypervisors,
    management: plane.clientConfigFor(user),
    clock: host.clock,
    random: Math.random,
    log: createLog("silent", host.clock),
    ledger: () => memoryLedger(),
    dispatch: true,
    requestsPerSecond: 200,
  });
}

/** One that the caller has started, and ends. */
export interface OwnManagement extends Management, AsyncDisposable {
  /** Ends capfn alone. */
  stopCapfn(): Promise<void>;
}

/** A ServiceAccount for capfn, and the manifests that give it its rights. */
interface Installed {
  readonly account: { readonly namespace: string; readonly name: string };
  readonly rights: readonly NewObject[];
}

/** Another management cluster, empty; it takes about 15 s. Without `installed`, capfn may do everything. */
export async function startManagement(
  host: ControlPlaneHost,
  name: string,
  hypervisors?: readonly Hypervisor[],
  installed?: Installed,
): Promise<OwnManagement> {
  await using started = new AsyncDisposableStack();
  const users: TokenUser[] = [labUsers.capfn, labUsers.core].map((user) => ({
    name: user,
    groups: ["system:masters"],
    token: `${user}-token`,
  }));
  const account =
    installed && `system:serviceaccount:${installed.account.namespace}:${installed.account.name}`;
  if (account !== undefined)
    users.push({ name: account, groups: ["system:serviceaccounts"], token: "account-token" });
  const own = [...generateCrds().values(), ...generateAdmission().values()].join("---\n");
  const manifests = [
    ...(await providerDefinitions(host)),
    ...kubeObjectManifests(own),
    ...(installed?.rights ?? []),
  ];
  const plane = started.use(
    await startControlPlane(host, { name, users, controllers: BASIC_CONTROLLERS, manifests }),
  );
  const client = started.adopt(createKubeClient(plane.clientConfig, host), (opened) => opened.close());
  started.use(await startProviders(host, plane, client, labUsers.core));
  const capfn = started.use(new AsyncDisposableStack());
  capfn.adopt(await startCapfn(host, plane, hypervisors, account), (operator) => operator.stop());
  const running = started.move();
  return {
    plane,
    client,
    stopCapfn: () => capfn.disposeAsync(),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
