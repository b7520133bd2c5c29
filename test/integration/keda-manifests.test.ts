import { afterAll, beforeAll, expect, test } from "vitest";
import * as z from "zod";
import { parseScalerService, takeScalerService } from "#operator/http/scaler-service.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { endpointSlices, services } from "#platform/kube/resources.ts";
import { MANAGEMENT } from "#platform/kube/view.ts";
import { createLog } from "#platform/observability/log.ts";
import { systemClock } from "#platform/process/clock.ts";
import { deployManifests } from "#render/deploy/index.ts";
import { objectsApi } from "#test/support/objects-api.ts";
import { clientOf, connectionTo, newNamespace, sharedManagement } from "#test/support/control-planes.ts";
import { objectsIn } from "#test/support/documentation.ts";

let client: KubeClient;
let namespace = "";

beforeAll(async () => {
  client = clientOf(sharedManagement());
  namespace = await newNamespace(client, "keda");
});

afterAll(() => client.close());

/** The objects of a file of `manifests/keda`, in the test's namespace. */
const manifestsOf = (name: string) =>
  objectsIn(
    (deployManifests().get(`manifests/keda/${name}.yaml`) ?? "").replaceAll("capfn-system", namespace),
  );

const scaleSchema = z.looseObject({ spec: z.looseObject({ replicas: z.number() }) });

test("the manifests can be applied again while KEDA has a function awake, and leave it so", async () => {
  const { call } = objectsApi(sharedManagement(), namespace);
  const deployment = manifestsOf("vm-create").find(({ kind }) => kind === "Deployment");
  const path = `/apis/apps/v1/namespaces/${namespace}/deployments/capfn-vm-create`;
  const apply = () =>
    call("PATCH", `${path}?fieldManager=kubectl`, deployment, {
      "content-type": "application/apply-patch+yaml",
    });
  expect((await apply()).status).toBe(201);
  const awake = { spec: { replicas: 3 } };
  const headers = { "content-type": "application/merge-patch+json" };
  expect((await call("PATCH", `${path}/scale?fieldManager=keda`, awake, headers)).status).toBe(200);
  const { status, body } = await apply();
  expect(status, JSON.stringify(body)).toBe(200);
  expect(scaleSchema.parse(body).spec.replicas).toBe(3);
});

test("KEDA's Service leads to the hub that took the lead last", async () => {
  const service = manifestsOf("scaler").find(({ kind }) => kind === "Service");
  if (service === undefined) throw new Error("there is no Service for KEDA");
  await client.create(services, service);
  const world = {
    management: connectionTo(sharedManagement(), "admin", MANAGEMENT),
    clock: systemClock(),
    random: Math.random,
    log: createLog("silent", systemClock()),
    leadLeftMs: () => 1,
  };
  const at = { namespace, name: "capfn-scaler" };
  for (const address of ["10.42.0.7", "10.42.0.8"]) {
    const to = parseScalerService(`capfn-scaler=${address}`);
    if (to === undefined) throw new Error("no Service is named");
    const stop = takeScalerService({ ...to, port: 9090, namespace }, world);
    await expect
      .poll(() => client.get(endpointSlices, at))
      .toMatchObject({
        metadata: { labels: { "kubernetes.io/service-name": "capfn-scaler" } },
        endpoints: [{ addresses: [address] }],
        ports: [{ name: "scaler", port: 9090 }],
      });
    stop();
  }
});
