import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { parse, stringify } from "yaml";

import { createCertificateAuthority } from "#lab/control-plane/certificates.ts";
import { kubeconfigContext, loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import { KubeconfigError, parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import { FakeClock } from "#test/support/fake-clock.ts";
import { manualClock } from "./test-clocks.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");
let valid = "";
let caPem = "";
let folder = "";

beforeAll(async () => {
  const authority = await createCertificateAuthority("ca", Date.now());
  caPem = authority.certPem;
  const { certPem, keyPem } = await authority.issue("CN=user", []);
  valid = stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "main",
    contexts: [{ name: "main", context: { cluster: "c", user: "u" } }],
    clusters: [
      {
        name: "c",
        cluster: { server: "https://10.0.0.1:6443", "certificate-authority-data": base64(caPem) },
      },
    ],
    users: [
      {
        name: "u",
        user: {
          token: "hunter2",
          "client-certificate-data": base64(certPem),
          "client-key-data": base64(keyPem),
        },
      },
    ],
  });
  folder = await mkdtemp(join(tmpdir(), "kubeconfig-"));
});
afterAll(() => rm(folder, { recursive: true }));

interface Editable {
  "current-context"?: string;
  contexts: { context: Record<string, unknown> }[];
  clusters: { cluster: Record<string, unknown> }[];
  users: { user: Record<string, unknown> }[];
}

