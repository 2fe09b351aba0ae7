import { defineConfig } from "vitest/config";

/**
 * Tests how the handlers use Sentinel's internal protocol, against real servers of every supported version. The first
 * run downloads the servers with apt.
 */
export default defineConfig({
  test: {
    name: "protocol",
    root: import.meta.dirname,
    include: ["**/*.test.ts"],
    pool: "forks",
    testTimeout: 40_000,
    hookTimeout: 180_000,
    globalSetup: ["../boot/setup.ts"],
  },
});
