import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { LongestFirst } from "./test/support/longest-first.ts";
import { summaryReporter } from "./test/support/summary-reporter.ts";

/** How long `expect.poll` waits: a machine that others use too may give a process no turn for a second, which is the default. */
const patient = { poll: { timeout: 20_000 } };

/** The tests of one folder, which share two API servers. */
function onApiServers(name: string, index: number) {
  return {
    test: {
      name,
      include: [`test/${name}/**/*.test.ts`],
      globalSetup: ["test/support/global-setup.ts"],
      setupFiles: ["test/support/api-worker.ts"],
      // Real servers and containers, beside two other files. Only a test that fails waits so long.
      testTimeout: 360_000,
      expect: { poll: { timeout: 90_000 } },
      hookTimeout: 1_800_000,
      isolate: false,
      // Three keep two cores busy, also while one of them waits; more only delay each other.
      maxWorkers: 3,
      // Projects run one after the other.
      sequence: { groupOrder: index + 1 },
    },
  };
}

export default defineConfig({
  test: {
    reporters: ["default", summaryReporter()],
    sequence: { sequencer: LongestFirst },
    // What workers and the processes they start have compiled is kept for the next ones.
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, "node_modules/.cache/node") },
    projects: [
      {
        test: {
          name: "unit",
          include: ["test/unit/**/*.test.ts", "test/architecture.test.ts"],
          setupFiles: ["test/support/seed.ts"],
          testTimeout: 30_000,
          expect: patient,
          // No module keeps state, so files share what a worker has loaded: half of the time went into loading it anew.
          isolate: false,
          maxWorkers: "100%",
        },
      },
      ...["api", "integration", "release"].map(onApiServers),
    ],
  },
});
