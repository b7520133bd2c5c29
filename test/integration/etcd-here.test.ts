import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { trailingChecksum } from "#platform/etcd/snapshot.ts";

const run = promisify(execFile);
const ownSpaces = ["--mount", "--net", ...(process.getuid?.() === 0 ? [] : ["--map-root-user"])];
/** Containers often may not make namespaces. */
const spaces = await run("unshare", [...ownSpaces, "true"]).then(
  () => true,
  () => false,
);
if (!spaces) console.warn("etcd on a machine of RKE2 is not tested: unshare may not make namespaces here");

it.skipIf(!spaces)("a backup on a machine of RKE2 takes a whole snapshot of the etcd there", async () => {
  const directory = await mkdtemp(join(tmpdir(), "capfn-etcd-here-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const program = join(import.meta.dirname, "../support/etcd-here.ts");
  const machine = 'mount -t tmpfs tmpfs /var/lib && ip link set lo up && exec "$0" "$1" "$2"';
  await run("unshare", [...ownSpaces, "sh", "-c", machine, process.execPath, program, directory]);
  const [name = "", ...more] = await readdir(directory);
  expect([name, ...more]).toEqual([expect.stringMatching(/-r\d+\.db$/)]);
  const checksum = trailingChecksum();
  checksum.add(await readFile(join(directory, name)));
  expect(checksum.fault()).toBeUndefined();
});
