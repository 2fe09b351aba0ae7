/**
 * Vitest runs this setup before each end-to-end test file. A test file that must run alone waits here until no other
 * test file is running.
 */
import { join } from "node:path";
import { aroundAll, expect } from "vitest";
import { withLock } from "../../../scripts/cluster/lock.ts";
import { CACHE } from "../../../scripts/cluster/paths.ts";
import { runsAlone } from "../../../scripts/testing/file-order.ts";
import { allClusters } from "./clusters.ts";

/** The maximum time that a test file waits for the test files that run in other clusters, in ms. */
const WAIT_MS = 1_800_000;

const lock = join(CACHE, "locks", `test-files-${allClusters()[0]}`);
const mode = runsAlone(expect.getState().testPath ?? "") ? "exclusive" : "shared";

aroundAll(async (runFile) => await withLock(lock, "the tests in other clusters", runFile, mode), WAIT_MS);
