/**
 * The baseline is the set of tests that existed at commit 05f2aeb8. It must finish within 25 minutes on two processors
 * (ADR 0108). `npm test -- --baseline` runs only these tests.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./stage-runners.ts";

const LIST = "test/baseline.json";

interface Baseline {
  /** The files that contain at least one test of the baseline. */
  readonly files: readonly string[];
  /** Regular expressions for the titles of tests that were added to these files later. */
  readonly laterTests: readonly string[];
}

/** Returns the arguments of Vitest that select the baseline. Throws if a listed file does not exist. */
export function baselineFilter(): string[] {
  const { files, laterTests } = JSON.parse(readFileSync(join(ROOT, LIST), "utf8")) as Baseline;
  const paths = files.map((file) => join(ROOT, file));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) throw new Error(`${missing} does not exist. Write the file's new name into ${LIST}`);
  return [`--testNamePattern=^(?!.*(${laterTests.join("|")}))`, ...paths];
}
