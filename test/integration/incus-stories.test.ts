import { beforeAll, test } from "vitest";
import { machineImage } from "#lab/incus/machine-image.ts";
import { storiesOn } from "#test/e2e/incus/suite.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { testHost } from "#test/support/control-planes.ts";
import { playSuite } from "#test/support/play-suite.ts";

// One after the other: two clusters that boot side by side make each other late.
for (const daemon of ["lxd", "incus"] as const) {
  const here = await lxdLabHere(daemon);
  if ("missing" in here) {
    console.warn(`no real clusters on ${daemon}: ${here.missing}`);
    test.skip(`npm run e2e -- incus --on ${daemon}: ${here.missing}`);
  } else {
    // Made once; that may take longer than a story.
    beforeAll(async () => void (await machineImage(testHost())));
    playSuite(await storiesOn(daemon, testHost()));
  }
}
