/**
 * `npm run test:hostile` runs the tests that docs/security.md names, and all tests with
 * servers that misbehave on purpose. One of these tests starts a Kubernetes cluster.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const named = readFileSync(join(ROOT, "docs", "security.md"), "utf8").matchAll(/\]\(\.\.\/(test\/\S+\.test\.ts)\)/g);
const files = new Set(["test/hostile/", ...[...named].flatMap(([, file]) => file ?? [])]);
// One project at a time: vitest refuses to run projects with different numbers of workers together.
for (const project of ["unit", "process", "hostile", "boot", "cluster"]) {
  const command = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--project", project, ...files];
  if (spawnSync(process.execPath, command, { cwd: ROOT, stdio: "inherit" }).status !== 0) process.exitCode = 1;
}
