import { randomBytes } from "node:crypto";
import { open, realpath, rename, rm } from "node:fs/promises";
import { contextsIn, merged } from "#cli/kubeconfig/merge.ts";
import { readText } from "#platform/text.ts";

/**
 * Writes a kubeconfig into a file for its owner alone, in one step: nobody reads half of it, and an interruption leaves the file as it was. Resolves to the
 * name of its context.
 *
 * @throws Error when the file has other clusters in it and they are not to be kept.
 */
export async function writeKubeconfigFile(
  path: string,
  kubeconfig: string,
  { merge, cluster }: { readonly merge: boolean; readonly cluster: string },
): Promise<string> {
  const there = await existing(path);
  const [context = ""] = contextsIn(kubeconfig) ?? [];
  if (there === "") {
    await replace(path, kubeconfig);
    return context;
  }
  const known = contextsIn(there);
  if (known === undefined) throw new Error(`--output ${path} is no kubeconfig; choose another file`);
  if (merge) {
    await replace(path, merged(there, kubeconfig, { path, cluster }));
    return context;
  }
  const others = known.filter((name) => name !== context);
  if (others.length > 0)
    throw new Error(
      `--output ${path} also has ${others.map((name) => `"${name}"`).join(", ")}; keep what is in it with --merge, or choose another file`,
    );
  await replace(path, kubeconfig);
  return context;
}

/** Empty when there is no such file. */
async function existing(path: string): Promise<string> {
  try {
    const text = await readText(path);
    return text.trim() === "" ? "" : text;
  } catch (error) {
    if (codeOf(error) === "ENOENT") return "";
    throw unwritable(path, error);
  }
}

async function replace(path: string, text: string): Promise<void> {
  // A link stays one.
  const target = await realpath(path).catch(() => path);
  const written = `${target}.${randomBytes(6).toString("hex")}`;
  try {
    const file = await open(written, "wx", 0o600);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(written, target);
  } catch (error) {
    await rm(written, { force: true });
    throw unwritable(path, error);
  }
}

function unwritable(path: string, error: unknown): Error {
  return new Error(`--output ${path} cannot be written (${codeOf(error)}); choose another file`, {
    cause: error,
  });
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : String(error);
}
