import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { recordRequests } from "#lab/incus/daemon-record.ts";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { kubeadmProfile } from "#functions/incus/kubeadm-profile.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import {
  clusters,
  lxcClusters,
  lxcMachines,
  lxcMachineTemplates,
  machines,
  secrets,
} from "#platform/kube/resources.ts";
import { commandHere } from "#test/support/command-here.ts";
import { clientOf, kubeconfigOf, newNamespace, sharedManagement } from "#test/support/control-planes.ts";

const here = await lxdLabHere();
if ("missing" in here) console.warn(`commands are not tried on a real LXD: ${here.missing}`);
const PROJECT = "check";

describe.skipIf("missing" in here)("commands on a real LXD", () => {
  const management = clientOf(sharedManagement());
  const stack = new AsyncDisposableStack();
  let lab: LxdLab;
  let namespace: string;
  let folder: string;
  let images: string;

  beforeAll(async () => {
    stack.defer(() => management.close());
    lab = stack.use(await startLxdLab("tree" in here ? here.tree : ""));
    folder = await mkdtemp(join(tmpdir(), "capfn-check-"));
    stack.defer(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, "kubeconfig"), kubeconfigOf(sharedManagement(), "admin"), { mode: 0o600 });
    namespace = await newNamespace(management, "check-incus");
    const identity = await projectWithIdentity(lab, PROJECT);
    await management.create(secrets, identitySecret(identity, { namespace, name: "incus" }));
    const server = createServer(({ url }, response) => {
      const body = url?.endsWith("index.json")
        ? { index: { images: { datatype: "image-downloads", path: "streams/v1/images.json" } } }
        : { products: { a: { aliases: "kubeadm/v1.35.4,kubeadm/v1.35.4/debian" } } };
      response.end(JSON.stringify(body));
    }).listen(0, "127.0.0.1");
    stack.defer(() => void server.close());
    await once(server, "listening");
    images = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    const at = (name: string) => ({ namespace, name });
    const infrastructureRef = {
      apiGroup: "infrastructure.cluster.x-k8s.io",
      kind: "LXCCluster",
      name: "lab",
    };
    const cluster = await management.create(clusters, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Cluster",
      metadata: at("lab"),
      spec: { infrastructureRef },
    });
    const api = "infrastructure.cluster.x-k8s.io/v1alpha2";
    await management.create(lxcClusters, {
      apiVersion: api,
      kind: "LXCCluster",
      metadata: { ...at("lab"), ...ownedBy(cluster) },
      spec: {
        secretRef: { name: "incus" },
        unprivileged: true,
        loadBalancer: { lxc: { instanceSpec: { image: { name: "haproxy" } } } },
      },
    });
    const image = { name: "kubeadm/VERSION", server: images, protocol: "simplestreams" };
    await management.create(lxcMachineTemplates, {
      apiVersion: api,
      kind: "LXCMachineTemplate",
      metadata: { ...at("lab"), ...ownedBy(cluster) },
      spec: { template: { spec: { image, profiles: ["default", "fast"] } } },
    });
    await management.create(machines, {
      apiVersion: "cluster.x-k8s.io/v1beta2",
      kind: "Machine",
      metadata: { ...at("lab-1"), labels: { "cluster.x-k8s.io/cluster-name": "lab" } },
      spec: {
        clusterName: "lab",
        version: "v1.35.4",
        bootstrap: { dataSecretName: "none" },
        infrastructureRef: { ...infrastructureRef, kind: "LXCMachine", name: "lab-1" },
      },
    });
  });
  afterAll(() => stack.disposeAsync());

  const check = (...more: string[]) =>
    commandHere("check", `${namespace}/lab`, "--kubeconfig", join(folder, "kubeconfig"), ...more);
  const at = `?project=${PROJECT}`;

  test("says what stands in the way of a cluster's machines, and its commands mend it; it only reads", async () => {
    using record = await recordRequests(lab.socket);
    const { code, stdout } = await check();
    expect(code).toBe(1);
    expect(stdout).toMatch(/ok +server https:\S+: LXD\n/);
    expect(stdout).toMatch(/ok +image kubeadm\/v1\.35\.4: http/);
    expect(stdout).toMatch(/ok +image haproxy\n/);
    expect(stdout).toMatch(/ok +profile default\n/);
    expect(stdout).toMatch(/FAILED +profile fast: there is none/);
    // The instance that such a machine would be is refused until the project is as it is said.
    const { config, devices } = kubeadmProfile({ isUnprivileged: true, isIncus: false });
    const instance = { name: "try", source: { type: "image", alias: "tiny" }, config, devices };
    await expect(lab.call("POST", `/instances${at}`, instance)).rejects.toThrow(/forbidden|not allowed/i);
    const [, settings = ""] = /lxc project set check (.*?) +#/.exec(stdout) ?? [];
    expect(settings).toContain("restricted.devices.disk=allow");
    const wanted = Object.fromEntries(settings.split(" ").map((each) => each.split(/=(.*)/).slice(0, 2)));
    // PATCH would drop all other settings, and with them every restriction.
    const before = (await lab.call("GET", `/projects/${PROJECT}`)) as { config: object };
    await lab.call("PUT", `/projects/${PROJECT}`, { config: { ...before.config, ...wanted } });
    await lab.call("POST", `/instances${at}`, instance);
    await lab.call("POST", `/profiles${at}`, { name: "fast" });
    expect(await check()).toMatchObject({ code: 0 });
    await expect.poll(() => record.requests.length).toBeGreaterThan(10);
    expect(new Set(record.requests.map(({ method }) => method))).toEqual(new Set(["GET"]));
  });

  test("finds out that there is no image for a version before an upgrade does [check 302]", async () => {
    const [alias] = (await lab.call("GET", "/images/aliases?recursion=1")) as { target: string }[];
    await lab.call("POST", "/images/aliases", { name: "mine/v1", target: alias?.target });
    const { code, stdout } = await check("--k8s-version", "v1.36.0", "--image", "mine/v1");
    expect(stdout).toMatch(/ok +image mine\/v1\n/);
    expect(code).toBe(1);
    expect(stdout).toMatch(/FAILED +image kubeadm\/v1\.36\.0: http\S+ has none; it has kubeadm\/v1\.35\.4/);
  });

  test("names instances that no machine has, and deletes none [check 311]", async () => {
    const config = { "user.cluster-name": "lab", "user.cluster-namespace": namespace };
    await lab.call("POST", `/instances${at}`, { name: "lab-1", source: { type: "none" }, config });
    const command = "lxc --project check delete --force lab-1";
    expect((await check()).stdout).toContain(command);
    await management.create(lxcMachines, {
      apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
      kind: "LXCMachine",
      metadata: { namespace, name: "lab-1" },
    });
    expect((await check()).stdout).not.toContain(command);
  });

  const capfn = (...args: string[]) => commandHere(...args, "--kubeconfig", join(folder, "kubeconfig"));

  test("generate --apply refuses a cluster that could not come up, and applies nothing", async () => {
    const generate = (secret: string) =>
      capfn(
        ...`generate --on incus --apply --name new --namespace ${namespace} --identity-secret ${secret}`.split(
          " ",
        ),
        ..."--image absent --profiles default,slow --load-balancer lxc=unknown --privileged".split(" "),
      );
    const { code, stderr } = await generate("incus");
    expect(code).toBe(1);
    expect(stderr).toContain("nothing was applied");
    expect(stderr).toMatch(/FAILED +profile slow: there is none/);
    expect(stderr).toMatch(/FAILED +image absent: the server has none/);
    expect(stderr).toMatch(/FAILED +image unknown: the server has none/);
    expect(stderr).toContain("restricted.containers.privilege=allow");
    expect((await generate("none")).stderr).toMatch(/there is none\n +capfn identity --on incus/);
    expect(await management.get(clusters, { namespace, name: "new" })).toBeUndefined();
  });

  test("diagnose asks cloud-init in the machine's own instance, and shows nothing of the bootstrap data", async () => {
    const own = { namespace, name: "lab-1" };
    const machine = await management.get(machines, own);
    const labels = { "cluster.x-k8s.io/cluster-name": "lab" };
    await management.mergePatch(lxcMachines, own, { metadata: { labels, ...(machine && ownedBy(machine)) } });
    await management.create(secrets, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace, name: "none" },
      stringData: { value: "token: swordfish99\n" },
    });
    await lab.call("DELETE", `/instances/lab-1${at}`);
    const config = {
      "user.capfn-owner": "other",
      "user.cluster-name": "lab",
      "user.cluster-namespace": namespace,
    };
    await lab.call("POST", `/instances${at}`, {
      name: "lab-1",
      source: { type: "image", alias: "tiny" },
      config,
    });
    await lab.call("PUT", `/instances/lab-1/state${at}`, { action: "start" });
    const inside = (script: string) =>
      lab.call("POST", `/instances/lab-1/exec${at}`, { command: ["/bin/sh", "-c", script] });
    const cloudInit = "#!/bin/sh\necho status: error; echo errors:; echo - no join with swordfish99";
    await inside(`echo '${cloudInit}' > /bin/cloud-init; chmod +x /bin/cloud-init`);
    const foreign = await capfn("diagnose", `lxcmachine/${namespace}/lab-1`);
    expect(foreign.stdout).toMatch(/^InstanceNameTaken: [^]*guest +not asked/);

    const uid = (await management.get(lxcMachines, own))?.metadata.uid;
    await lab.call("PATCH", `/instances/lab-1${at}`, { config: { "user.capfn-owner": uid } });
    const status = { initialization: { provisioned: true } };
    await management.mergePatch(lxcMachines, own, { status }, { subresource: "status" });
    const { stdout, stderr } = await capfn("diagnose", `machine/${namespace}/lab-1`);
    expect(stderr).toBe("");
    expect(stdout).toMatch(/^GuestBootFailed: cloud-init of the guest says error: no join with \[redacted\]/);
    expect(stdout).toMatch(/instance +Running/);
    expect(stdout).not.toContain("swordfish99");
  });

  const identity = (...more: string[]) => capfn("identity", "--on", "incus", "--socket", lab.socket, ...more);
  const entriesOf = async (name: string) =>
    ((await lab.call("GET", "/certificates?recursion=1")) as { name: string; fingerprint: string }[]).filter(
      (entry) => entry.name === name,
    );

  test("identity makes a Secret that works for one project, keeps it while it does, and replaces no other", async () => {
    const flags = ["--apply-to-management", "-n", `${namespace}-new`, "--project"];
    const made = await identity(...flags, PROJECT);
    expect(made).toMatchObject({ code: 0, stdout: "", stderr: expect.stringMatching(/: created\n$/) });
    expect(made.stderr).not.toContain("warning");
    const entries = await entriesOf("capfn");
    expect(entries).toMatchObject([{ restricted: true, projects: [PROJECT] }]);
    const checked = await capfn("check", "--identity-secret", `${namespace}-new/incus-identity`);
    expect(checked.stdout).toMatch(/ok +project check\n/);
    expect((await identity(...flags, PROJECT)).stderr).toMatch(/: unchanged\n$/);
    const other = await identity(...flags, "default");
    expect(other.stderr).toMatch(/project default is not restricted[^]*leads to project check of/);
    expect(await entriesOf("capfn")).toEqual(entries);
    await lab.call("DELETE", `/certificates/${entries[0]?.fingerprint ?? ""}`);
    expect((await identity(...flags, PROJECT)).stderr).toMatch(/: changed\n$/);
    for (const { fingerprint } of await entriesOf("capfn"))
      await lab.call("DELETE", `/certificates/${fingerprint}`);
  });

  test("identity writes the Secret into a private file, and leaves no trust behind when it fails", async () => {
    const file = join(folder, "identity.yaml");
    const flags = ["--name", "filed", "--output", file, "--project"];
    expect((await identity(...flags, "nope")).stderr).toContain("the server has no project nope");
    const elsewhere = await identity(...flags, PROJECT, "--server", images.replace("http", "https"));
    expect(elsewhere.stderr).toContain("does not answer from here");
    expect(await identity(...flags, PROJECT)).toMatchObject({ code: 0, stdout: "" });
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(parse(await readFile(file, "utf8"))).toMatchObject({ data: { server: btoa(lab.url) } });
    expect((await identity(...flags, PROJECT)).stderr).toContain("has something else in it");
    const entries = await entriesOf("filed");
    expect(entries).toHaveLength(1);
    await lab.call("DELETE", `/certificates/${entries[0]?.fingerprint ?? ""}`);
  });

  test("finds trust entries that no Secret uses, where the identity may see them [check 306]", async () => {
    expect((await check()).stdout).toMatch(/trust entries nobody uses: not checked/);
    const entries = (await lab.call("GET", "/certificates?recursion=1")) as { fingerprint: string }[];
    const [own = ""] = entries.map(({ fingerprint }) => fingerprint);
    await projectWithIdentity(lab, "other");
    const all = (await lab.call("GET", "/certificates?recursion=1")) as { fingerprint: string }[];
    const left = all.map(({ fingerprint }) => fingerprint).find((each) => each !== own) ?? "";
    await lab.call("PATCH", `/certificates/${left}`, { projects: [PROJECT] });
    await lab.call("PATCH", `/certificates/${own}`, { restricted: false });
    const { stdout } = await check();
    expect(stdout).toContain(`lxc config trust remove ${left}`);
    expect(stdout).not.toContain(`lxc config trust remove ${own}`);
    // And an identity that nothing trusts.
    await lab.call("DELETE", `/certificates/${own}`);
    expect((await check()).stdout).toMatch(/FAILED +server \S+: it does not trust the client certificate/);
  });
});

function ownedBy({ apiVersion, kind, metadata: { name, uid } }: KubeObject) {
  return { ownerReferences: [{ apiVersion, kind, name, uid }] };
}
