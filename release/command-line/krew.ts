import { createHash } from "node:crypto";
import { stringify } from "yaml";
import type { Architecture } from "#release/image/platform.ts";
import type { Released } from "#release/provenance.ts";

export interface KrewParts {
  readonly version: string;
  /** Folder in which the files of the release are, without a slash at its end. */
  readonly url: string;
  /** By architecture, an archive with the program `capfn` and the licence. */
  readonly archives: ReadonlyMap<Architecture, Released>;
}

/** How Krew, the package manager of kubectl, installs `kubectl capfn`. */
export function krewManifest({ version, url, archives }: KrewParts): Released {
  const manifest = {
    apiVersion: "krew.googlecontainertools.github.com/v1alpha2",
    kind: "Plugin",
    metadata: { name: "capfn" },
    spec: {
      version: `v${version}`,
      shortDescription: "Fix Cluster API machines on Harvester, LXD, Incus",
      description:
        "Shows what a machine on Harvester waits for and what you can do; creates, backs up and restores clusters.",
      platforms: [...archives].map(([arch, { name, content }]) => ({
        selector: { matchLabels: { os: "linux", arch } },
        uri: `${url}/${name}`,
        sha256: createHash("sha256").update(content).digest("hex"),
        bin: "capfn",
        files: ["capfn", "LICENSE"].map((from) => ({ from, to: "." })),
      })),
    },
  };
  return { name: "capfn.krew.yaml", content: Buffer.from(stringify(manifest, { lineWidth: 0 })) };
}
