/** Runs the programs of the stages of `npm test`, and counts their tests. */
import { spawn } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { LOG_FOLDER } from "../../test/log-folder.ts";
import { checksumOf, checksumOfVariables, type Fingerprint, fingerprintOf } from "../resume/fingerprint.ts";
import { type Check, checkOfFile, outcomeOfExit, record, type SharedInputs } from "../resume/journal.ts";
import { SHARED_INPUTS } from "../resume/reporter.ts";
import { testFiles, VITEST, VITEST_IN_CHECKOUT } from "../resume/test-files.ts";
import { shellCommand } from "./failures.ts";
import { type Result, sumOf } from "./stage-result.ts";
import { countReport } from "./vitest-report.ts";

export interface Limits {
  readonly timeMs: number;
  /** true: other stages run at the same time. A `vitest()` stage then prints its output only when it ends. */
  readonly inBackground: boolean;
  /** true: the program gets only the CPU time that other programs do not use */
  readonly lowestPriority: boolean;
  /** the folder for the output of the stage and the logs of its tests, relative to the checkout */
  readonly logs: string;
}

/** The folder whose tests run, and the state of its files when the run began. */
export interface Checkout extends Fingerprint {
  readonly root: string;
}

export const checkoutAt = (root: string): Checkout => ({ root, ...fingerprintOf(root) });

export interface Run {
  /** Lists the test files or programs, without running them. */
  checks(checkout: Checkout): Promise<Check[]>;
  /** Counts the test files of the stage that belong to a larger size. */
  filesLeftOut?(checkout: Checkout): Promise<number>;
  /**
   * Runs them, and records each result in the journal.
   * @param only the names of the checks to run; default: all
   */
  start(checkout: Checkout, limits: Limits, only?: readonly string[]): Promise<Result>;
}

export const ROOT = join(import.meta.dirname, "../..");
const JOURNAL_REPORTER = join(ROOT, "scripts/resume/reporter.ts");
const STILL_RUNNING_MS = 10_000;
/**
 * A shell script that runs a command at the lowest priority. Linux divides CPU time between sessions first, so the
 * script also lowers the priority of its session ("The autogroup feature" in sched(7)). Start the script in a new
 * session, or other programs slow down too.
 */
const AT_LOWEST_PRIORITY = '{ echo 19 >/proc/self/autogroup; chrt --idle -p 0 $$; } 2>/dev/null; exec nice -n 19 "$@"';

/** Returns a stage that runs `first` and then `second`. Each of them gets the whole time limit. */
export function both(first: Run, second: Run): Run {
  return {
    checks: async (checkout) => [...(await first.checks(checkout)), ...(await second.checks(checkout))],
    async start(checkout, limits, only) {
      const results: Result[] = [];
      for (const run of [first, second]) {
        const own = only && (await run.checks(checkout)).map(({ name }) => name).filter((name) => only.includes(name));
        if (own?.length === 0) continue;
        results.push(await run.start(checkout, limits, own));
      }
      return sumOf(results);
    },
  };
}

/**
 * Returns a stage that runs a program and counts it as one test.
 * @param attached true: the program prints its progress directly; false: its output is printed only if it fails
 */
export function program(command: readonly string[], attached = false): Run {
  // A linter or a compiler reads the tests too, so a change of any file voids the result.
  const checkIn = (checkout: Checkout): Check => ({
    name: command.join(" "),
    inputs: checksumOf(checkout.files, checksumOfVariables(process.env)),
  });
  return {
    checks: async (checkout) => [checkIn(checkout)],
    async start(checkout, limits) {
      const started = performance.now();
      const tell = (): void => console.log(`  still running (${seconds(performance.now() - started)})`);
      const ticking = attached ? undefined : setInterval(tell, STILL_RUNNING_MS);
      const { code, output } = await start(checkout.root, command, limits, attached);
      clearInterval(ticking);
      record(checkout.root, checkIn(checkout), outcomeOfExit(code, performance.now() - started));
      if (code === 0) return { passed: 1, skipped: 0, failures: [] };
      process.stdout.write(output);
      const failure = { name: command.join(" "), reason: `ended with ${code}`, command: shellCommand(command, process.env) };
      return { passed: 0, skipped: 0, failures: [{ ...failure, logs: limits.logs }] };
    },
  };
}

