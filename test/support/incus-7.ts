import { lxdLabHere } from "#lab/incus/lxd-packages.ts";

/** Set by `npm run e2e -- incus-7`; the integration tests have no time for a third daemon. */
export const incus7Variable = "TEST_INCUS_7";

/** The files of Incus 7 if tests on it are asked for. Then it is an error that they cannot be had. */
export async function incus7IfAsked(): Promise<{ readonly tree: string } | undefined> {
  if (process.env[incus7Variable] === undefined) return undefined;
  const here = await lxdLabHere("incus-7");
  if ("missing" in here) throw new Error(here.missing);
  return here;
}
