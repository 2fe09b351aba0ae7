/** What a stage of `npm test` has found. */
import type { Failure } from "./failures.ts";

export interface Result {
  readonly passed: number;
  readonly skipped: number;
  readonly failures: readonly Failure[];
  /** the names of the tests that this run skipped */
  readonly skippedTests?: readonly string[];
  /** the seconds from the first test of each file to the end of its last */
  readonly files?: Readonly<Record<string, number>>;
}

export const sumOf = (results: readonly Result[]): Result => ({
  passed: results.reduce((sum, { passed }) => sum + passed, 0),
  skipped: results.reduce((sum, { skipped }) => sum + skipped, 0),
  failures: results.flatMap(({ failures }) => failures),
  skippedTests: results.flatMap(({ skippedTests = [] }) => skippedTests),
  files: Object.fromEntries(results.flatMap(({ files = {} }) => Object.entries(files))),
});
