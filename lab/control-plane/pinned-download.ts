import { createHash } from "node:crypto";
import { basename } from "node:path";
import { download } from "#lab/control-plane/download.ts";
import type { ControlPlaneHost } from "#lab/control-plane/host.ts";

/** A published file whose content is known in advance. */
export interface PinnedFile {
  readonly url: string;
  readonly algorithm: "sha256" | "sha512";
  /** Hexadecimal. */
  readonly digest: string;
}

/** A caching mirror may fetch the whole file before it responds. */
const FIRST_BYTE_MS = 15_000;

/** Downloads the file. Throws an Error that names the URL if the download fails or has another digest. */
export async function downloadPinned(host: ControlPlaneHost, file: PinnedFile): Promise<Uint8Array> {
  const { url, algorithm, digest } = file;
  host.progress(`downloading ${basename(url)}, once`);
  const bytes = await download(host, url, FIRST_BYTE_MS);
  if (createHash(algorithm).update(bytes).digest("hex") !== digest.toLowerCase())
    throw new Error(`${url}: its ${algorithm.replace("sha", "SHA-")} differs from the pinned digest`);
  return bytes;
}

/** The mirror in an environment variable, else `fallback`; without a trailing slash. */
export function mirrorOf({ environment }: ControlPlaneHost, variable: string, fallback: string): string {
  const mirror = environment.get(variable) ?? "";
  return (mirror === "" ? fallback : mirror).replace(/\/+$/, "");
}
