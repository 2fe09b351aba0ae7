/** Counts the tests in Vitest's JSON report. A crash counts as a failure. So does a file or project without any test. */
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { exactly, type Failure } from "./failures.ts";
import type { Result } from "./stage-result.ts";

/** The fields of the report that are used here. */
interface FileReport {
  readonly name: string;
  readonly status: string;
  readonly message?: string;
  readonly startTime: number;
  readonly endTime: number;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly failureMessages?: readonly string[];
  }[];
}

/** The report has only the stack of an error, and that of a timeout begins with this placeholder. */
const TIMEOUT_IN_REPORT = "Error: STACK_TRACE_ERROR";

export interface EndedRun {
  readonly root: string;
  readonly project: string;
  readonly exitCode: number;
  /** Returns the command that runs a part of the run, given as arguments of Vitest. Without arguments it runs all again. */
  commandFor(...part: string[]): string;
}

function readFiles(path: string): readonly FileReport[] | undefined {
  try {
    return (JSON.parse(readFileSync(path, "utf8")) as { testResults: FileReport[] }).testResults;
  } catch {
    return undefined;
  }
}

function failuresIn({ name, status, message, assertionResults: tests }: FileReport, run: EndedRun): Failure[] {
  const file = relative(run.root, name);
  const failures = tests
    .filter((test) => test.status === "failed")
    .map(({ fullName, failureMessages = [] }) => ({
      name: `${file}: ${fullName}`,
      reason: failureMessages.join("\n").replaceAll(TIMEOUT_IN_REPORT, "The test or one of its hooks ran out of time."),
      command: run.commandFor(file, "-t", exactly(fullName)),
    }));
  const failedAsFile = failures.length === 0 && (status === "failed" || tests.length === 0);
  if (!failedAsFile) return failures;
  return [{ name: file, reason: message || "a hook failed, or the file has no test", command: run.commandFor(file) }];
}

export function countReport(path: string, run: EndedRun): Result {
  const ofRun = (reason: string): Failure => ({ name: run.project, reason, command: run.commandFor() });
  const files = readFiles(path);
  if (files === undefined)
    return { passed: 0, skipped: 0, failures: [ofRun(`no report; the test runner ended with ${run.exitCode}`)] };

  const failures = files.flatMap((file) => failuresIn(file, run));
  if (files.length === 0) failures.push(ofRun("there is no test"));
  if (run.exitCode !== 0 && failures.length === 0) failures.push(ofRun(`the test runner ended with ${run.exitCode}`));
  const tests = files.flatMap(({ name, assertionResults }) =>
    assertionResults.map(({ fullName, status }) => ({ name: `${relative(run.root, name)}: ${fullName}`, status })),
  );
  const skippedTests = tests.filter(({ status }) => status !== "passed" && status !== "failed").map(({ name }) => name);
  const secondsOf = ({ startTime, endTime }: FileReport): number => Math.round((endTime - startTime) / 100) / 10;
  return {
    passed: tests.filter(({ status }) => status === "passed").length,
    skipped: skippedTests.length,
    failures,
    files: Object.fromEntries(files.map((file) => [relative(run.root, file.name), secondsOf(file)])),
    skippedTests,
  };
}
