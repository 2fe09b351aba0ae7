/**
 * `npm run test:hostile` runs the tests of the defences against hostile tenants, servers and
 * networks (docs/security.md). Those in test/e2e start a Kubernetes cluster. The unit tests of the defences run with all others.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readOptions } from "../options.ts";

readOptions("test:hostile", "Runs the tests of the defences against hostile tenants, servers and networks.", {});

const ROOT = join(import.meta.dirname, "../..");
const FILES: readonly string[] = [
  "test/hostile/",
  "test/boot/more-users.test.ts",
  "test/boot/time-limits.test.ts",
  "test/boot/users.test.ts",
  "test/e2e/budget-names.test.ts",
  "test/e2e/chosen-namespaces.test.ts",
  "test/e2e/dedicated-namespace.test.ts",
  "test/e2e/many-annotations.test.ts",
  "test/e2e/quickstart.test.ts",
  "test/e2e/separate-handlers.test.ts",
  "test/e2e/stolen-account.test.ts",
  "test/e2e/webhook-caller.test.ts",
];
// vitest ignores a filter that matches no file, so a renamed test would silently drop out.
const missing = FILES.filter((file) => !existsSync(join(ROOT, file)));
if (missing.length > 0) throw new Error(`these tests do not exist: ${missing.join(", ")}`);
// One project at a time: vitest refuses to run projects with different numbers of workers together.
for (const project of ["hostile", "boot", "cluster"]) {
  const command = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--project", project, ...FILES];
  if (spawnSync(process.execPath, command, { cwd: ROOT, stdio: "inherit" }).status !== 0) process.exitCode = 1;
}
