import type { IncusNeeds } from "#cli/check/incus/needs.ts";
import type { IncusServer } from "#platform/incus/identity-secret.ts";
import type { KubeReader } from "#platform/kube/client.ts";

/** Asks the server for something; the answer's `metadata`. Throws KubeError. */
export type Ask = (path: string, query?: Readonly<Record<string, string>>) => Promise<unknown>;

/** What is looked at: a server by itself, or for a cluster. */
export interface IncusQuestion {
  readonly server: IncusServer;
  readonly needs: IncusNeeds | undefined;
  /** Further images, and the version that machines are to have next. */
  readonly images: readonly string[];
  readonly version: string | undefined;
  /** Instances and trust entries that nothing here uses are looked for, too. */
  readonly withLeftovers: boolean;
  readonly management: KubeReader;
  /** Objects are looked for there only; everywhere when left out. */
  readonly namespace: string | undefined;
}
