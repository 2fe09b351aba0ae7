/** Keeps the logs of each test that fails. Vitest loads this file before each test file. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { aroundEach } from "vitest";
import { LOG_FOLDER } from "../log-folder.ts";
import { type Logs, logsOfTest } from "./test-logs.ts";

const FOLDER = process.env[LOG_FOLDER] ?? join(import.meta.dirname, "../../results/logs/boot");
const NAME_LENGTH = 200;

aroundEach(async (runTest, { task }) => {
  const logs: Logs = new Map();
  await logsOfTest.run(logs, runTest);
  if (task.result?.state !== "fail" || logs.size === 0) return;
  const testName = task.fullTestName.replace(/\W+/g, "-").slice(0, NAME_LENGTH);
  const folder = join(FOLDER, basename(task.file.filepath, ".test.ts"), testName);
  await rm(folder, { recursive: true, force: true });
  for (const [path, text] of logs) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  console.error(`The logs of the pods are in ${folder}`);
});
