import { execFile } from "node:child_process";
import { cp, mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cached } from "#lab/control-plane/asset-cache.ts";
import { testHost } from "#test/support/control-planes.ts";

const run = promisify(execFile);
const root = join(import.meta.dirname, "..", "..");
const MOST_OUTPUT_BYTES = 512 * 1024 * 1024;

/** The commits that users may run. What a hub of one of them stored, every later hub reads. */
export const RELEASED_COMMITS = ["4737c95", "0283fca6"] as const;

/** A former state of this repository, as its users have it. */
export interface Released {
  /** Its `capfn`, as `npm run build` made it. */
  readonly program: string;
  /** Its folders `manifests` and `docs/examples`. */
  readonly manifests: string;
  readonly examples: string;
}

/** Bundles only the command line, with the script that the commit itself has for it. */
const BUILD = `
import { existsSync } from "node:fs";
import { build } from "rolldown";
const { programBundle } = await import(existsSync("release/image") ? "./release/image/bundles.ts" : "./image/bundles.ts");
await build(programBundle("dist"));
`;

/** Whether this clone has the commit: one that was made with `--depth` has not. */
export async function hasCommit(commit: string): Promise<boolean> {
  return run("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).then(
    () => true,
    () => false,
  );
}

/** Built once out of the git history, with the packages its lock file names, and kept in the cache. Takes a minute then. */
export async function releasedAt(commit: string): Promise<Released> {
  const host = testHost();
  const folder = await cached(host, join("released", commit), async (target) => {
    host.progress(`building capfn ${commit} from the git history, about a minute, once`);
    const source = `${target}.source`;
    try {
      await mkdir(source, { recursive: true });
      const archive = join(source, "source.tar");
      await run("git", ["archive", "--output", archive, commit], { cwd: root, maxBuffer: MOST_OUTPUT_BYTES });
      await run("tar", ["-xf", archive, "-C", source]);
      await run("npm", ["ci"], { cwd: source, maxBuffer: MOST_OUTPUT_BYTES });
      await writeFile(join(source, "build-program.ts"), BUILD);
      await run(process.execPath, ["build-program.ts"], { cwd: source, maxBuffer: MOST_OUTPUT_BYTES });
      await mkdir(target, { recursive: true });
      for (const kept of ["dist", "manifests", "docs/examples"])
        await cp(join(source, kept), join(target, kept), { recursive: true });
    } finally {
      await rm(source, { recursive: true, force: true });
    }
  });
  return {
    program: join(folder, "dist", "capfn.mjs"),
    manifests: join(folder, "manifests"),
    examples: join(folder, "docs", "examples"),
  };
}
