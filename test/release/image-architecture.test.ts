import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";
import { expect, it, onTestFinished } from "vitest";
import { functionBundle } from "#release/image/bundles.ts";
import { declaredFunctions } from "#release/image/function-entries.ts";
import { imageLayers } from "#release/image/layers.ts";
import { ownArchitecture } from "#release/image/platform.ts";
import { runtimeFor } from "#release/image/runtime.ts";
import { layOut } from "#release/image/tree-on-disk.ts";
import { copyProgram } from "#test/support/command-line.ts";
import { isCapfn, nodeIn, serveFromCache } from "#test/support/image-tree.ts";

const root = join(import.meta.dirname, "..", "..");
// One is enough, and under an emulator each takes seconds.
const FUNCTION = "node-init";

it(
  "the image for another architecture runs on it, and serves out of the compile cache that was made under an emulator [check 141]",
  { timeout: 900_000 },
  async (context) => {
    if (process.getuid?.() !== 0) return context.skip("takes root, to become the user of the image");
    const runtime = otherRuntime();
    if (typeof runtime === "string") return context.skip(runtime);
    const folder = mkdtempSync(join(tmpdir(), "capfn-architecture-test-"));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const dist = join(folder, "dist");
    await copyProgram(dist);
    const fn = (await declaredFunctions()).find(({ name }) => name === FUNCTION);
    await build(functionBundle(fn ?? expect.fail(`there is no ${FUNCTION}`), join(dist, "functions")));

    const tree = join(folder, "tree");
    mkdirSync(tree);
    for (const members of await imageLayers({ dist, sbom: "{}", runtime })) layOut(tree, members);
    writeFileSync(join(tree, "emulator"), runtime.emulator ?? "", { mode: 0o755 });
    const node = nodeIn(tree, ["/emulator"]);
    await isCapfn(node);
    await serveFromCache(node, tree, (name) => name === FUNCTION);
  },
);

/** Or why it cannot be had. */
function otherRuntime() {
  try {
    return runtimeFor(root, ownArchitecture() === "amd64" ? "arm64" : "amd64");
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
