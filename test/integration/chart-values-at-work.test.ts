import { beforeAll, expect, test } from "vitest";
import { kubeObjectManifests } from "#lab/manifests.ts";
import { deployTool } from "#test/support/deploy-tools.ts";
import { called, NAMESPACE, podsOf, renderedChart } from "#test/support/rendered-chart.ts";

beforeAll(() => deployTool("helm"));

const senders = [
  { name: "alertmanager", tokenFile: "/etc/capfn/secrets/alertmanager/token", paths: ["/alerts"] },
];

test("alerts can be stored where the ingress puts them, whoever runs the functions", async () => {
  const placeOf = async (values: object) =>
    kubeObjectManifests(await renderedChart(values))
      .filter(({ kind, metadata }) => kind === "Role" && metadata.name.startsWith("capfn-ingress"))
      .map(({ metadata }) => metadata.namespace);
  const ingress = { enabled: true, config: { senders } };
  const elsewhere = { enabled: true, config: { senders, alertNamespace: "demo" } };
  expect(await placeOf({ runner: "keda", ingress: elsewhere })).toEqual(["demo"]);
  expect(await placeOf({ runner: "keda", ingress })).toEqual([NAMESPACE]);
  expect(await placeOf({ runner: "keda", ingress, watchNamespaces: ["other"] })).toEqual(["other"]);
});

test("the credentials of snapshots are looked for in the release's namespace, by whoever takes them", async () => {
  const values = { watchNamespaces: ["demo"], etcdSnapshots: "s3://backups/etcd?region=eu" };
  for (const [runner, account] of [
    ["in-process", "capfn-hub"],
    ["keda", "capfn-etcd-snapshot"],
  ]) {
    const text = await renderedChart({ ...values, runner });
    expect(text).toContain(
      "--etcd-snapshots=s3://backups/etcd?region=eu&secret=capfn-system/capfn-snapshot-store",
    );
    const binding = kubeObjectManifests(text).find(
      ({ kind, metadata }) => kind === "RoleBinding" && metadata.name === "capfn-snapshot-store",
    );
    expect(binding).toMatchObject({ metadata: { namespace: NAMESPACE }, subjects: [{ name: account }] });
  }
  const named = await renderedChart({
    watchNamespaces: ["demo"],
    etcdSnapshots: "s3://backups?secret=other/mine",
  });
  expect(named).toContain('--etcd-snapshots=s3://backups?secret=other/mine"');
  expect(
    kubeObjectManifests(named).find(
      ({ kind, metadata }) => kind === "Role" && metadata.name === "capfn-snapshot-store",
    ),
  ).toMatchObject({ metadata: { namespace: "other" }, rules: [{ resourceNames: ["mine"] }] });
});

test("each Knative Service takes a token that no other one does, and the hub has one for each", async () => {
  const objects = kubeObjectManifests(await renderedChart({ runner: "knative" }));
  const [hub] = objects.flatMap((object) => (called(object).endsWith("/capfn-hub") ? podsOf(object) : []));
  const tokens = hub?.volumes?.flatMap(({ projected }) => projected?.sources ?? []) ?? [];
  const shown = new Map(tokens.map(({ serviceAccountToken: { path, audience } }) => [path, audience]));
  const services = objects.filter(({ apiVersion }) => apiVersion === "serving.knative.dev/v1");
  for (const service of services)
    expect(podsOf(service)[0]?.containers[0]?.args).toContain(
      `--token-audience=${shown.get(service.metadata.name)}`,
    );
  expect(new Set(shown.values()).size).toBe(services.length);
});
