import type { KeyObject } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Command } from "commander";
import { buildAll, dist } from "#release/image/build.ts";
import { makeImage } from "#release/image/make-image.ts";
import { architecturesOf } from "#release/image/platform.ts";
import { sourceOf } from "#release/image/source.ts";
import { systemClock } from "#platform/process/clock.ts";
import { type Environment, processEnvironment } from "#platform/process/environment.ts";
import { chartPackage } from "#release/chart-package.ts";
import { commandLineFiles } from "#release/command-line/files.ts";
import { demoArchives } from "#release/demo-programs.ts";
import { clusterctlAssets } from "#release/clusterctl.ts";
import { checksums, provenance, type Released } from "#release/provenance.ts";
import { signatures } from "#release/signatures.ts";
import { signingKey } from "#release/signing-key.ts";
import manifest from "../package.json" with { type: "json" };

const root = join(import.meta.dirname, "..");

interface Flags {
  readonly output: string;
  readonly platform: string;
  readonly build: boolean;
  readonly signKey?: string;
  readonly demo: boolean;
  readonly allowChanges?: boolean;
  readonly imageRepository?: string;
  readonly url: string;
}

async function release(flags: Flags): Promise<void> {
  const { output, platform, imageRepository: repository } = flags;
  const environment = processEnvironment();
  const host = {
    environment,
    clock: systemClock(),
    progress: (line: string) => void process.stderr.write(`${line}\n`),
  };
  const architectures = architecturesOf(platform);
  // Before anything takes long: a file that is no key, or a password that is missing, is told at once.
  const key = flags.signKey === undefined ? undefined : keyIn(flags.signKey, environment);
  const source = sourceOf(root, environment);
  if (source.changed && flags.allowChanges !== true)
    throw new Error("files differ from the commit; commit them, or try it with --allow-changes");
  if (flags.build) await buildAll();
  const { version, name } = manifest;
  const image = await makeImage({ root, dist, source, reference: `${name}:${version}`, architectures });
  const reference = `docker.io/library/${name}:${version}`;
  const chart = chartPackage(join(root, "chart"), source.time, repository);
  const files: Released[] = [
    { name: `${name}-${version}-linux-${architectures.join("-")}.tar`, content: image.archive },
    { name: `${name}-${version}.sbom.cdx.json`, content: Buffer.from(image.sbom) },
    ...clusterctlAssets(join(root, "manifests", "clusterctl"), { reference, repository }),
    // Of the same names, so they have a folder, as clusterctl looks for it.
    ...clusterctlAssets(join(root, "manifests", "clusterctl-incus"), { reference, repository }).map(
      (file) => ({ ...file, name: `infrastructure-incus/v${version}/${file.name}` }),
    ),
    { name: chart.file, content: chart.content },
    ...(flags.demo ? await demoArchives(host, { version, architectures, time: source.time }) : []),
    ...commandLineFiles({ root, dist, version, architectures, url: flags.url, time: source.time }),
  ];
  const published = { name: repository ?? `docker.io/library/${name}`, digest: image.digest };
  const lockFile = readFileSync(join(root, "package-lock.json"));
  const statement = json(provenance({ files, image: published, source, lockFile, platform }));
  files.push({ name: "provenance.intoto.json", content: statement });
  const sums = Buffer.from(checksums(files));
  files.push({ name: "SHA256SUMS", content: sums });
  if (key !== undefined)
    files.push(...signatures(key, { image: published, provenance: statement, checksums: sums }));
  rmSync(output, { recursive: true, force: true });
  for (const { name: file, content } of files) {
    mkdirSync(dirname(join(output, file)), { recursive: true });
    writeFileSync(join(output, file), content);
  }
  process.stdout.write(`${files.map((file) => join(output, file.name)).join("\n")}\nimage ${image.digest}\n`);
}

function keyIn(path: string, environment: Environment): KeyObject {
  return signingKey(readFileSync(path, "utf8"), environment.get("COSIGN_PASSWORD") ?? "");
}

function json(value: unknown): Buffer {
  return Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`);
}

try {
  await new Command("release")
    .description(
      "Makes the files of a release: the image, its bill of materials, the chart, the manifests in one file, the command line, checksums, and how all that was made.\n" +
        "The same commit gives the same files. Nothing is published.",
    )
    .option(
      "--output <folder>",
      "where they are put; what is there is removed first",
      join("dist", "release"),
    )
    .option("--platform <os/arch>", "what the image is for", "linux/amd64,linux/arm64")
    .option(
      "--sign-key <file>",
      "private key in PEM that signs the image, the checksums and the provenance; its password is read from COSIGN_PASSWORD",
    )
    .option("--no-build", "take dist as it is instead of building it first")
    .option(
      "--image-repository <name>",
      "where the image will be pushed, e.g. registry.example.com/capfn; the chart and infrastructure-components.yaml name it",
    )
    .option(
      "--url <url>",
      "folder in which the files will be, for Krew",
      `https://github.com/example/capfn/releases/download/v${manifest.version}`,
    )
    .option(
      "--no-demo",
      "leave out the programs of `capfn demo`, which take half an hour to build the first time",
    )
    .option("--allow-changes", "also with files that differ from the commit; the provenance says so")
    .addHelpText(
      "after",
      "\nExamples:\n  npm run release\n  npm run release -- --sign-key cosign.key --image-repository registry.example.com/capfn\n  (cd dist/release && sha256sum --check SHA256SUMS)",
    )
    .action((flags: Flags) => release(flags))
    .parseAsync();
} catch (error) {
  process.stderr.write(`error: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