function edited(edit: (config: Editable) => void): string {
  const config = parse(valid) as Editable;
  edit(config);
  return stringify(config);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

function mistakeIn(text: string): string {
  try {
    parseKubeconfig(text, "harvester/ns/secret");
  } catch (error) {
    expect(error).toBeInstanceOf(KubeconfigError);
    return (error as Error).message;
  }
  throw new Error("accepted");
}

describe("a kubeconfig in a Secret", () => {
  it("becomes the connection of its current context", () => {
    expect(parseKubeconfig(valid, "harvester/ns/secret")).toMatchObject({
      connection: "harvester/ns/secret",
      server: "https://10.0.0.1:6443",
      caPem,
      token: "hunter2",
      clientCertPem: expect.stringContaining("BEGIN CERTIFICATE"),
      clientKeyPem: expect.stringContaining("BEGIN PRIVATE KEY"),
    });
  });

  it.each<[string, RegExp, (config: Editable) => void]>([
    [
      "no current-context",
      /no current-context; set it to one of: "main"/,
      (c) => delete c["current-context"],
    ],
    ["an unknown current-context", /"other" is not in contexts/, (c) => (c["current-context"] = "other")],
    ["a context without cluster", /has no cluster/, (c) => delete c.contexts[0]!.context["cluster"]],
    [
      "a context with an unknown cluster",
      /cluster "x" of context "main"/,
      (c) => (c.contexts[0]!.context["cluster"] = "x"),
    ],
    [
      "a context with an unknown user",
      /user "x" of context "main"/,
      (c) => (c.contexts[0]!.context["user"] = "x"),
    ],
    ["no server", /has no server/, (c) => delete c.clusters[0]!.cluster["server"]],
    ["a server that is no URL", /not an http/, (c) => (c.clusters[0]!.cluster["server"] = "10.0.0.1:6443")],
    [
      "credentials in the server",
      /contains credentials/,
      (c) => (c.clusters[0]!.cluster["server"] = "https://u:hunter2@h"),
    ],
    [
      "a CA that is not base64",
      /certificate-authority-data is not base64/,
      (c) => (c.clusters[0]!.cluster["certificate-authority-data"] = "hunter2 !"),
    ],
    [
      "a CA that is encoded twice",
      /is not a PEM certificate/,
      (c) => (c.clusters[0]!.cluster["certificate-authority-data"] = base64(base64(caPem))),
    ],
    [
      "a CA file",
      /certificate-authority is a file/,
      (c) => (c.clusters[0]!.cluster["certificate-authority"] = "/ca"),
    ],
    [
      "a proxy of another kind",
      /proxy-url is not that of an HTTP proxy/,
      (c) => (c.clusters[0]!.cluster["proxy-url"] = "socks5://u:hunter2@p"),
    ],
    [
      "a proxy whose password is not encoded",
      /proxy-url is not that of an HTTP proxy/,
      (c) => (c.clusters[0]!.cluster["proxy-url"] = "http://u:hunter2%@p"),
    ],
    ["an exec plug-in", /exec runs a program/, (c) => (c.users[0]!.user["exec"] = { command: "hunter2" })],
    [
      "an auth provider",
      /auth-provider needs a plug-in/,
      (c) => (c.users[0]!.user["auth-provider"] = { name: "hunter2" }),
    ],
    ["a token file", /tokenFile is a file/, (c) => (c.users[0]!.user["tokenFile"] = "/token")],
    ["a key file", /client-key is a file/, (c) => (c.users[0]!.user["client-key"] = "/key")],
    ["basic authentication", /username basic/, (c) => (c.users[0]!.user["username"] = "hunter2")],
    [
      "a certificate without its key",
      /client-key-data is missing/,
      (c) => delete c.users[0]!.user["client-key-data"],
    ],
    [
      "a key that is none",
      /not an unencrypted PEM private key/,
      (c) => (c.users[0]!.user["client-key-data"] = base64("hunter2")),
    ],
    [
      "the key of another certificate",
      /client-key-data does not belong to client-certificate-data/,
      (c) => {
        const { privateKey } = generateKeyPairSync("ed25519");
        const pem = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
        c.users[0]!.user["client-key-data"] = base64(pem);
      },
    ],
    ["a token with a line break", /token has spaces/, (c) => (c.users[0]!.user["token"] = "hunter2\nx: y")],
    ["no credentials", /has no credentials/, (c) => (c.users[0]!.user = {})],
    ["a field of the wrong type", /field users\.0\.user\.token/, (c) => (c.users[0]!.user["token"] = 7)],
  ])("with %s is refused with the field and the mend, without its content", (_kind, expected, edit) => {
    const message = mistakeIn(edited(edit));
    expect(message).toMatch(expected);
    expect(message).not.toContain("hunter2");
  });

  it("that is no YAML is refused with the line, without its content", () => {
    const message = mistakeIn("a: b\ntoken: hunter2: x\n");
    expect(message).toMatch(/not YAML: fix line 2$/);
    expect(message).not.toContain("hunter2");
    expect(mistakeIn("")).toMatch(/empty/);
    expect(mistakeIn("hunter2")).toBe(mistakeIn(""));
  });
});

describe("the user of a kubeconfig", () => {
  it("is told by the name the context gives them, of the context asked for", async () => {
    const path = join(folder, "user");
    const jane = { name: "other", context: { cluster: "c", user: "jane", namespace: "team" } };
    await writeFile(
      path,
      edited((config) => config.contexts.push(jane)),
    );
    expect(await kubeconfigContext({ path })).toEqual({ user: "u", namespace: undefined });
    expect(await kubeconfigContext({ path, context: "other" })).toEqual({ user: "jane", namespace: "team" });
    await expect(kubeconfigContext({ path, context: "none" })).rejects.toThrow('"main", "other"');
  });
});

describe("a kubeconfig file", () => {
  it.each([
    ["UTF-16, as PowerShell writes it", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["UTF-16 without a mark", (text: string) => Buffer.from(text, "utf16le")],
    ["UTF-16, big-endian", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
    ["a byte-order mark", (text: string) => Buffer.from(`\uFEFF${text}`)],
  ])("in %s is read as any other", async (_kind, saved) => {
    const path = join(folder, "saved");
    await writeFile(path, saved(valid));
    const { server } = await loadKubeconfig("c", { path, clock: manualClock() });
    expect(server).toBe("https://10.0.0.1:6443");
  });

  it("that is no YAML is refused with its path and the line", async () => {
    const path = join(folder, "tabbed");
    await writeFile(path, valid.replace("contexts:", "\tcontexts:"));
    await expect(loadKubeconfig("c", { path, clock: manualClock() })).rejects.toThrow(
      /tabbed cannot be read \(kubeconfig is not YAML: fix line \d+, which is indented with a tab\)/,
    );
  });

  const credential = {
    apiVersion: "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    status: { token: "from-plugin" },
  };
  const exec = {
    apiVersion: credential.apiVersion,
    command: "echo",
    args: [JSON.stringify(credential)],
    interactiveMode: "Never",
  };

  it("is loaded with the context asked for, and read again when its token is refused", async () => {
    const path = join(folder, "config");
    await writeFile(path, valid);
    const clock = manualClock();
    const config = await loadKubeconfig("management", { clock, path });
    const token = config.token as (fresh?: boolean) => Promise<string>;
    expect(config).toMatchObject({ connection: "management", server: "https://10.0.0.1:6443" });
    expect(await token()).toBe("hunter2");
    expect(await config.certificateAuthority?.()).toBe(caPem);
    expect((await config.clientIdentity?.())?.certPem).toContain("BEGIN CERTIFICATE");
    await writeFile(
      path,
      edited((c) => (c.users[0]!.user["token"] = "hunter3")),
    );
    clock.advance(2_000);
    expect(await token()).toBe("hunter2");
    expect(await token(true)).toBe("hunter3");
    expect(await token()).toBe("hunter3");
  });

  it("goes through the proxy of its cluster, also when a plug-in gives the credentials", async () => {
    const proxy = "http://u:hunter2@proxy.example.com:3128/";
    for (const [file, user] of Object.entries({ token: { token: "t" }, plugin: { exec } })) {
      const path = join(folder, `proxy-${file}`);
      await writeFile(
        path,
        edited((c) => {
          c.clusters[0]!.cluster["proxy-url"] = proxy;
          c.users[0]!.user = user;
        }),
      );
      expect(await loadKubeconfig("m", { clock: manualClock(), path })).toMatchObject({ proxy });
    }
  });

  it("runs exec plug-ins", async () => {
    const path = join(folder, "exec");
    await writeFile(
      path,
      edited((c) => (c.users[0]!.user = { exec })),
    );
    const config = await loadKubeconfig("management", { clock: manualClock(), path });
    expect(await (config.token as () => Promise<string>)()).toBe("from-plugin");
  });

  const pluginOf = async (name: string, plugin: object): Promise<string> => {
    const path = join(folder, name);
    await writeFile(
      path,
      edited((c) => (c.users[0]!.user = { exec: { ...exec, ...plugin } })),
    );
    return path;
  };
  const tokenOf = (config: { readonly token?: unknown }) =>
    (config.token as (fresh?: boolean) => Promise<string>)();

  it("runs exec plug-ins where nobody can log in, and keeps what they gave until it ends", async () => {
    const clock = new FakeClock();
    const runs = join(folder, "runs");
    const expirationTimestamp = new Date(clock.now() + 600_000).toISOString();
    const answer = JSON.stringify({ ...credential, status: { token: "short", expirationTimestamp } });
    const script = `echo "$KUBERNETES_EXEC_INFO" >> '${runs}'; echo "$ANSWER"`;
    const env = [{ name: "ANSWER", value: answer }];
    const path = await pluginOf("unattended", { command: "sh", args: ["-c", script], env });
    const config = await loadKubeconfig("m", { clock, path, unattended: true });
    expect(await config.certificateAuthority?.()).toBe(caPem);
    expect(await tokenOf(config)).toBe("short");
    await clock.advance(300_000);
    expect(await tokenOf(config)).toBe("short");
    const asked = async () => (await readFile(runs, "utf8")).trim().split("\n");
    expect(await asked()).toHaveLength(1);
    expect(JSON.parse((await asked())[0] ?? "")).toMatchObject({ spec: { interactive: false } });
    await clock.advance(301_000);
    await tokenOf(config);
    expect(await asked()).toHaveLength(2);
  });

  it("ends an exec plug-in that hangs, with all that it has started, and says so", async () => {
    const clock = new FakeClock();
    const started = join(folder, "started");
    const script = `sleep 600 & echo $! > '${started}'; wait`;
    const path = await pluginOf("hanging", { command: "sh", args: ["-c", script] });
    const config = await loadKubeconfig("m", { clock, path, unattended: true });
    const token = tokenOf(config);
    const told = expect(token).rejects.toThrow(
      'kubeconfig user "u": its exec plug-in sh did not answer within 8 s and was ended; run it by hand',
    );
    const pid = async () => Number(await readFile(started, "utf8").catch(() => ""));
    await expect.poll(pid).toBeGreaterThan(0);
    await clock.advance(8_000);
    await told;
    const sleeper = await pid();
    await expect.poll(() => isAlive(sleeper)).toBe(false);
  });

  it("names an exec plug-in that is not there", async () => {
    const path = await pluginOf("absent", { command: "no-such-plug-in" });
    const config = await loadKubeconfig("m", { clock: new FakeClock(), path, unattended: true });
    await expect(tokenOf(config)).rejects.toThrow("no-such-plug-in cannot be started (ENOENT)");
  });

  it("that is nowhere, or of another kind, is told with the next step", async () => {
    const clock = manualClock();
    vi.stubEnv("KUBECONFIG", "");
    vi.stubEnv("HOME", folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    await expect(loadKubeconfig("m", { clock })).rejects.toThrow(
      "there is no kubeconfig: KUBECONFIG is not set and ~/.kube/config does not exist; name a file with --kubeconfig",
    );
    const path = join(folder, "deployment");
    await writeFile(path, "apiVersion: apps/v1\nkind: Deployment\n");
    await expect(loadKubeconfig("m", { clock, path })).rejects.toThrow(
      `${path} has no contexts, so it is no kubeconfig; name another file with --kubeconfig`,
    );
    const unset = join(folder, "unset");
    await writeFile(
      unset,
      edited((c) => delete c["current-context"]),
    );
    await expect(loadKubeconfig("m", { clock, path: unset })).rejects.toThrow(
      'kubeconfig has no current-context; choose one with --context: "main"',
    );
  });

  it("that is missing, or lacks the context, is refused by name", async () => {
    const clock = manualClock();
    await expect(loadKubeconfig("m", { clock, path: join(folder, "none") })).rejects.toThrow(
      /cannot be read/,
    );
    const path = join(folder, "config");
    await writeFile(path, valid);
    await expect(loadKubeconfig("m", { clock, path, context: "x" })).rejects.toThrow(
      /no context "x".*"main"/,
    );
  });
});
