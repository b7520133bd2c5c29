import { basename } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Files that take minutes. One that is begun last keeps a processor idle until it ends. */
const LONGEST: readonly string[] = [
  "incus-stories",
  "image",
  "contract-stories",
  "day2",
  "fault-plans",
  "installed",
  "view",
  "typed-pages",
  "harvester-stories",
  "image-architecture",
  "etcd-remove",
  "remediation-control-plane",
  "generate-cluster",
  "install-page",
  "pools",
  "incus-instances",
  "chart-template",
  "chart-release",
  "standby",
  "demo",
  "upgrade",
  "alertmanager",
];

/** Begins with the longest files; the others follow as Vitest has them. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => {
      const at = LONGEST.indexOf(basename(moduleId, ".test.ts"));
      return at === -1 ? LONGEST.length : at;
    };
    return (await super.sort(files)).toSorted((a, b) => place(a) - place(b));
  }
}
