import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { parse, parseDocument } from "yaml";
import * as z from "zod";
import { tar, type Member } from "#release/image/tar.ts";

const chartSchema = z.looseObject({ name: z.string(), version: z.string() });

export interface ChartPackage {
  /** As `helm package` calls it: `<name>-<version>.tgz`. */
  readonly file: string;
  readonly content: Buffer;
}

/**
 * The chart as `helm package` lays it out: one folder of the chart's name. Its tests stay out. The same files give the same bytes, which Helm's own
 * packages, with the times of the files, do not. Throws, with the field, when Chart.yaml has no name or version.
 *
 * @param time seconds since the epoch
 * @param repository where the image is pushed; becomes the default of `image.repository`
 */
export function chartPackage(folder: string, time: number, repository?: string): ChartPackage {
  const chart = chartSchema.safeParse(parse(readFileSync(join(folder, "Chart.yaml"), "utf8")));
  if (!chart.success) throw new Error(`${folder}/Chart.yaml: ${z.prettifyError(chart.error)}`);
  const { name, version } = chart.data;
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .filter((path) => !path.startsWith("tests/") && !path.startsWith("."))
    .map((path): Member => {
      const read = readFileSync(join(folder, path));
      const content = path === "values.yaml" && repository !== undefined ? withImage(read, repository) : read;
      return { type: "file", path: `${name}/${path}`, content, uid: 0, mode: 0o644 };
    });
  return { file: `${name}-${version}.tgz`, content: gzipSync(tar(files, time), { level: 9 }) };
}

function withImage(values: Buffer, repository: string): Buffer {
  const document = parseDocument(values.toString());
  document.setIn(["image", "repository"], repository);
  return Buffer.from(document.toString({ lineWidth: 0 }));
}
