import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import { checks } from "#test/acceptance/checks.ts";
import { acceptanceDocument, shownChecks } from "#test/acceptance/document.ts";
import { runbookRows } from "#test/acceptance/runbooks.ts";
import { weakPoints } from "#test/acceptance/weak-points.ts";
import { anchors, links, readPage } from "#test/support/documentation.ts";

const root = join(import.meta.dirname, "..", "..");

describe("the acceptance checks", () => {
  it("are 142 for Harvester, and 114 for LXD and Incus from 201 on, in order", () => {
    const range = (from: number, to: number) =>
      Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
    expect(checks.map(({ number }) => number)).toEqual([...range(1, 142), ...range(201, 314)]);
  });

  it("have a test each, or say why not", () => {
    const shown = shownChecks(root);
    const wrong = checks.filter(({ number, why }) => shown.has(number) === (why !== undefined));
    expect(wrong.map(({ number }) => number)).toEqual([]);
  });

  it("of the guides' runbooks name functions that exist, on pages that exist", () => {
    const known = new Set(allFunctions.map(({ name }) => name));
    const wrong = runbookRows.flatMap(({ row, page, functions, left }) => {
      const path = join(root, "docs", page.replace(/#.*/, ""));
      const text = existsSync(path) ? readFileSync(path, "utf8") : "";
      return [
        ...(text === "" ? [`${row}: there is no ${page}`] : []),
        ...functions.filter((name) => !known.has(name)).map((name) => `${row}: there is no function ${name}`),
        ...(functions.length === 0 && left === "" ? [`${row}: nobody does it`] : []),
      ];
    });
    expect(wrong).toEqual([]);
  });

  it("of the guides' runbooks cover every page of docs/runbooks that a guide knows", () => {
    const pages = new Set(runbookRows.map(({ page }) => page.replace(/#.*/, "")));
    const readme = readFileSync(join(root, "docs", "runbooks", "README.md"), "utf8");
    const unlisted = [...pages].filter(
      (page) => page.startsWith("runbooks/") && !readme.includes(`(${page.slice("runbooks/".length)})`),
    );
    expect(unlisted).toEqual([]);
  });

  it("that stand for CAPN's weak points I1 to I22 have tests", () => {
    const shown = shownChecks(root);
    expect(weakPoints).toHaveLength(22);
    expect(weakPoints.flatMap((each) => each.checks).filter((number) => !shown.has(number))).toEqual([]);
  });

  it("link to headings that exist", () => {
    const dead = links(readPage("docs/acceptance.md")).filter((target) => {
      const [page = "", anchor] = target.split("#");
      return anchor !== undefined && !anchors(readPage(join("docs", page))).includes(anchor);
    });
    expect(dead).toEqual([]);
  });

  it("are listed as they stand in docs/acceptance.md", () => {
    expect(readFileSync(join(root, "docs", "acceptance.md"), "utf8")).toBe(acceptanceDocument(root));
  });
});
