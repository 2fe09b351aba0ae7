/**
 * Vitest loads this file before each file of cluster tests. A file that must run alone waits until no other file runs.
 */
import { join } from "node:path";
import { aroundAll, expect } from "vitest";
import { withLock } from "../../cluster/lock.ts";
import { CACHE } from "../../cluster/paths.ts";
import { allClusters } from "./clusters.ts";
import { runsAlone } from "./file-order.ts";

/** How long a test file waits at most for the files that run in other clusters, in ms. */
const WAIT_MS = 1_800_000;

const lock = join(CACHE, "locks", `test-files-${allClusters()[0]}`);
const mode = runsAlone(expect.getState().testPath ?? "") ? "exclusive" : "shared";

aroundAll(async (runFile) => await withLock(lock, "the tests in other clusters", runFile, mode), WAIT_MS);
