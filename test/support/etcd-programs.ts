import { access } from "node:fs/promises";
import { join } from "node:path";
import { findBinary } from "#lab/control-plane/assets.ts";
import { systemClock } from "#platform/process/clock.ts";
import { processEnvironment } from "#platform/process/environment.ts";
import { debianPackage } from "#test/support/debian-programs.ts";
import { leaveOut } from "#test/support/skips.ts";

/** A program that clusters of the tests are made of. */
export interface EtcdProgram {
  readonly title: string;
  /** The program, or one sentence that says why it cannot be had. */
  readonly find: () => Promise<string | { readonly missing: string }>;
  /** What this version takes besides the flags that all do. */
  readonly flags: readonly string[];
  /** Whether gRPC and HTTP can have a port each, as RKE2, k3s and newer kubeadm set-ups have it: then 2379 answers nothing but gRPC. */
  readonly splitsPorts: boolean;
}

/** The one that the control planes of the tests run too: built if it is in the cache, else downloaded. */
export const labEtcd: EtcdProgram = {
  title: "the lab's etcd",
  find: () =>
    findBinary({ environment: processEnvironment(), clock: systemClock(), progress: () => {} }, "etcd"),
  flags: ["--unsafe-no-fsync"],
  splitsPorts: true,
};

/** etcd 3.4, as Debian 12 has it. It cannot leave out syncing to the disk, and logs as it did before. */
const debianEtcd: EtcdProgram = {
  title: "Debian's etcd",
  find: async () => {
    const unpacked = await debianPackage("etcd-server");
    if ("missing" in unpacked) return unpacked;
    const program = join(unpacked.root, "usr/bin/etcd");
    await access(program);
    return program;
  },
  flags: ["--logger=zap"],
  splitsPorts: false,
};

/** Those that can be had here; prints why another cannot. The lab's is always among them. */
export async function etcdProgramsHere(): Promise<readonly EtcdProgram[]> {
  const found = await Promise.all(
    [labEtcd, debianEtcd].map(async (each) => ({ each, path: await each.find() })),
  );
  return found.flatMap(({ each, path }) => {
    if (typeof path === "string") return [each];
    leaveOut(each.title, path.missing);
    return [];
  });
}
