import { execFile } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { repository } from "#test/support/documentation.ts";
import { reviewSkips } from "#test/support/skips.ts";

test("reviewSkips allows a skip only if the list has both its file and its name", () => {
  const allowed = [{ file: "a.test.ts", name: "on Incus 7", reason: "needs a third daemon" }];
  expect(reviewSkips([{ file: "a.test.ts", name: "on Incus 7 > starts" }], allowed)).toEqual({
    lines: ["SKIPPED (allowed) a.test.ts > on Incus 7 > starts: needs a third daemon"],
    areAllowed: true,
  });
  expect(reviewSkips([{ file: "b.test.ts", name: "on Incus 7" }], allowed).areAllowed).toBe(false);
  expect(reviewSkips([{ file: "a.test.ts", name: "on LXD" }], allowed).areAllowed).toBe(false);
});

test("a run with a skipped test prints the reason, and fails only with CAPFN_NO_SKIPS", async () => {
  await using root = await mkdtempDisposable(join(tmpdir(), "capfn-skips-"));
  const reporter = JSON.stringify(join(repository, "test/support/summary-reporter.ts"));
  const config = `import { summaryReporter } from ${reporter};
    export default { test: { globals: true, reporters: [summaryReporter()] } };`;
  await writeFile(join(root.path, "vitest.config.mjs"), config);
  await writeFile(join(root.path, "a.test.js"), `test("boots", ({ skip }) => skip("needs root"));`);
  const vitest = join(repository, "node_modules/vitest/vitest.mjs");
  const run = (CAPFN_NO_SKIPS: string) =>
    promisify(execFile)(process.execPath, [vitest, "run", "--configLoader", "native"], {
      cwd: root.path,
      env: { CAPFN_NO_SKIPS },
    });
  const stdout = expect.stringContaining("SKIPPED a.test.js > boots: needs root");
  await expect(run("")).resolves.toMatchObject({ stdout });
  await expect(run("1")).rejects.toMatchObject({ code: 1, stdout });
});
