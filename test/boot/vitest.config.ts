import { defineConfig } from "vitest/config";
import { PATIENT } from "../wait-limit.ts";

/**
 * Tests the boot scripts with real servers: `vitest run --config test/boot/vitest.config.ts`. The first run downloads
 * the servers with apt.
 */
export default defineConfig({
  test: {
    ...PATIENT,
    name: "boot",
    root: import.meta.dirname,
    include: ["**/*.test.ts"],
    pool: "forks",
    maxWorkers: 3,
    maxConcurrency: 4,
    // Only against a hang. Each wait in a test has a shorter limit, whose message says what did not happen.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: [...PATIENT.setupFiles, "./after-failure.ts"],
    globalSetup: ["./setup.ts"],
  },
});
