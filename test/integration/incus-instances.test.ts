import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { createInstance } from "#functions/incus/instance-create/handler.ts";
import type { OnIncusRequest } from "#platform/incus/exchange.ts";
import { readIncusServer } from "#platform/incus/identity-secret.ts";
import { ownerKeys } from "#platform/incus/instance.ts";
import { createInstancesClient, type InstancesClient } from "#platform/incus/instances-client.ts";
import type { WatchEvent } from "#platform/kube/client.ts";
import { incusInstances } from "#platform/kube/resources.ts";
import { sleep, systemClock } from "#platform/process/clock.ts";
import { incus7IfAsked } from "#test/support/incus-7.ts";
import { fakeDeps } from "#test/support/step-deps.ts";
import { lxcMachine } from "#test/unit/functions/incus/lxc-objects.ts";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { startLxdLab, type LxdLab } from "#lab/incus/lxd-lab.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";

const incus7 = await incus7IfAsked();
const daemons = [
  { name: "LXD", here: await lxdLabHere("lxd") },
  { name: "Incus", here: await lxdLabHere("incus") },
  ...(incus7 === undefined ? [] : [{ name: "Incus 7", here: incus7 }]),
];
for (const { name, here } of daemons)
  if ("missing" in here) console.warn(`not tested with containers of a real ${name}: ${here.missing}`);
const PROJECT = "instances";
/** The addresses of an instance are read for a while after the first is there, in case one of IPv6 follows. */
const LAST_READ_MS = 3_000;

