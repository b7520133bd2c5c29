import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { clusterKubeconfig, credentialsWarning, withServer } from "#cli/kubeconfig/cluster-kubeconfig.ts";
import { writeKubeconfigFile } from "#cli/kubeconfig/file.ts";
import { createCertificateAuthority } from "#lab/control-plane/certificates.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { clusters, secrets } from "#platform/kube/resources.ts";
import { FakeApi } from "#test/support/fake-api.ts";

const DAY = 24 * 60 * 60_000;
const NOW = Date.parse("2026-11-21T10:00:00Z");
const authority = await createCertificateAuthority("test", NOW - DAY, 21);

/** As Cluster API writes it. */
const kubeconfig = (name: string, server = `https://${name}.example.com:6443`): string =>
  `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: ${Buffer.from(authority.certPem).toString("base64")}
    server: ${server}
  name: ${name}
contexts:
- context: {cluster: ${name}, user: ${name}-admin}
  name: ${name}-admin@${name}
current-context: ${name}-admin@${name}
kind: Config
users:
- name: ${name}-admin
  user:
    client-certificate-data: ${Buffer.from(authority.certPem).toString("base64")}
    client-key-data: ${Buffer.from(authority.keyPem).toString("base64")}
`;

let path: string;
beforeEach(async () => {
  const folder = await mkdtemp(join(tmpdir(), "capfn-kubeconfig-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  path = join(folder, "config");
});

test("a cluster's kubeconfig is that of its Secret; without one it is said what is missing", async () => {
  const api = new FakeApi("management", { requests: [], faultAt: () => undefined });
  const at = { namespace: "demo", name: "shop" };
  await expect(clusterKubeconfig(api, at)).rejects.toThrow("no Cluster demo/shop; see: kubectl get clusters");
  api.put({ apiVersion: "cluster.x-k8s.io/v1beta2", kind: clusters.kind, metadata: at });
  await expect(clusterKubeconfig(api, at)).rejects.toThrow("has no kubeconfig yet; see how far it is");
  const secret = (value: string) =>
    api.put({
      apiVersion: "v1",
      kind: secrets.kind,
      metadata: { namespace: "demo", name: "shop-kubeconfig" },
      data: { value: Buffer.from(value).toString("base64") },
    });
  secret(kubeconfig("shop"));
  expect(parse(await clusterKubeconfig(api, at))).toEqual(parse(kubeconfig("shop")));
  secret("password: hunter2\n\tx");
  await expect(clusterKubeconfig(api, at)).rejects.toThrow(/^(?!.*hunter2).*shop-kubeconfig: kubeconfig/);
});

test("another address of the API server comes with the name that its certificate has [check 292]", () => {
  const read = parseKubeconfig(withServer(kubeconfig("shop"), "https://lxd-host:16443"), "workload");
  expect(read).toMatchObject({ server: "https://lxd-host:16443", tlsServerName: "kubernetes.default.svc" });
});

test("credentials that end within a month are told of [check 292]", () => {
  expect(credentialsWarning(kubeconfig("shop"), NOW)).toContain("end on 2026-12-11T10:00:00Z, in 20 days");
  expect(credentialsWarning(kubeconfig("shop"), NOW + 60 * DAY)).toContain("ended on 2026-12-11");
  expect(credentialsWarning(kubeconfig("shop"), NOW - 40 * DAY)).toBeUndefined();
});

test("a file is for its owner alone, is replaced in one step, and a link stays a link [check 291]", async () => {
  const real = join(path, "..", "real");
  await writeFile(real, kubeconfig("shop", "https://old.example.com:6443"), { mode: 0o644 });
  await symlink(real, path);
  expect(await writeKubeconfigFile(path, kubeconfig("shop"), { merge: false, cluster: "shop" })).toBe(
    "shop-admin@shop",
  );
  expect(await readFile(real, "utf8")).toBe(kubeconfig("shop"));
  expect((await stat(real)).mode & 0o777).toBe(0o600);
  expect(await readdir(join(path, ".."))).toEqual(["config", "real"]);
});

test("other clusters in a file are kept when asked, as they are written, and else are in the way", async () => {
  const own = `# mine\n${kubeconfig("home")}`;
  await writeFile(path, own);
  const refused = writeKubeconfigFile(path, kubeconfig("shop"), { merge: false, cluster: "shop" });
  await expect(refused).rejects.toThrow(/also has "home-admin@home"; keep what is in it with --merge/);
  expect(await readFile(path, "utf8")).toBe(own);
  for (let twice = 0; twice < 2; twice += 1)
    await writeKubeconfigFile(path, kubeconfig("shop"), { merge: true, cluster: "shop" });
  const text = await readFile(path, "utf8");
  expect(text).toContain("# mine\napiVersion: v1\n");
  expect(text).toContain("- context: { cluster: home, user: home-admin }");
  const read = parse(text);
  expect(read["current-context"]).toBe("home-admin@home");
  for (const key of ["clusters", "users", "contexts"]) expect(read[key]).toHaveLength(2);
  expect(parseKubeconfig(text, "workload", "shop-admin@shop").server).toBe("https://shop.example.com:6443");
});

test("another cluster of the same name is never overwritten, nor is a file that is no kubeconfig", async () => {
  const other = kubeconfig("shop", "https://other.example.com:6443").replace(
    /certificate-authority-data: .*/,
    "certificate-authority: /etc/ca.pem",
  );
  await writeFile(path, other);
  await expect(
    writeKubeconfigFile(path, kubeconfig("shop"), { merge: true, cluster: "shop" }),
  ).rejects.toThrow(
    /"shop" in .* is another cluster, at https:\/\/other\.example\.com:6443; if it is gone: kubectl/,
  );
  await writeFile(path, "dear diary\n");
  await expect(
    writeKubeconfigFile(path, kubeconfig("shop"), { merge: true, cluster: "shop" }),
  ).rejects.toThrow("is no kubeconfig");
  await rm(path);
  await mkdir(path);
  await expect(
    writeKubeconfigFile(path, kubeconfig("shop"), { merge: false, cluster: "shop" }),
  ).rejects.toThrow(/EISDIR/);
});

/** What `capfn kubeconfig shop` reads from a Secret with this content. */
function fromSecret(value: string): Promise<string> {
  const api = new FakeApi("management", { requests: [], faultAt: () => undefined });
  const metadata = { namespace: "team-a", name: "shop-kubeconfig" };
  api.put({ apiVersion: "v1", kind: secrets.kind, metadata, data: { value: btoa(value) } });
  return clusterKubeconfig(api, { namespace: "team-a", name: "shop" });
}

test("only the current context of the Secret is handed out, with only the fields that were checked", async () => {
  const text = await fromSecret(`current-context: shop
clusters:
  - { name: shop, cluster: { server: "https://shop.invalid", extensions: [{ name: x }] } }
  - { name: mgmt, cluster: { server: "https://other.invalid" } }
contexts:
  - { name: shop, context: { cluster: shop, user: shop-admin, namespace: "no" } }
  - { name: mgmt, context: { cluster: shop, user: kubernetes-admin } }
users:
  - { name: shop-admin, user: { token: dummy, "<<": { exec: { command: helper } } } }
  - { name: shop-admin, user: { exec: { command: helper } } }
  - { name: kubernetes-admin, user: { exec: { command: helper } } }
`);
  // kubectl reads YAML 1.1.
  expect(parse(text, { version: "1.1" })).toEqual({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "shop",
    clusters: [{ name: "shop", cluster: { server: "https://shop.invalid" } }],
    contexts: [{ name: "shop", context: { cluster: "shop", user: "shop-admin", namespace: "no" } }],
    users: [{ name: "shop-admin", user: { token: "dummy" } }],
  });
});

const simple = (context: string, cluster: string, server: string, user: string): string =>
  `current-context: ${context}
clusters: [{ name: ${cluster}, cluster: { server: "https://${server}.invalid" } }]
contexts: [{ name: ${context}, context: { cluster: ${cluster}, user: ${user} } }]
users: [{ name: ${user}, user: { token: token-for-${server} } }]
`;

test.each([
  ["user", simple("shop", "shop", "shop", "admin"), /user "admin" .* is used by context "mgmt"/],
  ["context", simple("mgmt", "shop", "shop", "shop"), /context "mgmt" .* leads to cluster "mgmt"/],
  ["cluster, when neither has an authority", simple("mgmt", "mgmt", "shop", "admin"), /is another cluster/],
  [
    "credentials, by copying all its names",
    simple("mgmt", "mgmt", "mgmt", "admin").replace("token-for", "forged"),
    /user "admin" .* is used by context "mgmt"/,
  ],
  [
    "cluster settings",
    simple("shop", "mgmt", "mgmt", "shop").replace("server:", 'proxy-url: "http://shop.invalid", server:'),
    /cluster "mgmt" .* is used by context "mgmt"/,
  ],
])("--merge does not replace another context's %s", async (_, added, message) => {
  const own = simple("mgmt", "mgmt", "mgmt", "admin");
  await writeFile(path, own);
  await expect(writeKubeconfigFile(path, added, { merge: true, cluster: "shop" })).rejects.toThrow(message);
  expect(await readFile(path, "utf8")).toBe(own);
});

test("--merge renews the credentials of the same context", async () => {
  await writeFile(path, simple("shop", "shop", "shop", "admin").replace("token-for-shop", "expired"));
  await writeKubeconfigFile(path, simple("shop", "shop", "shop", "admin"), { merge: true, cluster: "shop" });
  expect(parseKubeconfig(await readFile(path, "utf8"), "workload").token).toBe("token-for-shop");
});

test("an error about a kubeconfig is one line, whatever its names hold", async () => {
  await expect(fromSecret(String.raw`current-context: "a\n  to fix it: forged"`)).rejects.toThrow(
    /"a to fix it: forged"/,
  );
});
