import { basename } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The longest files of each tier. One that is begun last keeps a processor idle until it ends. */
const LONGEST: readonly string[] = [
  "incus-stories",
  "contract-stories",
  "day2",
  "fault-plans",
  "view",
  "typed-pages",
  "harvester-stories",
  "etcd-remove",
  "remediation-control-plane",
  "generate-cluster",
  "pools",
  "incus-instances",
  "chart-template",
  "chart-release",
  "standby",
  "demo",
  "upgrade",
  "alertmanager",
  "saved-fault-plans",
  "demo-story",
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
