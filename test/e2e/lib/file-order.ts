/** Vitest's order of test files, but the cluster tests that must run alone come last. */
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

/**
 * These files of test/e2e run in this order, while no other file runs. `quickstart` has a time limit that it could
 * exceed under the load of other clusters. `rights` is last, because it compares the rights in the manifests with the
 * requests to the API server during the whole run.
 */
const ALONE = ["quickstart", "rights"];

/** The position in ALONE; -1 for a file that runs beside others. */
const positionOf = (path: string): number => ALONE.findIndex((name) => path.endsWith(`/test/e2e/${name}.test.ts`));

export const runsAlone = (path: string): boolean => positionOf(path) >= 0;

export class AloneLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => positionOf(a.moduleId) - positionOf(b.moduleId));
  }
}
