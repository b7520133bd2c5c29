import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { cached } from "#lab/control-plane/asset-cache.ts";
import { type CondaKubernetes, condaKubernetes } from "#lab/control-plane/conda-kubernetes.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";
import { copyNodePrograms, nodeVersions } from "#lab/control-plane/node-programs.ts";
import { machineSystem } from "#lab/incus/machine-system.ts";
import { projectFiles } from "#platform/project-files.ts";

const run = promisify(execFile);
const FOLDER = "lab/incus/";

/** An image of a container that kubeadm makes a node of. */
export interface MachineImage {
  /** Of Kubernetes, with its `v`. */
  readonly version: string;
  /** What machines ask the server for. */
  readonly alias: string;
  /** Packed, as the server imports it. */
  readonly file: string;
}

/** The image is made once, and kept. Unless a Kubernetes is given it has that of conda-forge, else one that is built. */
export async function machineImage(host: ControlPlaneHost, given?: CondaKubernetes): Promise<MachineImage> {
  const found = given ?? (await condaKubernetes(host));
  const kubernetes = "programs" in found ? found : undefined;
  const version = kubernetes?.version ?? `v${nodeVersions.kubernetes}`;
  return { version, alias: `kubeadm/${version}`, file: await imageFile(host, kubernetes) };
}

async function imageFile(host: ControlPlaneHost, other: CondaKubernetes | undefined): Promise<string> {
  const system = await machineSystem(host);
  const all = [...(await projectFiles())];
  const files = all.filter(([path]) => path.startsWith(FOLDER));
  const modules = all.filter(([path]) => /\/modules\/(kubernetes|coredns|pause)\/go\.mod$/.test(path));
  const made = JSON.stringify([nodeVersions, process.arch, files, modules, basename(system), other?.version]);
  const key = createHash("sha256").update(made).digest("hex").slice(0, 16);
  return cached(host, join("incus", `machine-${key}.tar.zst`), async (target) => {
    const work = await mkdtemp(join(tmpdir(), "capfn-machine-image-"));
    try {
      const programs = join(work, "programs");
      await mkdir(programs);
      await copyNodePrograms(host, programs, other);
      for (const [path, text] of files) {
        const written = join(work, "own", path.slice(FOLDER.length));
        await mkdir(dirname(written), { recursive: true });
        await writeFile(written, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
      }
      host.progress("making the image of the machines, about a minute, once");
      const script = join(work, "own/machine-image.sh");
      await run("bash", [script, programs, target, work, system], { timeout: 3_600_000 });
    } finally {
      await rm(work, { recursive: true, force: true });
    }
  });
}
