/** A test that may be skipped even when `CAPFN_NO_SKIPS` is set. */
export interface AllowedSkip {
  /** From the repository's root. */
  readonly file: string;
  /** The beginning of the test's full name. */
  readonly name: string;
  readonly reason: string;
}

export const allowedSkips: readonly AllowedSkip[] = [
  {
    file: "test/integration/incus-oci.test.ts",
    name: "a load balancer from an OCI image on a real Incus 7",
    reason: "needs a third daemon; `npm run test:release -- incus` runs it",
  },
];
