/** Runs the program `redis-ha` as a user does: the bundled program with the kubeconfig of a test cluster. */
import { join } from "node:path";
import { env, execPath } from "node:process";
import { DIST, PROGRAM } from "../../../scripts/bundle/bundle.ts";
import { kubeconfigPath } from "../../../scripts/cluster/cluster.ts";
import { type RunResult, run } from "../../../scripts/cluster/process.ts";

const TIMEOUT_MS = 150_000;

export interface CommandLine {
  /** the bundle's path */
  readonly program: string;
  /** Runs the program without a terminal, so it shows no prompts or colours. Does not throw on a non-zero exit. */
  run(...args: readonly string[]): Promise<RunResult>;
  /** Like `run`, with another time limit. */
  runFor(timeoutMs: number, ...args: readonly string[]): Promise<RunResult>;
  /** Runs the program in a pseudo-terminal, with `typed` as keyboard input. The output includes standard error. */
  atTerminal(typed: string, ...args: readonly string[]): Promise<RunResult>;
}

/** Returns functions that run `redis-ha` against this test cluster. They use the bundle that setup.ts has built. */
export function commandLine(cluster: string): CommandLine {
  const program = join(DIST, PROGRAM);
  const access = { ...env, KUBECONFIG: kubeconfigPath({ name: cluster }) };
  const options = { env: access, allowFailure: true, timeoutMs: TIMEOUT_MS };
  return {
    program,
    run: async (...args) => await run(execPath, [program, ...args], options),
    runFor: async (timeoutMs, ...args) => await run(execPath, [program, ...args], { ...options, timeoutMs }),
    atTerminal: async (typed, ...args) => {
      const words = [execPath, program, ...args].map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
      return await run("script", ["--quiet", "--return", "--flush", "--command", words, "/dev/null"], {
        ...options,
        input: typed,
      });
    },
  };
}
