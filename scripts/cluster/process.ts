import { spawn } from "node:child_process";
import { appendFileSync, openSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export type RunOptions = {
  input?: string;
  env?: NodeJS.ProcessEnv;
  cwd?: string;
  /** after this time the command is killed; `run` then throws an error, unless `allowFailure` is set */
  timeoutMs?: number;
  /** the command's output is also appended to this file, and error messages contain the file's path */
  log?: string;
  /** if true, `run` returns the result of a failed command instead of throwing an error */
  allowFailure?: boolean;
};

export type RunResult = { stdout: string; stderr: string; code: number };

/**
 * Runs a command until it exits, and returns its output. If the command fails and `allowFailure` is not set, throws an
 * error that contains the last lines of the output.
 */
export async function run(command: string, args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const result = await new Promise<RunResult>((resolve, reject) => {
    const child = spawn(command, args, { cwd: options.cwd, env: options.env ?? process.env, stdio: ["pipe", "pipe", "pipe"] });
    const chunks: { stdout: Buffer[]; stderr: Buffer[] } = { stdout: [], stderr: [] };
    for (const name of ["stdout", "stderr"] as const) {
      child[name].on("data", (chunk: Buffer) => {
        chunks[name].push(chunk);
        if (options.log !== undefined) appendFileSync(options.log, chunk);
      });
    }
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      child.kill("SIGKILL");
    }, options.timeoutMs ?? 600_000);
    child.on("error", (error) => {
      clearTimeout(timer);
      reject(new Error(`cannot run ${command}: ${error.message}`));
    });
    child.on("close", (code, signal) => {
      clearTimeout(timer);
      const stdout = Buffer.concat(chunks.stdout).toString();
      let stderr = Buffer.concat(chunks.stderr).toString();
      if (timedOut) stderr += `\n(killed after ${options.timeoutMs ?? 600_000} ms)`;
      resolve({ stdout, stderr, code: code ?? (signal === null ? 1 : 128) });
    });
    // Ignore EPIPE: a command may exit before it has read its input.
    child.stdin.on("error", () => {});
    child.stdin.end(options.input ?? "");
  });
  if (result.code !== 0 && options.allowFailure !== true) throw commandError(command, args, result, options.log);
  return result;
}

/** Whether a command is installed and ends without an error within 5 s. */
export async function succeeds(command: string, args: readonly string[]): Promise<boolean> {
  return await run(command, args, { timeoutMs: 5000 }).then(
    () => true,
    () => false,
  );
}

function commandError(command: string, args: readonly string[], result: RunResult, log: string | undefined): Error {
  const tail = `${result.stdout}\n${result.stderr}`.trim().split("\n").slice(-12).join("\n");
  const shown = [command, ...args].join(" ").slice(0, 300);
  return new Error(`"${shown}" ended with ${result.code}${log === undefined ? "" : `; see ${log}`}\n${tail}`);
}

/** Runs a command on this process's terminal and returns its exit code. */
export async function runAttached(
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<number> {
  return await new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: "inherit", env });
    // Ignore Ctrl-C in this process. The command gets the same signal from the terminal, and decides when to exit.
    const ignore = (): void => {};
    process.on("SIGINT", ignore);
    child.on("error", reject);
    child.on("close", (code, signal) => {
      process.off("SIGINT", ignore);
      resolve(code ?? (signal === null ? 1 : 130));
    });
  });
}

/** Starts a process that outlives the calling process, with its output in a log file. Returns its process ID. */
export async function startDaemon(
  command: string,
  args: readonly string[],
  log: string,
  env: NodeJS.ProcessEnv,
): Promise<number> {
  const output = openSync(log, "a");
  const child = spawn(command, args, { detached: true, stdio: ["ignore", output, output], env });
  await new Promise<void>((resolve, reject) => {
    child.once("spawn", resolve);
    child.once("error", reject);
  });
  child.unref();
  if (child.pid === undefined) throw new Error(`cannot start ${command}; see ${log}`);
  return child.pid;
}

/** The command line of a process, or an empty list if it has ended. */
export function commandOf(pid: number): string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0").slice(0, -1);
  } catch {
    return [];
  }
}

export type WaitOptions = {
  what: string;
  timeoutMs: number;
  everyMs?: number;
  log?: string;
  /** called after each failed attempt; false ends the waiting, for example because a process has ended */
  keepWaiting?: () => boolean;
};

/** Repeats `ask` until it returns a value. Throws after the time limit, or when `keepWaiting` returns false. */
export async function waitFor<T>(options: WaitOptions, ask: () => Promise<T | undefined>): Promise<T> {
  const end = performance.now() + options.timeoutMs;
  let last = "";
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
    const givenUp = options.keepWaiting?.() === false;
    if (givenUp || performance.now() > end) {
      const log = options.log === undefined ? "" : `; see ${options.log}`;
      const how = givenUp ? "without success" : `${options.timeoutMs / 1000} s`;
      throw new Error(`waited ${how} for ${options.what}${log}${last === "" ? "" : ` (last: ${last})`}`);
    }
    await sleep(options.everyMs ?? 100);
  }
}
