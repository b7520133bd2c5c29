import { isIPv4 } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Operator } from "#events/start.ts";
import type { StepFunction } from "#functions/contract/function.ts";
import { balancerConfigure } from "#functions/incus/balancer-configure/function.ts";
import { configMapLedger } from "#events/sources/config-map-ledger.ts";
import { installManifests } from "#lab/control-plane/install-manifests.ts";
import { functionsOn } from "#operator/functions.ts";
import { incusHub, incusRights, notingRights } from "#test/support/incus-rights.ts";
import { incusIdentityFinalizer } from "#api/names.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import type { ResourceType } from "#platform/kube/resource.ts";
import { events, lxcClusters, lxcMachines, namespaces, secrets } from "#platform/kube/resources.ts";
import { connectionTo, sharedManagement } from "#test/support/control-planes.ts";
import { identityOf, identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { accepts, lxcFunctions, playedCore } from "#test/support/lxc-clusters.ts";
import { deleteInstance, instancesOn, PROJECT, renameInstance } from "#test/e2e/incus/stage.ts";
import { operatorWith } from "#test/support/operator-with.ts";
import { createKubeClient } from "#platform/kube/rest.ts";
import { incusConnection } from "#platform/kube/view.ts";
import { sleep, systemClock } from "#platform/process/clock.ts";

const here = await lxdLabHere();
if ("missing" in here) console.warn(`no cluster on a real LXD: ${here.missing}`);
const namespace = "incus-cluster";
/** Of the server, for the API. */
const PORT = 16_443;

/** Has haproxy run under a master process, and `systemctl` do no more than signal it. */
const AS_ON_DEBIAN = `haproxy -W -D -f /etc/haproxy/haproxy.cfg -p /run/haproxy.pid -sf $(pidof haproxy)
echo 'kill -USR2 $(cat /run/haproxy.pid)' > /bin/systemctl`;

interface Trusted {
  readonly certificate: string;
  readonly fingerprint: string;
}

describe.skipIf("missing" in here)("a cluster on a real LXD", () => {
  let lab: LxdLab;
  let client: KubeClient;
  let operator: Operator;
  /** With the account of an installation for LXD and Incus alone. */
  let asHub: () => KubeClient;
  /** Requests that this account was refused, or that a function's own would be. */
  const forbidden = new Set<string>();
  const asked: string[] = [];
  /** A change of the load balancer lasts until this resolves. */
  let gate = Promise.resolve();
  const gated: StepFunction = {
    ...balancerConfigure,
    run: (...given) => gate.then(() => balancerConfigure.run(...given)),
  };

  beforeAll(async () => {
    lab = await startLxdLab("tree" in here ? here.tree : "", { isDualStack: true });
    const clock = systemClock();
    client = createKubeClient(connectionTo(sharedManagement(), "admin"), { clock });
    await client.create(namespaces, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    const identity = await projectWithIdentity(lab, PROJECT);
    await client.create(secrets, identitySecret(identity, { namespace, name: "incus" }));
    await installManifests(client, incusRights(), clock);
    const { token } = await client.requestToken(incusHub, { expirationSeconds: 7_200 });
    asHub = () =>
      createKubeClient(
        { ...connectionTo(sharedManagement(), "capfn", "management"), token },
        {
          clock,
          onRequest: ({ status, verb, resource }) => {
            if (status === 403) forbidden.add(`hub: ${verb} ${resource}`);
          },
        },
      );
    // The API server learns of new rights a moment later.
    const probe = asHub();
    const isRefused = async () => (await probe.get(lxcMachines, at("none")).catch(() => false)) === false;
    while (await isRefused()) await sleep(clock, 50);
    probe.close();
    forbidden.clear();
    operator = await operatorWith({
      management: asHub(),
      functions: lxcFunctions.map((fn) => notingRights(fn === balancerConfigure ? gated : fn, forbidden)),
      namespace,
      onIncusRequest: ({ connection, verb, resource }) => {
        // The server of the cluster "dead" is tried every ten seconds, whatever happens on this one.
        if (connection === incusConnection(at("incus"))) asked.push(`${verb} ${resource}`);
      },
    });
  });
  afterAll(async () => {
    await operator?.stop();
    client?.close();
    await lab[Symbol.asyncDispose]();
  });

  const at = (name: string) => ({ namespace, name });
  const { allowMachines, makeCluster, makeMachine, remove, statusOf } = playedCore(() => client, namespace);
  const reasonOf = async (name: string) =>
    (await conditionOf(lxcMachines, name, "InstanceProvisioned"))?.reason;
  const conditionOf = async (of: ResourceType, name: string, wanted: string) =>
    (await statusOf(of, name)).conditions?.find(({ type }) => type === wanted);
  const addressOf = async (name: string) =>
    (await statusOf(lxcMachines, name)).addresses?.find(
      ({ type, address }) => type === "InternalIP" && isIPv4(address),
    )?.address;
  const endpoint = async (): Promise<string> => {
    const spec = (await client.get(lxcClusters, at("demo")))?.["spec"];
    return (
      (spec as { controlPlaneEndpoint?: { host: string } } | undefined)?.controlPlaneEndpoint?.host ?? ""
    );
  };
  const file = async (path: string) => String(await lab.call("GET", path).catch(() => ""));
  const instancesThere = async () =>
    (
      (await lab.call("GET", `/instances?recursion=1&project=${PROJECT}`)) as {
        name: string;
        status: string;
      }[]
    ).map(({ name, status }) => `${name} ${status}`);
  const balancer = async () =>
    (await instancesThere()).find((each) => each.includes("-lb "))?.split(" ")[0] ?? "";

  /** The address in the server's URL, which is that of its network. */
  const serverHost = () => new URL(lab.url).hostname;
  const ipv6Of = async (name: string) => {
    const { network } = (await lab.call("GET", `/instances/${name}/state?project=${PROJECT}`)) as {
      network: Record<string, { addresses: { family: string; scope: string; address: string }[] }>;
    };
    const global = network["eth0"]?.addresses.find(
      (each) => each.family === "inet6" && each.scope === "global",
    );
    return global?.address ?? "::1";
  };
  /** Addresses are read for two seconds after a start; from then on each request is somebody's doing. */
  const quiet = async () => {
    do {
      asked.length = 0;
      await sleep(systemClock(), 2_500);
    } while (asked.length > 0 || !operator.hub.idle);
  };

  test("says why its server cannot be used, and another cluster comes up meanwhile [checks 216, 283]", async () => {
    const { data } = identitySecret(await identityOf(lab, PROJECT), { namespace, name: "dead" });
    const server = Buffer.from("https://127.0.0.1:1").toString("base64");
    const metadata = at("dead");
    await client.create(secrets, { apiVersion: "v1", kind: "Secret", metadata, data: { ...data, server } });
    await makeCluster("dead", "dead");
    await makeCluster("lost", "nowhere");
    const reason = async (name: string) => (await conditionOf(lxcClusters, name, "ServerConnected"))?.reason;
    await expect.poll(() => reason("dead")).toBe("Unreachable");
    await expect.poll(() => reason("lost")).toBe("SecretNotFound");
  });

  test("gets a load balancer, whose IPv4 address becomes its endpoint [checks 207, 218, 219, 222, 224]", async () => {
    await makeCluster("demo", "incus", { annotations: { "capfn.dev/api-port": String(PORT) } });
    await expect.poll(endpoint).toMatch(/^198\./);
    await expect
      .poll(() => statusOf(lxcClusters, "demo"))
      .toMatchObject({ ready: true, initialization: { provisioned: true } });
    expect(asked).not.toContain("get operations");
    asked.length = 0;
    await allowMachines();
    const identity = () => client.get(secrets, at("incus"));
    await expect.poll(async () => (await identity())?.metadata.finalizers).toEqual([incusIdentityFinalizer]);
    await expect.poll(() => accepts(serverHost(), PORT)).toBe(true);
  });

  test("has machines that wait for their bootstrap data, and the server is not asked meanwhile [check 240]", async () => {
    await quiet();
    await makeMachine("w-9", {}, {});
    await expect.poll(() => reasonOf("w-9")).toBe("WaitingForBootstrapData");
    expect(asked).toEqual([]);
    await remove(lxcMachines, "w-9");
  });

  test("gets its machines, and those of the control plane stand behind the load balancer, on IPv4, IPv6 and a port of the server [checks 225, 236, 255, 278]", async () => {
    await makeMachine("cp-0", { "cluster.x-k8s.io/control-plane": "" });
    await expect.poll(() => reasonOf("cp-0")).toBe("InstanceProvisioned");
    const config = `/instances/${await balancer()}/files?project=${PROJECT}&path=/etc/haproxy/haproxy.cfg`;
    await expect.poll(() => addressOf("cp-0")).toBeDefined();
    await expect.poll(() => file(config)).toContain(`${await addressOf("cp-0")}:6443`);
    await expect.poll(async () => accepts(await endpoint(), 6443)).toBe(true);
    await expect.poll(async () => accepts(await ipv6Of(await balancer()), 6443)).toBe(true);
    await expect.poll(() => accepts(serverHost(), PORT)).toBe(true);
    await quiet();
    await makeMachine("w-0");
    await expect.poll(() => reasonOf("w-0")).toBe("InstanceProvisioned");
    expect(asked.filter((each) => each !== "get instances")).toEqual(["post instances", "put instances"]);
    const worker = await client.get(lxcMachines, at("w-0"));
    expect(worker).toMatchObject({ spec: { providerID: "lxc:///w-0" }, status: { ready: true } });
    expect(await file(`/instances/w-0/files?project=${PROJECT}&path=/user-data`)).toContain("# of w-0");
  });

  test("has a load balancer that keeps its address when it is restarted [check 226]", async () => {
    const [name, host] = [await balancer(), await endpoint()];
    const startedAt = async () =>
      (await instancesOn({ server: lab })).find((each) => each.name === name)?.last_used_at;
    const before = await startedAt();
    const restart = { action: "restart", force: true };
    await lab.call("PUT", `/instances/${name}/state?project=${PROJECT}`, restart).catch((error: unknown) => {
      // Between the stop and the start capfn may be quicker: it pins the address and starts the instance.
      if (!/busy running an? "?(start|update)|already running/.test(String(error))) throw error;
    });
    await expect.poll(startedAt).not.toBe(before);
    await expect.poll(() => accepts(host, 6443)).toBe(true);
    expect(await endpoint()).toBe(host);
  });

  test("has a load balancer that was deleted back at its address, with machines and port as before [checks 227, 314]", async () => {
    const [name, host] = [await balancer(), await endpoint()];
    await deleteInstance({ server: lab }, name);
    await expect.poll(() => accepts(host, 6443)).toBe(true);
    await expect.poll(() => accepts(serverHost(), PORT)).toBe(true);
  });

  test("says that a load balancer that was renamed by hand holds the address, and gets a new one when that is deleted", async () => {
    const [name, host] = [await balancer(), await endpoint()];
    await renameInstance({ server: lab }, name, "kept");
    const told = () => conditionOf(lxcClusters, "demo", "LoadBalancerAvailable");
    await expect
      .poll(async () => (await told())?.message)
      .toContain(`another instance has its address ${host}`);
    await deleteInstance({ server: lab }, "kept");
    await expect.poll(() => accepts(host, 6443)).toBe(true);
    expect(await endpoint()).toBe(host);
  });

  test("says on a machine that its image server is away, or that the project forbids a setting, and tries again [check 247]", async () => {
    // In the daemon's own network nothing listens there.
    const image = { name: "tiny", protocol: "simplestreams", server: "https://127.0.0.1:1" };
    await makeMachine("w-away", {}, undefined, { image });
    await makeMachine("w-disk", {}, undefined, {
      devices: ["tty,type=unix-block,path=/dev/none,required=false"],
    });
    const told = (name: string) => conditionOf(lxcMachines, name, "InstanceProvisioned");
    await expect.poll(async () => (await told("w-away"))?.message).toMatch(/image tiny.*connection refused/);
    await expect.poll(async () => (await told("w-disk"))?.message).toMatch(/block devices are forbidden/);
    asked.length = 0;
    await remove(lxcMachines, "w-disk");
    await expect.poll(() => asked).toContain("post instances");
    await remove(lxcMachines, "w-away");
    for (const name of ["w-away", "w-disk"])
      await expect.poll(() => client.get(lxcMachines, at(name))).toBeUndefined();
  });

  test("tells at once that an instance was stopped or deleted by hand, and makes none anew [checks 259, 260]", async () => {
    await quiet();
    await lab.call("PUT", `/instances/w-0/state?project=${PROJECT}`, { action: "stop", force: true });
    await expect.poll(() => reasonOf("w-0")).toBe("InstanceStopped");
    await lab.call("DELETE", `/instances/w-0?project=${PROJECT}`);
    await expect.poll(() => reasonOf("w-0")).toBe("InstanceDeleted");
    expect(await statusOf(lxcMachines, "w-0")).toMatchObject({
      ready: false,
      initialization: { provisioned: true },
    });
    expect(asked).toEqual([]);
  });

  test("finishes an instance whose making was cut short, and leaves one of somebody else alone [check 261]", async () => {
    const image = { source: { type: "image", alias: "tiny" } };
    const foreign = {
      "user.cluster-name": "demo",
      "user.cluster-namespace": namespace,
      "user.capfn-owner": "other",
    };
    await lab.call("POST", `/instances?project=${PROJECT}`, { name: "w-1", ...image, config: foreign });
    await makeMachine("w-1");
    await expect.poll(() => reasonOf("w-1")).toBe("InstanceNameTaken");
    expect(await instancesThere()).toContain("w-1 Stopped");
    const own = { ...foreign, "user.capfn-owner": undefined, "user.machine-name": "w-2" };
    await lab.call("POST", `/instances?project=${PROJECT}`, { name: "w-2", ...image, config: own });
    await makeMachine("w-2");
    await expect.poll(() => reasonOf("w-2")).toBe("InstanceProvisioned");
  });

  test("takes several control plane machines at once behind the load balancer with one or two changes [check 239]", async () => {
    await quiet();
    const names = ["cp-1", "cp-2", "cp-3"];
    const addressed = Promise.withResolvers<void>();
    gate = addressed.promise;
    await Promise.all(names.map((name) => makeMachine(name, { "cluster.x-k8s.io/control-plane": "" })));
    const config = `/instances/${await balancer()}/files?project=${PROJECT}&path=/etc/haproxy/haproxy.cfg`;
    await expect.poll(() => Promise.all(names.map(addressOf))).not.toContain(undefined);
    await sleep(systemClock(), 1_000);
    addressed.resolve();
    const isBehind = async (name: string) =>
      (await file(config)).includes(`server ${name} ${(await addressOf(name)) ?? "none"}:6443`);
    for (const name of names) await expect.poll(() => isBehind(name)).toBe(true);
    // Of each machine its creation, of each change a file and a command.
    const changes = (asked.filter((each) => each === "post instances").length - names.length) / 2;
    expect(changes).toBeLessThanOrEqual(2);
  });

  test("uses a new identity at once, and is not disturbed by what others do on the server [checks 217, 308]", async () => {
    await lab.call("POST", `/instances/cp-0/snapshots?project=${PROJECT}`, { name: "before" });
    const { data } = identitySecret(await identityOf(lab, PROJECT), { namespace, name: "incus" });
    await client.mergePatch(secrets, at("incus"), { data });
    for (const known of (await lab.call("GET", "/certificates?recursion=1")) as Trusted[])
      if (
        known.certificate.trim() !==
        Buffer.from(data["client-crt"] ?? "", "base64")
          .toString()
          .trim()
      )
        await lab.call("DELETE", `/certificates/${known.fingerprint}`);
    await makeMachine("w-3");
    await expect.poll(() => reasonOf("w-3")).toBe("InstanceProvisioned");
    expect(await reasonOf("cp-0")).toBe("InstanceProvisioned");
  });

  test("tells people of each creation, failure and deletion [check 263]", async () => {
    await remove(lxcMachines, "w-3");
    const told = async (name: string) => {
      const found: unknown[] = [];
      for await (const event of client.list(events, { namespace }))
        if ((event["involvedObject"] as { name: string }).name === name) found.push(event["reason"]);
      return found;
    };
    await expect
      .poll(() => told("w-3"))
      .toEqual(expect.arrayContaining(["InstanceCreated", "InstanceDeleted"]));
    expect(await told("w-1")).toContain("InstanceNameTaken");
  });

  test("says when haproxy keeps its old configuration, though the reload reports success", async () => {
    const exec = { command: ["sh", "-c", AS_ON_DEBIAN], "wait-for-websocket": false };
    await lab.call("POST", `/instances/${await balancer()}/exec?project=${PROJECT}`, exec);
    const bind = (address: string) => {
      const lxc = { customHAProxyConfigTemplate: `listen api\n  bind ${address}\n` };
      return client.mergePatch(lxcClusters, at("demo"), { spec: { loadBalancer: { lxc } } });
    };
    const told = () => conditionOf(lxcClusters, "demo", "LoadBalancerConfigured");
    // Valid for `haproxy -c`, but the instance has no such address.
    await bind("192.0.2.1:7443");
    await expect.poll(async () => (await told())?.message).toContain("journalctl -u haproxy");
    await bind(":7443");
    await expect.poll(async () => (await told())?.reason).toBe("LoadBalancerConfigured");
    expect(await accepts(await endpoint(), 7443)).toBe(true);
  });

  test("can be watched for all functions, and the ledger read, with the rights for LXD and Incus alone", async () => {
    const management = asHub();
    const functions = functionsOn(["incus"]);
    await configMapLedger(management, incusHub.namespace).load();
    const all = await operatorWith({ management, functions, namespace, dispatch: false });
    try {
      await expect.poll(() => forbidden.size > 0 || all.ready()).toBe(true);
      expect([...forbidden]).toEqual([]);
    } finally {
      await all.stop();
      management.close();
    }
  });

  test("leaves nothing of its own behind [checks 264, 265, 268, 269]", async () => {
    await quiet();
    await remove(lxcClusters, "demo");
    await remove(lxcMachines, "w-2");
    await expect.poll(() => client.get(lxcMachines, at("w-2"))).toBeUndefined();
    const changes = asked.filter((each) => each !== "get instances");
    expect(changes).toEqual(["put instances", "delete instances"]);
    expect(asked.length).toBeLessThanOrEqual(4);
    expect((await instancesThere()).some((each) => each.includes("-lb "))).toBe(true);
    for (const name of ["cp-0", "cp-1", "cp-2", "cp-3", "w-0", "w-1"]) await remove(lxcMachines, name);
    await expect.poll(() => client.get(lxcClusters, at("demo"))).toBeUndefined();
    expect(await instancesThere()).toEqual(["w-1 Stopped"]);
    expect(asked).not.toContain("delete profiles");
    await expect
      .poll(async () => (await client.get(secrets, at("incus")))?.metadata.finalizers)
      .toBeUndefined();
  });

  test("has needed no right that the hub's account or a function's own lacks", () => {
    expect([...forbidden]).toEqual([]);
  });
});
