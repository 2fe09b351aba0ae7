/** Ends the servers of a failed test, and keeps their logs. Vitest loads this file before each test file. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { aroundEach } from "vitest";
import { LOG_FOLDER } from "../log-folder.ts";
import { type RunningTest, runningTest } from "./running-test.ts";

const FOLDER = process.env[LOG_FOLDER] ?? join(import.meta.dirname, "../../results/logs/boot");
const NAME_LENGTH = 200;

aroundEach(async (runTest, { task }) => {
  const test: RunningTest = { openSandboxes: new Set(), logs: new Map() };
  await runningTest.run(test, runTest);
  if (task.result?.state !== "fail") return;
  // A test that ran out of time has not reached its own clean-up, and its servers would slow the next tests down.
  await Promise.allSettled([...test.openSandboxes].map((sandbox) => sandbox.close()));
  if (test.logs.size === 0) return;
  const testName = task.fullTestName.replace(/\W+/g, "-").slice(0, NAME_LENGTH);
  const folder = join(FOLDER, basename(task.file.filepath, ".test.ts"), testName);
  await rm(folder, { recursive: true, force: true });
  for (const [path, text] of test.logs) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  console.error(`The logs of the pods are in ${folder}`);
});
