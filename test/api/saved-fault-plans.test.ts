import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { allFunctions } from "#operator/functions.ts";
import { runPlan } from "#test/chaos/campaign.ts";
import { describePlan, parsePlan } from "#test/chaos/plan.ts";
import { stageWithWorkload } from "#test/chaos/shared-stage.ts";
import { openTheatre, type Theatre } from "#test/chaos/theatre.ts";

/** Each of these plans once exposed a bug. */
const folder = join(import.meta.dirname, "../chaos/plans");

let theatre: Theatre;
const undo = new AsyncDisposableStack();
beforeAll(async () => {
  theatre = undo.use(await openTheatre(undo.use(await stageWithWorkload())));
});
afterAll(() => undo.disposeAsync());

test.concurrent.each(readdirSync(folder))("the saved fault plan %s violates no invariant", async (file) => {
  const plan = parsePlan(readFileSync(join(folder, file), "utf8"));
  expect((await runPlan(theatre, plan, allFunctions)).violations, describePlan(plan)).toEqual([]);
});
