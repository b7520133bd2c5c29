import type { Reporter, TestCase } from "vitest/node";
import { allowedSkips } from "#test/allowed-skips.ts";
import { areSkipsForbidden, reviewSkips } from "#test/support/skips.ts";

/** Characters. */
const LONGEST_REASON = 800;

/** Repeats failures and skips at the end of the log, and fails the run for a forbidden skip. */
export function summaryReporter(): Reporter {
  let isFiltered = false;
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  return {
    onInit: ({ config }) => {
      isFiltered = config.testNamePattern !== undefined;
    },
    onTestRunEnd: (modules, _, outcome) => {
      const tests = modules.flatMap((module) => [...module.children.allTests()]);
      for (const test of tests)
        for (const { message } of test.result().errors ?? [])
          print(`FAILED ${test.fullName}: ${message.slice(0, LONGEST_REASON)}`);
      // Vitest also reports as skipped what a name filter or a failed hook kept from running.
      if (isFiltered || outcome !== "passed") return;
      const { lines, areAllowed } = reviewSkips(tests.flatMap(asSkipped), allowedSkips);
      for (const line of lines) print(line);
      if (areAllowed || !areSkipsForbidden()) return;
      print("CAPFN_NO_SKIPS is set: install what these tests need, or list them in test/allowed-skips.ts");
      process.exitCode = 1;
    },
  };
}

function asSkipped(test: TestCase) {
  const result = test.result();
  if (result.state !== "skipped") return [];
  return [{ file: test.module.relativeModuleId, name: test.fullName, note: result.note }];
}
