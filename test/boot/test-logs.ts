/** Collects the logs of the servers and scripts of one test, before its sandboxes remove their folders. */
import { AsyncLocalStorage } from "node:async_hooks";
import { glob, readFile } from "node:fs/promises";
import { basename, join } from "node:path";

/** The text of each log, by its path below the folder for temporary files. */
export type Logs = Map<string, Buffer>;

/** Has a value during a test. Several tests of a file run at once. */
export const logsOfTest = new AsyncLocalStorage<Logs>();

export async function collectLogs(sandboxFolder: string): Promise<void> {
  const logs = logsOfTest.getStore();
  if (logs === undefined) return;
  for await (const path of glob("pod*/*.log", { cwd: sandboxFolder })) {
    logs.set(join(basename(sandboxFolder), path), await readFile(join(sandboxFolder, path)));
  }
}
