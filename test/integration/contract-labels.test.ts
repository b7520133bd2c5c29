import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

import { clusterSchema } from "#api/cluster-api.ts";
import { clusterApiCrds, startClusterApiCore } from "#lab/control-plane/cluster-api-core.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import {
  clusters,
  customResourceDefinitions,
  harvesterClusters,
  lxcClusters,
  namespaces,
} from "#platform/kube/resources.ts";
import { apiVersionOf } from "#platform/kube/resource.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { systemClock } from "#platform/process/clock.ts";
import { privateControlPlane, testHost } from "#test/support/control-planes.ts";
import { ownCrds } from "#test/support/global-setup.ts";
import { harvesterCluster } from "#test/unit/api/running-cluster.ts";

const stack = new AsyncDisposableStack();
let client: KubeClient;

beforeAll(async () => {
  // Of its own: core changes what the shared one serves, and a label is taken away.
  const management = stack.use(
    await privateControlPlane({ name: "core" }, [
      ...(await clusterApiCrds(testHost())),
      ...(await ownCrds()),
    ]),
  );
  client = createKubeClient(management.clientConfig, { clock: systemClock() });
  stack.defer(() => client.close());
  stack.use(await startClusterApiCore(testHost(), management, client));
});

afterAll(() => stack.disposeAsync());

const { identitySecret, loadBalancerConfig, targetNamespace, controlPlaneEndpoint } = harvesterCluster.spec;
const kinds = [
  {
    kind: "HarvesterCluster",
    type: harvesterClusters,
    spec: { identitySecret, loadBalancerConfig, targetNamespace, controlPlaneEndpoint },
  },
  { kind: "LXCCluster", type: lxcClusters, spec: { loadBalancer: { external: {} }, controlPlaneEndpoint } },
] as const;

/** A Cluster and its infrastructure in a namespace of their own, with the status a provider would publish. */
async function provisionedCluster(
  { kind, type, spec }: (typeof kinds)[number],
  namespace: string,
  status: Record<string, unknown>,
): Promise<void> {
  const metadata = { name: "shop", namespace };
  await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await client.create(clusters, {
    apiVersion: "cluster.x-k8s.io/v1beta2",
    kind: "Cluster",
    metadata,
    spec: { infrastructureRef: { apiGroup: type.group, kind, name: "shop" } },
  });
  await client.create(type, { apiVersion: apiVersionOf(type), kind, metadata, spec });
  await client.mergePatch(type, metadata, { status }, { subresource: "status" });
}

async function provisionedByCore(namespace: string): Promise<void> {
  await vi.waitFor(
    async () => {
      const cluster = clusterSchema.parse(await client.get(clusters, { name: "shop", namespace }));
      expect(cluster.status?.initialization?.infrastructureProvisioned).toBe(true);
      expect(cluster.spec?.controlPlaneEndpoint).toEqual(harvesterCluster.spec.controlPlaneEndpoint);
    },
    { timeout: 30_000, interval: 100 },
  );
}

describe.each(kinds)("Cluster API core of a $kind", (infrastructure) => {
  const { kind, type } = infrastructure;
  const namespace = `contract-${kind.toLowerCase()}`;

  it("reads status.initialization.provisioned by the v1beta2 label, in the stored version [checks 5, 208]", async () => {
    const { failureDomains } = harvesterCluster.status;
    await provisionedCluster(infrastructure, namespace, {
      initialization: { provisioned: true },
      failureDomains,
    });
    await provisionedByCore(namespace);
    const cluster = await client.get(clusters, { name: "shop", namespace });
    expect(cluster).toMatchObject({
      status: { failureDomains: failureDomains.map(({ name }) => ({ name })) },
    });
  });

  it("reads status.ready when there is only the v1beta1 label [checks 5, 208]", async () => {
    const definition = { name: `${type.plural}.infrastructure.cluster.x-k8s.io` };
    const labels = { "cluster.x-k8s.io/v1beta2": null };
    await client.mergePatch(customResourceDefinitions, definition, { metadata: { labels } });
    await provisionedCluster(infrastructure, `${namespace}-v1beta1`, { ready: true });
    await provisionedByCore(`${namespace}-v1beta1`);
  });
});
