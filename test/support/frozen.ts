import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { until } from "#test/e2e/until.ts";
import type { EtcdMember } from "#lab/control-plane/etcd-member.ts";

const run = promisify(execFile);

/** Resolves when the program with this in its arguments is stopped: a signal goes through a shell, which may get its turn late. */
export async function untilFrozen(argument: string): Promise<void> {
  const isFrozen = async (): Promise<boolean> => {
    const { stdout } = await run("ps", ["-ww", "-eo", "stat,args"]);
    return stdout.split("\n").some((line) => line.startsWith("T") && line.includes(argument));
  };
  await until(`the program with ${argument} is frozen`, isFrozen);
}

/** Freezes a member of etcd, and resolves when it answers no more. */
export function freeze(member: EtcdMember): Promise<void> {
  member.process.signal("STOP");
  return untilFrozen(`--listen-peer-urls=https://${member.address}:`);
}
