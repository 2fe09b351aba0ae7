/** Changes Vitest's order of test files: the longest cluster tests come first, and those that run alone come last. */
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

/**
 * These files of test/e2e run in this order, while no other file runs. `tls` and `quickstart` have time limits that
 * they could exceed under the load of other clusters. `rights` is last, because it compares the rights in the manifests
 * with the requests to the API server during the whole run.
 */
const ALONE = ["tls", "quickstart", "rights"];

/** These files take longest. They begin first, so that the clusters finish at about the same time. */
const LONG = [
  "total-outage",
  "versions",
  "sentinels",
  "guides",
  "separate-handlers",
  "users",
  "leave-group",
  "three-deployments",
];

const indexIn = (names: readonly string[], path: string): number =>
  names.findIndex((name) => path.endsWith(`/test/e2e/${name}.test.ts`));

export const runsAlone = (path: string): boolean => indexIn(ALONE, path) >= 0;

/** A file with a lower number begins earlier. */
const positionOf = (path: string): number => (indexIn(LONG, path) >= 0 ? -2 : indexIn(ALONE, path));

export class AloneLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => positionOf(a.moduleId) - positionOf(b.moduleId));
  }
}
