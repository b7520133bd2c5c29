import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { renderKubeconfig } from "#lab/control-plane/kubeconfig.ts";
import { serveAnswers } from "#operator/http/answers.ts";
import { commandHere } from "#test/support/command-here.ts";
import { sendJson, sendStatus, startFaultServer } from "#test/support/fault-server.ts";

const ready = { status: "False", reason: "NotReady", message: "no image" };
const metadata = { namespace: "demo", name: "a", uid: "u", resourceVersion: "1", generation: 1 };
const lastTransitionTime = "2026-01-01T00:00:00Z";
const skip = { by: "jane", reason: "no room", at: lastTransitionTime, generation: 1 };
const annotations = { "capfn.dev/skip": JSON.stringify({ "vm-create": skip, "ip-allocate": skip }) };
const machine = {
  apiVersion: "infrastructure.cluster.x-k8s.io/v1beta1",
  kind: "HarvesterMachine",
  metadata: { ...metadata, annotations },
  status: { conditions: [{ type: "Ready", ...ready, lastTransitionTime }] },
};
const lists: Readonly<Record<string, readonly object[]>> = {
  harvestermachines: [machine],
  clusters: [{ apiVersion: "cluster.x-k8s.io/v1beta2", kind: "Cluster", metadata }],
};
const management = await startFaultServer(({ path, method }, answer) => {
  const last = path.split("/").at(-1) ?? "";
  if (method !== "GET") sendStatus(answer, 403, { reason: "Forbidden" });
  else if (last === "a") sendJson(answer, 200, machine);
  else if (last === "capfn" || last.includes(".")) sendStatus(answer, 404, { reason: "NotFound" });
  else {
    const items = lists[last] ?? [];
    sendJson(answer, 200, { apiVersion: "v1", kind: "List", metadata: { resourceVersion: "1" }, items });
  }
});
const explanation = {
  function: "vm-create",
  summary: "Creates the VM.",
  predicate: "work",
  state: "",
  nextDue: "",
  faults: 0,
  lastOutcome: "",
};
const hub = await serveAnswers(
  {
    "/why/:kind/:namespace/:name": () => ({ body: JSON.stringify([explanation]) }),
    "/trace/:kind/:namespace/:name": () => ({ body: "[]" }),
  },
  { host: "127.0.0.1", port: 0 },
);
const folder = await mkdtempDisposable(join(tmpdir(), "capfn-answers-"));
afterAll(() => Promise.all([management.close(), hub.close(), folder.remove()]));

const kubeconfig = join(folder.path, "kubeconfig");
const { server } = management.config;
const caPem = management.authority.certPem;
await writeFile(kubeconfig, renderKubeconfig({ name: "m", server, caPem, user: "u", token: "t" }));
const about = ["machine/demo/a", "--hub", hub.address];

async function printed(...words: string[]): Promise<string> {
  const { stdout, stderr } = await commandHere(...words, "--kubeconfig", kubeconfig);
  return stdout === "" ? stderr : stdout;
}

test.each([["status"], ["parked"], ["why", ...about], ["trace", ...about]])(
  "capfn %s prints the same as JSON and as YAML",
  async (...words) => {
    const [json, yaml] = [await printed(...words, "-o", "json"), await printed(...words, "-o", "yaml")];
    expect(parse(yaml)).toEqual(JSON.parse(json));
    expect(yaml).toMatch(/^(?:- )?\w+:/);
    if (words[0] !== "status") expect(await printed(...words, "--json")).toBe(json);
  },
);

test("-o name prints each object once, and nothing when there is none", async () => {
  expect(await printed("status", "-o", "name")).toBe("cluster.cluster.x-k8s.io/a\n");
  expect(await printed("parked", "-o", "name")).toBe("machine/demo/a\n");
  machine.metadata.annotations["capfn.dev/skip"] = "{}";
  expect(await printed("parked", "-o", "name")).toBe("");
});

test("why begins with Ready also when it asks a hub, and -o wide says what each function is for", async () => {
  expect(await printed("why", ...about, "-o", "wide")).toMatch(
    /^Ready=False NotReady: no image\n.*Creates the VM/s,
  );
  expect(JSON.parse(await printed("why", ...about, "--json"))).toEqual([{ ...explanation, ready }]);
});

test("why --hub answers without a kubeconfig", async () => {
  const { stdout } = await commandHere("why", ...about, "--json", "--kubeconfig", join(folder.path, "none"));
  expect(JSON.parse(stdout)).toEqual([explanation]);
});

test("two namespaces for one object are refused", async () => {
  expect(await printed("why", ...about, "-n", "other")).toContain(
    "machine/demo/a is not in --namespace other; give one of the two",
  );
});

test("a port that is in use is named, with the flags that choose another", async () => {
  const { port } = new URL(hub.address);
  const ports = ["--metrics-bind-address", `127.0.0.1:${port}`, "--health-probe-bind-address", "0"];
  expect(await printed("run", ...ports)).toContain(
    `port ${port} of 127.0.0.1 is in use; choose another with --metrics-bind-address`,
  );
});

test.each([
  [server, /shows a certificate that is not trusted \(\w+\); .*NODE_EXTRA_CA_CERTS/],
  [server.replace("127.0.0.1", "me:hunter2@127.0.0.1"), /^(?!.*hunter2).*--token-file/s],
  [hub.address.replace("http:", "https:"), /does not speak TLS; write http:/],
  [server.replace("https:", "http:"), /closed the connection; .*https:/],
])("a hub at %s that cannot be asked is told with the cause", async (url, cause) => {
  expect(await printed("alert", "NodeDown", "--node", "a", "--hub", url)).toMatch(cause);
  expect(await printed("why", "machine/demo/a", "--hub", url)).toMatch(cause);
});
