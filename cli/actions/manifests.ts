import { mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { filesOn } from "#cli/manifests/for-hypervisors.ts";
import { filesOf, listOfSets } from "#cli/manifests/sets.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { projectFiles } from "#platform/project-files.ts";
import type { Terminal } from "#platform/terminal.ts";
import { version } from "#platform/version.ts";
import { dashboardConfigMap } from "#render/chart/monitoring.ts";

export interface ManifestsFlags {
  readonly on: readonly Hypervisor[];
  readonly image?: string;
  readonly output?: string;
}

/** Prints or writes the files of these sets; without a set, what there is. */
export async function manifests(
  names: readonly string[],
  { on, image, output }: ManifestsFlags,
  terminal: Terminal,
): Promise<void> {
  if (names.length === 0) {
    terminal.print(listOfSets());
    return;
  }
  const files = [...filesOf(names, filesOn(on, await projectFiles()), on)].map(
    ([path, text]) => [path, image === undefined ? text : withImage(text, image)] as const,
  );
  if (image === undefined && files.some(([, text]) => text.includes(OWN_IMAGE)))
    terminal.say(`image capfn:${version} is in no registry; name yours with --image`);
  if (output === undefined) {
    terminal.print(files.map(([path, text]) => asDocument(path, text)).join("\n"));
    return;
  }
  await mkdir(output, { recursive: true });
  const fileNames = files.map(([path]) => basename(path));
  for (const [path, text] of files) {
    const name = basename(path);
    const isShared = fileNames.indexOf(name) !== fileNames.lastIndexOf(name);
    const written = join(output, isShared ? `${basename(dirname(path))}-${name}` : name);
    await writeFile(written, text);
    terminal.print(written);
  }
}

const OWN_IMAGE = ` image: capfn:${version}\n`;

function withImage(text: string, image: string): string {
  return text.replaceAll(OWN_IMAGE, ` image: ${image}\n`);
}

/** With the line that begins a document, so that what is joined stays apart. */
function asDocument(path: string, text: string): string {
  const yaml = path.endsWith(".json") ? dashboardConfigMap(basename(path, ".json"), text) : text;
  return `${yaml.startsWith("---\n") ? "" : "---\n"}${yaml.trimEnd()}`;
}
