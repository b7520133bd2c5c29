import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { prepareDemo } from "#lab/control-plane/demo-programs.ts";
import { rke2Manifests } from "#lab/control-plane/third-party-manifests.ts";
import { version } from "#platform/version.ts";
import { singleFile } from "#release/command-line/single-file.ts";
import { clusterProgram } from "#test/e2e/cluster/programs.ts";
import { copyProgram } from "#test/support/command-line.ts";
import { testHost } from "#test/support/control-planes.ts";
import { objectsIn, repository } from "#test/support/documentation.ts";

const run = promisify(execFile);

/** Where the programs are that the demo starts; another home would build them again. */
const programs = { XDG_CACHE_HOME: process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache") };

let folder: string;
/** A repository of its own with the files as they are here, so that what is not committed yet is tested too. */
let clone: string;
let commit: string;

beforeAll(async () => {
  // The demo gets none of this machine's variables, so it may reach no module proxy.
  await Promise.all([prepareDemo(testHost(), { needsCore: true }), rke2Manifests(testHost())]);
  folder = await mkdtemp(join(tmpdir(), "capfn-installed-"));
  clone = join(folder, "clone");
  await mkdir(clone);
  const files =
    "git ls-files -z --cached --others --exclude-standard | tar --null --files-from=- --ignore-failed-read -c";
  await run("sh", ["-c", `${files} 2>/dev/null | tar -x -C "$0"`, clone], { cwd: repository });
  const git = (...args: readonly string[]) =>
    run("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], { cwd: clone });
  await git("init", "--quiet");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "all");
  commit = (await git("rev-parse", "HEAD")).stdout.trim();
  await mkdir(join(folder, "kubectl"));
  await symlink(await clusterProgram(testHost(), "kubectl"), join(folder, "kubectl", "kubectl"));
  // What the build needs: for the clone, and for the one that npm makes in its cache.
  for (const place of [clone, folder])
    await symlink(join(repository, "node_modules"), join(place, "node_modules"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** npm as in a person's shell: this process is itself a script of npm, and would hand its settings on. */
async function npm(cwd: string, args: readonly string[], more: NodeJS.ProcessEnv = {}): Promise<string> {
  const ofScript = /^npm_(command|lifecycle|package|config_ignore_scripts)|^NODE_(OPTIONS|COMPILE)|^VITEST/i;
  const own = Object.entries(process.env).filter(([name]) => !ofScript.test(name));
  const quiet = ["--no-audit", "--no-fund", "--no-update-notifier", "--omit=optional"];
  const env = { ...Object.fromEntries(own), ...more };
  return (await run("npm", [...args, ...quiet], { cwd, env, maxBuffer: 64 << 20 })).stdout;
}

/** What a person does first who has these folders on the PATH, from anywhere: looks at the command, and starts the demo. */
async function isCapfn(...bins: readonly string[]): Promise<void> {
  const env = { HOME: folder, PATH: [...bins, join(folder, "kubectl"), "/usr/bin", "/bin"].join(":") };
  const said = async (command: string, ...args: readonly string[]) =>
    (await run(command, args, { cwd: tmpdir(), env, maxBuffer: 64 << 20 })).stdout;
  expect(await said("capfn", "--version")).toBe(`${version}\n`);
  const kinds = objectsIn(await said("capfn", "manifests", "crds")).map(({ kind }) => kind);
  expect(new Set(kinds)).toEqual(new Set(["CustomResourceDefinition", "ClusterRole"]));
  expect(await said("kubectl", "capfn", "--help")).toMatch(/^Usage: kubectl capfn /);
  const program = join(bins[0] ?? "", "capfn");
  const demo = spawn(program, ["demo", "--keep"], {
    cwd: tmpdir(),
    env: { ...env, ...programs },
  });
  const ended = new Promise((resolve) => demo.on("close", resolve));
  try {
    const [, kubeconfig = ""] = await lineOf(demo, /^ +export KUBECONFIG=(\S+)$/m);
    const here = ["--kubeconfig", kubeconfig];
    expect(await said("capfn", "status", ...here)).toMatch(/^demo +demo +ready +4 of 4$/m);
    const listed = await said("kubectl", ...here, "-n", "demo", "get", "harvestermachines", "-o", "name");
    const [machine = ""] = listed.split("\n");
    expect(await said("kubectl", "capfn", "why", machine, "-n", "demo", ...here)).toMatch(/^Ready=True/);
  } finally {
    demo.kill("SIGINT");
    await ended;
  }
}

/** What a process says on standard error, as soon as it matches. */
function lineOf(child: ChildProcessWithoutNullStreams, pattern: RegExp): Promise<RegExpExecArray> {
  return new Promise((resolve, reject) => {
    let text = "";
    child.stderr.on("data", (chunk: Buffer) => {
      text += chunk.toString();
      const match = pattern.exec(text);
      if (match !== null) resolve(match);
    });
    child.on("close", () => reject(new Error(`capfn demo ended: ${text}`)));
  });
}

async function emptyFolder(name: string): Promise<string> {
  const place = join(folder, name);
  await mkdir(place);
  await writeFile(join(place, "package.json"), "{}");
  return place;
}

test("capfn runs from the file that npm pack makes", { timeout: 400_000 }, async () => {
  const place = await emptyFolder("from-file");
  await npm(clone, ["pack", "--ignore-scripts=false", "--pack-destination", place]);
  await npm(place, ["install", "--global", "--prefix", place, `./capfn-${version}.tgz`]);
  await isCapfn(join(place, "bin"), dirname(process.execPath));
});

test("capfn runs from a git URL", { timeout: 400_000 }, async () => {
  const place = await emptyFolder("from-git");
  const url = `git+file://${clone}`;
  // npm would first install what the build needs into its clone, which takes a minute and is what `npm ci` does; it is there already.
  const prepared = { _PACOTE_NO_PREPARE_: `${url}#${commit}` };
  await npm(place, ["install", "--ignore-scripts=false", url, "--cache", join(folder, "cache")], prepared);
  await isCapfn(join(place, "node_modules", ".bin"), dirname(process.execPath));
});

test("capfn runs from the one file of a release, which holds its Node", { timeout: 400_000 }, async () => {
  const bin = await emptyFolder("one-file");
  const dist = join(folder, "built");
  await copyProgram(dist);
  const program = join(bin, "capfn");
  await writeFile(program, singleFile(dist, await readFile(process.execPath)), {
    mode: 0o755,
  });
  await symlink(program, join(bin, "kubectl-capfn"));
  await isCapfn(bin);
});
