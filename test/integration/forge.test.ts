import { execFileSync, spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { condaPackage } from "#lab/control-plane/conda-package.ts";
import { generatedFiles } from "#release/generate/index.ts";
import { parts } from "#test/release/parts.ts";
import { testHost } from "#test/support/control-planes.ts";
import { repository } from "#test/support/documentation.ts";

const sha256 = "1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209";
const pins = { "linux-amd64": { build: "h8bc977c_0", sha256 } };
const ACTIONLINT = { name: "actionlint", version: "1.7.12", programs: ["actionlint"], pins };

test("actionlint accepts the workflows", async ({ skip }) => {
  const found = await condaPackage(testHost(), ACTIONLINT);
  if ("missing" in found) return skip(found.missing);
  const workflows = globSync(".github/workflows/*.yaml", { cwd: repository });
  expect(workflows).not.toEqual([]);
  const options = { cwd: repository, encoding: "utf8" } as const;
  const { status, stdout } = spawnSync(join(found.directory, "actionlint"), workflows, options);
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});

test("the nightly workflow runs every part of test:release, and the parts run every release test", () => {
  const text = readFileSync(join(repository, ".github/workflows/release-tests.yaml"), "utf8");
  const { jobs } = parse(text) as { jobs: Record<string, { strategy: { matrix: { part: string[] } } }> };
  const scheduled = Object.values(jobs).flatMap(({ strategy }) => strategy.matrix.part);
  expect(scheduled.toSorted()).toEqual(Object.keys(parts).toSorted());
  const words = Object.values(parts).flatMap(({ commands }) => commands.join(" ").split(" "));
  expect(words.filter((word) => word.endsWith(".test.ts")).toSorted()).toEqual(
    globSync("test/release/**/*.test.ts", { cwd: repository }).toSorted(),
  );
});

test(".gitattributes marks what `npm run generate` writes, and no other source", () => {
  const pathspec = [":(attr:linguist-generated)", ":!*go.sum", ":!package-lock.json"];
  const marked = execFileSync("git", ["ls-files", "--", ...pathspec], { cwd: repository, encoding: "utf8" });
  const generated = [...generatedFiles().keys(), "docs/acceptance.md"];
  expect(marked.trim().split("\n").toSorted()).toEqual(generated.toSorted());
});
