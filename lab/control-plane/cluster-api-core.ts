import * as z from "zod";
import { findBinary } from "#lab/control-plane/assets.ts";
import { startClusterApiManager } from "#lab/control-plane/cluster-api-manager.ts";
import type { ControlPlane } from "#lab/control-plane/control-plane.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { leanDefinition } from "#lab/control-plane/lean-definition.ts";
import { clusterApiManifests, type Manifest } from "#lab/control-plane/third-party-manifests.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { customResourceDefinitions } from "#platform/kube/resources.ts";

/** Which API versions of a CustomResourceDefinition speak which Cluster API contract; core looks for these labels. */
const CONTRACT_LABELS = { "cluster.x-k8s.io/v1beta1": "v1beta1", "cluster.x-k8s.io/v1beta2": "v1beta2" };

const crdSchema = z.looseObject({ spec: z.looseObject({}) });
const webhooksSchema = z.looseObject({
  webhooks: z.array(
    z.looseObject({ clientConfig: z.looseObject({ service: z.looseObject({ path: z.string() }) }) }),
  ),
});

/** A running Cluster API core manager. */
export interface ClusterApiCore extends AsyncDisposable {
  readonly logPath: string;
  stop(): Promise<void>;
}

/**
 * CustomResourceDefinitions of Cluster API core v1.14.2, for an API server to begin with. They serve v1beta2 alone. Objects get their
 * defaults only where core runs.
 */
export async function clusterApiCrds(host: ControlPlaneHost): Promise<Manifest[]> {
  const manifests = await clusterApiManifests(host);
  return manifests.filter(isDefinition).map(leanDefinition).map(withContractLabels);
}

/**
 * Installs the webhooks of Cluster API core v1.14.2 on a control plane, and the CustomResourceDefinitions that it lacks, in all versions.
 * Then runs its manager as the control plane's user `user` (`admin` when absent). Resolves when manager and webhooks are ready.
 * `client` needs the rights of an administrator.
 */
export async function startClusterApiCore(
  host: ControlPlaneHost,
  controlPlane: ControlPlane,
  client: KubeClient,
  user = "admin",
): Promise<ClusterApiCore> {
  const binary = await findBinary(host, "cluster-api-core");
  const manifests = await stillMissing(client, await clusterApiManifests(host));
  const caBundle = Buffer.from(controlPlane.caPem).toString("base64");
  const manager = await startClusterApiManager(host, controlPlane, {
    title: "Cluster API core",
    name: "cluster-api-core",
    command: binary,
    user,
    flags: ["--feature-gates=ClusterTopology=true"],
    prepare: (url) =>
      installManifests(
        client,
        manifests.map((manifest) => servedAt(manifest, { url, caBundle })),
        host.clock,
      ),
  });
  const stop = (): Promise<void> => manager.stop();
  return { logPath: manager.logPath, stop, [Symbol.asyncDispose]: stop };
}

/** Without the definitions that are there already. */
async function stillMissing(client: KubeClient, manifests: readonly Manifest[]): Promise<Manifest[]> {
  const present = new Set<string>();
  for await (const { metadata } of client.list(customResourceDefinitions)) present.add(metadata.name);
  return manifests.filter((each) => !isDefinition(each) || !present.has(each.metadata.name));
}

/** Whether it is a CustomResourceDefinition. */
export function isDefinition({ kind }: Manifest): boolean {
  return kind === customResourceDefinitions.kind;
}

interface WebhookEndpoint {
  /** `https://127.0.0.1:port`. */
  readonly url: string;
  /** PEM, base64. */
  readonly caBundle: string;
}

/**
 * A manifest that asks for its webhooks at a URL: the manager runs beside the API server, not as a Service in a cluster. The
 * paths stay what the manager serves; conversion is always at `/convert`. `prefix` tells the configurations of one provider from another's.
 */
export function servedAt(manifest: Manifest, endpoint: WebhookEndpoint, prefix = "capi"): Manifest {
  if (isDefinition(manifest)) {
    const { spec } = crdSchema.parse(manifest);
    const clientConfig = { ...endpoint, url: `${endpoint.url}/convert` };
    const conversion = { strategy: "Webhook", webhook: { conversionReviewVersions: ["v1"], clientConfig } };
    return { ...withContractLabels(manifest), spec: { ...spec, conversion } };
  }
  const { webhooks } = webhooksSchema.parse(manifest);
  return {
    ...manifest,
    // The names in the module are generic; every provider's are the same.
    metadata: { ...manifest.metadata, name: `${prefix}-${manifest.metadata.name}` },
    webhooks: webhooks.map((webhook) => ({
      ...webhook,
      clientConfig: { ...endpoint, url: `${endpoint.url}${webhook.clientConfig.service.path}` },
    })),
  };
}

/** The manifest with the labels by which core finds the versions that speak its contracts. */
export function withContractLabels(manifest: Manifest): Manifest {
  return {
    ...manifest,
    metadata: { ...manifest.metadata, labels: { ...manifest.metadata.labels, ...CONTRACT_LABELS } },
  };
}
