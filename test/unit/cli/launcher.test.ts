import { execFile } from "node:child_process";
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { repository } from "#test/support/documentation.ts";
import manifest from "../../../package.json" with { type: "json" };

const run = promisify(execFile);
const OWN = `node_modules/node-${process.platform}-${process.arch}/bin/node`;

/** A package for a Node of this version, started from another folder. */
async function launched(node: string, files: Readonly<Record<string, string>>) {
  const folder = await mkdtemp(join(tmpdir(), "capfn-launcher-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const all = { "package.json": JSON.stringify({ type: "module", engines: { node } }), ...files };
  for (const [path, text] of Object.entries(all)) {
    await mkdir(join(folder, dirname(path)), { recursive: true });
    await writeFile(join(folder, path), text, { mode: 0o755 });
  }
  const launcher = join(folder, "cli", "launcher.js");
  await cp(join(repository, "cli", "launcher.js"), launcher);
  return run(process.execPath, [launcher, "why", "a b"], { cwd: tmpdir() });
}

const program = { "dist/capfn.mjs": 'console.log("program", ...process.argv.slice(2));' };
const other = { [OWN]: '#!/bin/sh\nshift; echo "other Node" "$@"; exit 3\n' };

test("a Node that is new enough runs the program", async () => {
  expect((await launched(">=24.5", { ...program, ...other })).stdout).toBe("program why a b\n");
});

test("one that is too old hands over to that of the package, which says how it ends", async () => {
  await expect(launched(">=999.1", { ...program, ...other })).rejects.toMatchObject({
    code: 3,
    stdout: "other Node why a b\n",
  });
});

test("without another Node it says which is needed", async () => {
  const needed = `error: capfn needs Node 999.1 or newer, and this is Node ${process.versions.node}\n`;
  await expect(launched(">=999.1", program)).rejects.toMatchObject({ code: 1, stderr: needed });
});

test("a global install from git, for which npm fetches no tools, names the commands that work", async () => {
  const env = { PATH: "/usr/bin:/bin", npm_package_resolved: repository };
  await expect(run("sh", ["-c", manifest.scripts.prepare], { cwd: repository, env })).rejects.toMatchObject({
    stderr: expect.stringContaining("npm pack <git URL> && npm install --global"),
  });
});
