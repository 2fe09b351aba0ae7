/** What the sandboxes of one test leave to after-failure.ts. */
import { AsyncLocalStorage } from "node:async_hooks";
import { glob, readFile } from "node:fs/promises";
import { basename, join } from "node:path";

export interface RunningTest {
  readonly openSandboxes: Set<{ close(): Promise<void> }>;
  /** the logs of its servers and scripts, by their path below the folder for temporary files */
  readonly logs: Map<string, Buffer>;
}

/** Has a value during a test. Several tests of a file run at once. */
export const runningTest = new AsyncLocalStorage<RunningTest>();

/** Reads the logs before the sandbox removes its folder. Only the end of the test shows whether they are needed. */
export async function collectLogs(sandboxFolder: string, { logs }: RunningTest): Promise<void> {
  for await (const path of glob("pod*/*.log", { cwd: sandboxFolder })) {
    logs.set(join(basename(sandboxFolder), path), await readFile(join(sandboxFolder, path)));
  }
}
