import { type Clock, sleep } from "#platform/process/clock.ts";

/** Resolves when `holds` does. Throws an Error that names `what` after `timeoutMs`. */
export async function until(
  clock: Clock,
  what: string,
  holds: () => Promise<boolean> | boolean,
  timeoutMs: number,
): Promise<void> {
  const end = clock.monotonic() + timeoutMs;
  while (!(await holds())) {
    if (clock.monotonic() > end) throw new Error(`not reached within ${timeoutMs / 1000} s: ${what}`);
    await sleep(clock, 50);
  }
}
