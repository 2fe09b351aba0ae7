/** The journal of test results. Each result is appended when it is known, so a run that is killed loses only its running files. */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { checksumOf, checksumOfFile, type Fingerprint, isUserInterface } from "./fingerprint.ts";
import { reachedFrom } from "./imports.ts";

/** The smallest thing that passes or fails: a test file, a program of a stage, or a suite. */
export interface Check {
  readonly name: string;
  /** the checksum of all that its result depends on */
  readonly inputs: string;
}

export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly seconds: number;
}

export interface Entry extends Check, Outcome {
  /** when the check ended, in ISO 8601 */
  readonly at: string;
}

export const JOURNAL = "results/journal.jsonl";

/** The inputs that all test files of a run share, as checksums. */
export interface SharedInputs extends Pick<Fingerprint, "product" | "withoutUserInterface"> {
  readonly variables: string;
}

/**
 * A test file depends on the whole product. Only the boot tests never start the program, so of the command line and the page
 * they depend on just the files that they import.
 */
export function checkOfFile(root: string, file: string, shared: SharedInputs): Check {
  const isBootTest = file.startsWith("test/boot/");
  const product = isBootTest ? shared.withoutUserInterface : shared.product;
  const ownFiles = [file, ...(isBootTest ? reachedFrom(root, file).filter(isUserInterface) : [])];
  return { name: file, inputs: checksumOf(product, shared.variables, ...ownFiles.map((one) => checksumOfFile(join(root, one)))) };
}

export const outcomeOfExit = (code: number, tookMs: number): Outcome => ({
  passed: code === 0 ? 1 : 0,
  failed: code === 0 ? 0 : 1,
  skipped: 0,
  seconds: tookMs / 1000,
});

export function record(root: string, { name, inputs }: Check, outcome: Outcome): void {
  const path = join(root, JOURNAL);
  const entry: Entry = { name, inputs, ...outcome, seconds: Math.round(outcome.seconds * 10) / 10, at: new Date().toISOString() };
  mkdirSync(dirname(path), { recursive: true });
  // The line break comes first, so that an entry never continues a line that was cut short.
  appendFileSync(path, `\n${JSON.stringify(entry)}`);
}

function entriesOf(root: string): Entry[] {
  const path = join(root, JOURNAL);
  if (!existsSync(path)) return [];
  return readFileSync(path, "utf8")
    .split("\n")
    .flatMap((line) => {
      try {
        return [JSON.parse(line) as Entry];
      } catch {
        return [];
      }
    });
}

export interface Standing {
  readonly check: Check;
  /** the newest result with the same inputs; absent: the check has not run with them */
  readonly last: Entry | undefined;
}

export function standingsOf(root: string, checks: readonly Check[]): Standing[] {
  const keyOf = ({ name, inputs }: Check): string => `${inputs} ${name}`;
  const newest = new Map(entriesOf(root).map((entry) => [keyOf(entry), entry]));
  return checks.map((check) => ({ check, last: newest.get(keyOf(check)) }));
}

export const hasPassed = ({ last }: Standing): boolean => last?.failed === 0;

/** One line with the result, the duration and the name. */
export function lineOf({ check, last }: Standing): string {
  if (last === undefined) return `${"not run".padEnd(18)}  ${check.name}`;
  const result = last.failed > 0 ? "FAILED" : last.passed > 0 ? "passed" : "skipped";
  return `${result.padEnd(8)}${`${last.seconds.toFixed(1)} s`.padStart(10)}  ${check.name}`;
}
