import { relative } from "node:path";
import type { TestProject } from "vitest/node";
import { busyboxBinary, serverBinaries } from "../servers/install.ts";
import { redis88Binary } from "../servers/redis-8.8.ts";
import { guardBinary } from "./guard-binary.ts";
import { LACKS_REDIS_6, redis6Binary } from "./redis-6.ts";

/** Downloads the servers and compiles the guard before the first test, so that no test waits for them. */
export async function setup(project: TestProject): Promise<void> {
  await serverBinaries();
  await busyboxBinary();
  await guardBinary();
  // The core runs only this file, which needs nothing from conda-forge.
  const isCore = project.vitest.state.getPaths().every((path) => relative(import.meta.dirname, path) === "group.test.ts");
  if (isCore || LACKS_REDIS_6) return;
  await redis6Binary();
  await redis88Binary();
}
