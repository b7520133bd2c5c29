import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import { FakeClock } from "#test/support/fake-clock.ts";

const folder = await mkdtempDisposable(join(tmpdir(), "capfn-merge-"));
afterAll(() => folder.remove());

async function saved(name: string, content: string | Buffer): Promise<string> {
  const path = join(folder.path, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, content);
  return path;
}

function load(variables: Readonly<Record<string, string>>) {
  return loadKubeconfig("m", { clock: new FakeClock(), environment: { get: (name) => variables[name] } });
}

const whole = (name: string) => ({
  "current-context": name,
  contexts: [{ name, context: { cluster: "c", user: "u" } }],
  clusters: [{ name: "c", cluster: { server: `https://${name}.example` } }],
  users: [{ name: "u", user: { token: name } }],
});

test("~/.kube/config may be in UTF-16", async () => {
  await saved(".kube/config", Buffer.from(`\uFEFF${stringify(whole("home"))}`, "utf16le"));
  expect(await load({ HOME: folder.path })).toMatchObject({ server: "https://home.example" });
});

test("of several files the first that has a name or a current-context wins, and missing ones are skipped", async () => {
  const cluster = { server: "https://first.example", "certificate-authority": "ca.crt" };
  await saved("a/ca.crt", Buffer.from("\uFEFFthe authority", "utf16le"));
  const paths = [
    join(folder.path, "missing"),
    await saved("a/clusters", stringify({ "current-context": "", clusters: [{ name: "c", cluster }] })),
    await saved("second", stringify(whole("second"))),
    await saved("third", stringify({ ...whole("third"), contexts: null })),
  ];
  const config = await load({ KUBECONFIG: paths.join(":") });
  expect(config.server).toBe("https://first.example");
  expect(await (config.token as () => Promise<string>)()).toBe("second");
  expect(await config.certificateAuthority?.()).toBe("the authority");
});

test("of several files the one that is wrong is named", async () => {
  const good = await saved("good", stringify(whole("good")));
  const bad = await saved("bad", "users:\n\t- name: u\n");
  await expect(load({ KUBECONFIG: `${good}:${bad}` })).rejects.toThrow(/bad cannot be read .*line 2/);
  await expect(load({ KUBECONFIG: `${good}:/dev/zero` })).rejects.toThrow("/dev/zero is larger than 16 MiB");
  await expect(load({ KUBECONFIG: `${good}1:${good}2` })).rejects.toThrow(
    `none of ${good}1, ${good}2 exists`,
  );
});