for (const { name, here } of daemons)
  describe.skipIf("missing" in here)(`the instances of a real ${name}`, () => {
    let lab: LxdLab;
    let client: InstancesClient;
    let connect: (onRequest: OnIncusRequest) => InstancesClient;
    const asked: string[] = [];
    const seen: WatchEvent[] = [];
    const ended = new AbortController();

    beforeAll(async () => {
      lab = await startLxdLab("tree" in here ? here.tree : "");
      const secret = identitySecret(await projectWithIdentity(lab, PROJECT), {
        namespace: "demo",
        name: "incus",
      });
      const metadata = { ...secret.metadata, uid: "1", resourceVersion: "1" };
      connect = (onRequest) =>
        createInstancesClient(readIncusServer({ ...secret, metadata }, "incus/demo/incus"), {
          clock: systemClock(),
          random: () => 0,
          onRequest,
        });
      client = connect(({ verb, resource }) => void asked.push(`${verb} ${resource}`));
      await client.greet();
      void (async () => {
        for await (const event of client.watch(incusInstances, { signal: ended.signal })) seen.push(event);
      })();
      await vi.waitFor(() => expect(seen.some(({ type }) => type === "synced")).toBe(true), 20_000);
    });
    afterAll(async () => {
      ended.abort();
      client.close();
      await lab[Symbol.asyncDispose]();
    });

    const callsOf = (of: InstancesClient) => of.instances({ signal: new AbortController().signal });
    const calls = () => callsOf(client);
    const last = (name: string) =>
      seen.findLast((event) => "object" in event && event.object.metadata.name === name);
    const stateOf = (name: string): unknown => {
      const event = last(name);
      if (event === undefined || !("object" in event)) return undefined;
      return event.type === "deleted" ? "gone" : event.object["state"];
    };
    const addressesOf = (name: string) => {
      const event = last(name);
      return event !== undefined && "object" in event
        ? (event.object["addresses"] as { address: string }[])
        : [];
    };
    const body = (name: string) => ({
      name,
      type: "container" as const,
      source: { type: "image", alias: "tiny" },
      config: {
        [ownerKeys.clusterName]: "demo",
        [ownerKeys.owner]: `uid-${name}`,
        "cloud-init.user-data": "secret",
      },
      devices: {},
    });

    test("are made, found again and deleted with few requests, and everything is told by events [check 279]", async () => {
      asked.length = 0;
      await calls().create(body("m-0"));
      await calls().start("m-0");
      await expect.poll(() => addressesOf("m-0").length).toBe(1);
      expect(asked.filter((each) => each !== "get instances")).toEqual(["post instances", "put instances"]);
      expect(JSON.stringify(seen)).not.toContain("secret");
      await sleep(systemClock(), LAST_READ_MS);
      asked.length = 0;
      await calls().stop("m-0");
      await expect.poll(() => stateOf("m-0")).toBe("Stopped");
      expect(await calls().delete("m-0")).toBe(true);
      await expect.poll(() => stateOf("m-0")).toBe("gone");
      expect(await calls().get("m-0")).toBeUndefined();
      expect(asked).toEqual(["put instances", "delete instances", "get instances"]);
    });

    test("get files before their first start, and can be written to and run commands in, of which nothing is left [check 280]", async () => {
      await calls().create(body("m-1"));
      const content = "{{ a }} {% b %}\n";
      await calls().addFirstFiles("m-1", [{ path: "/opt/first", content }]);
      for (const _ of ["once", "again"]) await calls().link("m-1", { path: "/link", target: "/opt/first" });
      await calls().start("m-1");
      expect(await calls().readFolder("m-1", "/opt")).toEqual(["first"]);
      await calls().writeFile("m-1", { path: "/etc/second", content, mode: "0440" });
      const equal = ["sh", "-c", "test $(stat -c %a /etc/second) = 440 && cmp /link /etc/second"];
      expect(await calls().run("m-1", equal)).toBe(0);
      expect(await calls().run("m-1", ["false"])).toBe(1);
      expect(await calls().ask("m-1", ["cat", "/etc/second"])).toEqual({ code: 0, stdout: content });
      expect(await calls().ask("m-1", ["sh", "-c", "echo a; exit 3"])).toEqual({ code: 3, stdout: "a\n" });
      const logs = await lab.call("GET", `/instances/m-1/logs?project=${PROJECT}`);
      expect(String(logs)).not.toContain("exec");
    });

    test("that others change are told too, and those missed while the server was away by one list [checks 281, 282]", async () => {
      await calls().create(body("m-2"));
      const other = `?project=${PROJECT}`;
      await lab.call("PUT", `/instances/m-2/state${other}`, { action: "start" });
      await expect.poll(() => addressesOf("m-2").length).toBe(1);
      await sleep(systemClock(), LAST_READ_MS);
      asked.length = 0;
      await lab.restart();
      await lab.call("PUT", `/instances/m-2/state${other}`, { action: "stop", force: true });
      await expect.poll(() => stateOf("m-2")).toBe("Stopped");
      await lab.call("DELETE", `/instances/m-2${other}`);
      await expect.poll(() => stateOf("m-2")).toBe("gone");
      expect(asked.length).toBeLessThanOrEqual(2);
    });

    test("that cannot be made are refused in the server's words, and a name that is taken is one of them [check 277]", async () => {
      const taken = body("m-3");
      await calls().create(taken);
      await expect(calls().create(taken)).rejects.toMatchObject({ reason: "invalid", detail: "refused" });
      const missing = { ...body("m-4"), source: { type: "image", alias: "nothing" } };
      await expect(calls().create(missing)).rejects.toMatchObject({
        said: expect.stringMatching(/image|alias/i),
      });
    });

    test("are told of while the server still fetches their image, and there is no instance yet [check 248]", async () => {
      const answer = Promise.withResolvers<void>();
      const images = createServer((_request, response) => {
        void answer.promise.then(() => response.writeHead(404).end());
      });
      await new Promise<void>((resolve) => images.listen(0, lab.hostAddress, resolve));
      try {
        const { port } = images.address() as AddressInfo;
        const server = `http://${lab.hostAddress}:${port}`;
        const source = { type: "image", protocol: "simplestreams", server, alias: "slow" };
        const made = calls()
          .create({ ...body("m-5"), source })
          .catch((error: unknown) => error);
        await expect.poll(() => calls().isBeingMade("m-5")).toBe(true);
        expect(await calls().get("m-5")).toBeUndefined();
        expect(await calls().isBeingMade("m")).toBe(false);
        answer.resolve();
        expect(await made).toMatchObject({ reason: "invalid", detail: "refused" });
        expect(await calls().isBeingMade("m-5")).toBe(false);
      } finally {
        answer.resolve();
        images.close();
      }
    });

    test("run with all their files in the end, whichever request was the last before a crash [check 252]", async () => {
      const bootstrap = Buffer.from("runcmd: [/opt/cluster-api/install-kubeadm.sh v1.35.4]");
      const attempt = async (machine: string, by: InstancesClient) => {
        const instance = await calls().get(machine);
        const own = { metadata: { finalizers: [] }, spec: { image: { name: "tiny" } } };
        const seen = lxcMachine({ name: machine, own, instance });
        const { lxcCluster } = seen.related;
        const spec = {
          loadBalancer: { lxc: {} },
          secretRef: { name: "incus" },
          skipDefaultKubeadmProfile: true,
        };
        const view = {
          ...seen,
          related: { ...seen.related, lxcCluster: lxcCluster && { ...lxcCluster, spec } },
        };
        const management = bootstrapObjects(machine, bootstrap);
        const deps = fakeDeps({ management, instances: callsOf(by) });
        return (await createInstance(view, deps).catch(() => undefined))?.kind;
      };
      for (let last = 1, isKilled = true; isKilled; last += 1) {
        const machine = `c-${last}`;
        let left = last;
        const fragile = connect(() => {
          left -= 1;
          if (left <= 0) throw new Error("the process is killed");
        });
        await attempt(machine, fragile);
        fragile.close();
        isKilled = left <= 0;
        await expect.poll(() => attempt(machine, client)).toBe("done");
        const hasFile = ["test", "-s", "/opt/cluster-api/install-kubeadm.sh"];
        expect([machine, await calls().run(machine, hasFile)]).toEqual([machine, 0]);
      }
    });

    test("can be put on members of a server that has some, and of a single one there are none [checks 250, 262]", async () => {
      expect(await calls().members()).toEqual([]);
      await lab.call("PUT", "/cluster", { server_name: "one", enabled: true });
      await client.greet();
      expect(await calls().members()).toEqual(["one"]);
      await calls().create(body("m-6"), { target: "one" });
      expect(await calls().get("m-6")).toMatchObject({ location: "one" });
    });
  });

/** What the step reads and writes at the management cluster. */
function bootstrapObjects(name: string, data: Buffer): object[] {
  const at = { namespace: "demo", name };
  return [
    {
      apiVersion: "infrastructure.cluster.x-k8s.io/v1alpha2",
      kind: "LXCMachine",
      metadata: { ...at, uid: `uid-${name}`, resourceVersion: "1" },
    },
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...at, name: `${name}-data` },
      data: { value: data.toString("base64") },
    },
  ];
}
