/** A reporter for Vitest that writes the result of each test file into the journal as soon as the file ends. */
import { relative } from "node:path";
import type { Reporter, SerializedError, TestModule, Vitest } from "vitest/node";
import { type Check, checkOfFile, type Outcome, record, type SharedInputs } from "./journal.ts";

/** The variable that gives the reporter the inputs that all test files of the run share, as JSON. */
export const SHARED_INPUTS = "TEST_JOURNAL_INPUTS";

function outcomeOf(file: TestModule, seconds: number): Outcome {
  const states = [...file.children.allTests()].map((test) => test.result().state);
  const passed = states.filter((state) => state === "passed").length;
  const skipped = states.filter((state) => state === "skipped").length;
  // A file also fails without a failed test: if it cannot be loaded, or if one of its hooks throws.
  const failedAsFile = file.state() === "failed" || states.length === 0;
  return { passed, failed: Math.max(states.length - passed - skipped, failedAsFile ? 1 : 0), skipped, seconds };
}

export default class JournalReporter implements Reporter {
  #root = "";
  readonly #begun = new Map<string, { readonly check: Check; readonly atMs: number }>();
  readonly #ended = new Map<string, { readonly check: Check; readonly outcome: Outcome }>();

  onInit(vitest: Vitest): void {
    this.#root = vitest.config.root;
  }

  /** Reads the file before it runs, so that an edit during the run does not inherit the result. */
  onTestModuleQueued({ moduleId }: TestModule): void {
    const shared = JSON.parse(process.env[SHARED_INPUTS] ?? "") as SharedInputs;
    const check = checkOfFile(this.#root, relative(this.#root, moduleId), shared);
    this.#begun.set(moduleId, { check, atMs: performance.now() });
  }

  onTestModuleEnd(file: TestModule): void {
    const begun = this.#begun.get(file.moduleId);
    if (begun === undefined) return;
    const outcome = outcomeOf(file, (performance.now() - begun.atMs) / 1000);
    this.#ended.set(file.moduleId, { check: begun.check, outcome });
    record(this.#root, begun.check, outcome);
  }

  /** Vitest reports an uncaught error only at the end. It fails the file that it came from, or all files if that is unknown. */
  onTestRunEnd(_files: readonly TestModule[], uncaught: readonly SerializedError[]): void {
    for (const [path, { check, outcome }] of this.#ended) {
      const blamed = uncaught.some((error) => (error.VITEST_TEST_PATH ?? path) === path);
      if (blamed) record(this.#root, check, { ...outcome, failed: outcome.failed + 1 });
    }
  }
}