/**
 * Returns a stage that runs a project of vitest.config.ts. A background stage prints its output only at its end.
 * @param filter the files to run; default: all
 */
export function vitest(
  project: string,
  reporter: string,
  filter: readonly string[] = [],
  variables: NodeJS.ProcessEnv = {},
): Run {
  const allVariables = (): NodeJS.ProcessEnv => ({ ...process.env, ...variables });
  const sharedInputs = ({ product, withoutUserInterface }: Checkout): SharedInputs => ({
    product,
    withoutUserInterface,
    variables: checksumOfVariables(allVariables()),
  });
  const commandFor = (...part: string[]): string =>
    shellCommand([VITEST_IN_CHECKOUT, "run", "--project", project, ...(part.length > 0 ? part : filter)], allVariables());
  return {
    async checks(checkout) {
      const files = await testFiles(checkout.root, project, filter);
      return files.map((file) => checkOfFile(checkout.root, file, sharedInputs(checkout)));
    },
    async filesLeftOut({ root }) {
      if (filter.length === 0) return 0;
      return (await testFiles(root, project, [])).length - (await testFiles(root, project, filter)).length;
    },
    async start(checkout, limits, only = filter) {
      const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-"));
      const file = join(folder, "report.json");
      try {
        const reporters = [reporter, JOURNAL_REPORTER, "json"].map((one) => `--reporter=${one}`);
        const command = [VITEST, "run", "--project", project, "--passWithNoTests", ...reporters, `--outputFile.json=${file}`];
        const ofRun = { ...variables, [SHARED_INPUTS]: JSON.stringify(sharedInputs(checkout)) };
        const { code, output } = await start(checkout.root, [...command, ...only], limits, !limits.inBackground, ofRun);
        process.stdout.write(output);
        const result = countReport(file, { root: checkout.root, project, exitCode: code, commandFor });
        return { ...result, failures: result.failures.map((failure) => ({ ...failure, logs: limits.logs })) };
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
  };
}

/**
 * Runs a script of the repository with the current Node binary, and adds its output to the logs. Sends SIGTERM on timeout.
 * @param attached true: prints the output at once; false: returns it
 */
async function start(
  root: string,
  command: readonly string[],
  limits: Limits,
  attached: boolean,
  variables: NodeJS.ProcessEnv = {},
): Promise<{ code: number; output: string }> {
  const [script = "", ...args] = command;
  const shellScript = limits.lowestPriority ? AT_LOWEST_PRIORITY : 'exec "$@"';
  const logs = resolve(root, limits.logs);
  mkdirSync(logs, { recursive: true });
  const child = spawn("sh", ["-c", shellScript, "sh", process.execPath, resolve(root, script), ...args], {
    cwd: root,
    env: { ...process.env, ...variables, [LOG_FOLDER]: logs },
    detached: limits.lowestPriority,
    stdio: ["ignore", "pipe", "pipe"],
    timeout: limits.timeMs,
    killSignal: "SIGTERM",
  });
  // Catch Ctrl-C, so that this process keeps running until the child has cleaned up. Forward the signal to a child with
  // `lowestPriority`, which runs detached and gets no signals from the terminal.
  const interrupt = (): boolean => limits.lowestPriority && child.kill("SIGINT");
  process.on("SIGINT", interrupt);
  const stop = (): boolean => child.kill("SIGTERM");
  process.on("SIGTERM", stop);
  const chunks: Buffer[] = [];
  const take = (chunk: Buffer): void => {
    appendFileSync(join(logs, "output.log"), stripVTControlCharacters(chunk.toString()));
    if (attached) process.stdout.write(chunk);
    else chunks.push(chunk);
  };
  child.stdout.on("data", take);
  child.stderr.on("data", take);
  try {
    const code = await new Promise<number>((settle, reject) => {
      child.on("error", reject);
      child.on("close", (status, signal) => settle(status ?? (signal === null ? 1 : 143)));
    });
    return { code, output: Buffer.concat(chunks).toString() };
  } finally {
    process.off("SIGINT", interrupt);
    process.off("SIGTERM", stop);
  }
}

/** A duration in ms as text, in seconds. */
export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
