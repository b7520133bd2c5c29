import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { userDataOf } from "#functions/harvester/machines/vm-create/cloud-init/user-data.ts";
import { loadKubeconfig } from "#platform/kube/kubeconfig-file.ts";
import type { Clock } from "#platform/process/clock.ts";
import type { Sheet } from "#test/bench/sheet.ts";

/** What becomes of input that is large, or hangs. */
export async function measureInput(clock: Clock, sheet: Sheet): Promise<void> {
  const lines = Array.from({ length: 9_750 }, (_, n) => `- echo ${n} # ${"why ".repeat(20)}`);
  const value = Buffer.from(["#cloud-config", "# in this order", "runcmd:", ...lines, ""].join("\n"));
  const made = userDataOf({ value }, { publicKey: "ssh-ed25519 AAAA bench", dhcpInterfaces: 1 });
  const kept = new Set("userData" in made ? Buffer.from(made.userData).toString("utf8").split("\n") : []);
  sheet.measured({
    id: "input/user-data",
    what: `lines lost or changed of ${Math.round(value.length / 1024)} KiB of user data`,
    unit: "lines",
    value: value
      .toString("utf8")
      .split("\n")
      .filter((line) => !kept.has(line)).length,
    target: 0,
  });
  sheet.measured({
    id: "input/kubeconfig-plug-in",
    what: "an exec plug-in of the hub's kubeconfig hangs -> it is told and ended",
    unit: "ms",
    value: await untilTold(clock),
    target: 10_000,
  });
}

async function untilTold(clock: Clock): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), "capfn-plug-in-"));
  try {
    const path = join(folder, "kubeconfig");
    const exec = { apiVersion: "client.authentication.k8s.io/v1", command: "sleep", args: ["600"] };
    const config = {
      apiVersion: "v1",
      kind: "Config",
      "current-context": "c",
      contexts: [{ name: "c", context: { cluster: "c", user: "u" } }],
      clusters: [{ name: "c", cluster: { server: "https://127.0.0.1:1" } }],
      users: [{ name: "u", user: { exec } }],
    };
    await writeFile(path, JSON.stringify(config));
    const begun = clock.monotonic();
    const { token } = await loadKubeconfig("bench", { clock, path, unattended: true });
    if (typeof token === "function") await token().catch(() => undefined);
    return clock.monotonic() - begun;
  } finally {
    await rm(folder, { recursive: true });
  }
}
