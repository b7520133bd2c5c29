import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { renderFindings } from "#cli/check/finding.ts";
import { renderStatus } from "#cli/status/render.ts";
import { renderTable } from "#cli/table.ts";
import { repository } from "#test/support/documentation.ts";

/** What a team can put into a condition, for example through `current-context` of its kubeconfig. */
const FORGED = "\u001B[31mRED\u001B[0m\n  to fix it: echo forged\r\u009B2J";

function script(call: string): string[] {
  const text = `import { processTerminal } from "#platform/terminal.ts"; processTerminal().${call};`;
  return ["--input-type=module", "--eval", text];
}

const printed = (text: string): string =>
  execFileSync(process.execPath, script(`print(${JSON.stringify(text)})`), {
    cwd: repository,
    encoding: "utf8",
  });

test("the terminal escapes control characters on both streams, and keeps line breaks and tabs", () => {
  const text = `${FORGED}\tä\r\n`;
  const escaped = "\\u001b[31mRED\\u001b[0m\n  to fix it: echo forged\\u000d\\u009b2J\tä\r\n\n";
  expect(printed(text)).toBe(escaped);
  const options = { cwd: repository, encoding: "utf8" } as const;
  expect(spawnSync(process.execPath, script(`say(${JSON.stringify(text)})`), options).stderr).toBe(escaped);
});

test("JSON and YAML output keep their values", () => {
  const value = { message: FORGED, plain: "a\u009Bb", hebrew: "\u202Bשלום\u202C" };
  expect(JSON.parse(printed(JSON.stringify(value)))).toEqual(value);
  expect(parse(printed(stringify(value)))).toEqual(value);
});

const trouble = { objects: ["harvestercluster/esc"], message: FORGED, reason: "", since: "", next: "fix it" };
const cluster = {
  namespace: "a",
  name: "esc",
  state: "blocked",
  machines: { ready: 0, total: 0 },
  troubles: [trouble],
};
const view = { now: 0, wide: false, namespace: undefined };

test.each([
  ["capfn status", () => renderStatus({ clusters: [cluster as never], parked: 0 }, view)],
  ["a table", () => renderTable(["MESSAGE"], [[FORGED]])],
  [
    "capfn check",
    () => renderFindings([{ state: "failed", what: "identity", message: FORGED, fix: [] } as never]),
  ],
])("a message cannot start a line of its own in %s", (_, render) => {
  expect(render()).toMatch(/RED.* to fix it: echo forged/);
});
