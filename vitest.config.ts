import { defineConfig } from "vitest/config";
import { AloneLast } from "./scripts/testing/file-order.ts";
import { PATIENT } from "./test/wait-limit.ts";

/** Tests that simulate hundreds of groups. They take minutes of CPU time, so they form a project of their own. */
const SIMULATIONS = "test/simulation/{accepted,crash-loop,growth,lasting,regressions,seeds,stalling}.test.ts";

/** Tests that start the redis-ha server or the guard as a separate process. They take minutes. */
const PROCESSES = "test/unit/**/*process.test.ts";

/** The limits are only there against a hang. Some tests compute for 15 s, and a busy machine makes that ten times as long. */
const UNIT = { ...PATIENT, setupFiles: [...PATIENT.setupFiles, "test/seed.ts"], testTimeout: 300_000, hookTimeout: 300_000 };
const UNIT_FILES = "test/{unit,scenarios,simulation}/**/*.test.ts";
const SHARED_PROCESS = {
  ...UNIT,
  isolate: false,
  // Node loads the files itself, as it does for the program. That takes a quarter less CPU time than Vite's loader.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: [...UNIT.setupFiles, "test/shared-process.ts"],
};

/**
 * Most unit files take less time than loading their modules, so they share a process. These get their own.
 * test/shared-process.ts fails a file that is missing here.
 */
const OWN_PROCESS = [
  // They replace a module, or one of its exports.
  "bench/failover",
  "cli/install-forbid",
  "demo/ways",
  "handlers/background",
  "handlers/cut",
  "handlers/memory-budget",
  "handlers/selecting-services",
  "model/settings",
  // They count the objects or measure the memory of the process.
  "handlers/abandoned",
  "handlers/group-tls",
  "handlers/held-services",
].map((name) => `test/unit/${name}.test.ts`);

/** `npm run check` needs only Node, on any system. These unit files need more, and form the stage `linux`. */
const NEED_LINUX = [
  // They start a real server.
  "handlers/{address-owner,ask-plain-server,link,link-tls,plain-redis,read-member,stuck-replicas,tls-interruption}",
  // They use loopback addresses besides 127.0.0.1.
  "handlers/last-facts",
  "webhook/{connections,handshakes,namespaces,slow-reviews,turns}",
  // They need /proc, script, flock and curl, or gcc.
  "handlers/tls-supervisor",
  "kube/keep-alive",
  "cli/like-kubectl",
  "demo/download",
  "pool/grant",
  // It compares the pins with the project's own Node, which only Linux gets.
  "release/pins",
].map((name) => `test/unit/${name}.test.ts`);

/** These unit files take about 10 s or more each. Only `npm test -- --all` runs them, so that the smaller sizes stay quick. */
const SLOW = [
  "scenarios/other-applications",
  "simulation/{password-outage,replay,simulation}",
  "unit/archive/format",
  "unit/certs/{group-certificate,keeper}",
  "unit/cli/inject-input",
  "unit/handlers/{adopt,handover,tls-bundle}",
  "unit/kube/lease",
  "unit/pool/allocation",
  "unit/runner/failures",
  "unit/webhook/{fuzz,gate,properties}",
].map((name) => `test/${name}.test.ts`);

/** How many clusters run the cluster tests side by side (docs/design/kubernetes.md). */
const CLUSTERS = Number(process.env.REDIS_HA_E2E_CLUSTERS ?? 2);

/**
 * `npx vitest run --project unit` runs one of these projects. scripts/testing/stages.ts names those of `npm test`, and
 * scripts/testing/suite.ts those that run before a release.
 */
export default defineConfig({
  test: {
    // Unit tests mostly wait, so three can run in parallel. Most other projects run one file at a time.
    maxWorkers: 3,
    sequence: { sequencer: AloneLast },
    projects: [
      {
        test: {
          ...SHARED_PROCESS,
          name: "unit",
          include: [UNIT_FILES],
          exclude: [PROCESSES, SIMULATIONS, ...OWN_PROCESS, ...NEED_LINUX, ...SLOW],
        },
      },
      { test: { ...SHARED_PROCESS, name: "slow-unit", include: SLOW } },
      { test: { ...UNIT, name: "unit-isolated", include: OWN_PROCESS } },
      { test: { ...UNIT, name: "linux", include: NEED_LINUX } },
      { test: { ...UNIT, name: "kubectl", include: ["test/kubectl/*.test.ts"] } },
      { test: { name: "npm", include: ["test/fresh/npm.test.ts"], testTimeout: 600_000, hookTimeout: 120_000 } },
      {
        test: {
          ...SHARED_PROCESS,
          name: "simulation",
          include: [SIMULATIONS],
          // `npm test` runs these at the lowest priority, so a test can wait long for the CPU.
          testTimeout: 4_500_000,
          hookTimeout: 4_500_000,
        },
      },
      {
        test: {
          ...PATIENT,
          name: "process",
          include: [PROCESSES],
          fileParallelism: false,
        },
      },
      {
        test: {
          ...PATIENT,
          name: "page",
          include: ["test/page/**/*.test.ts"],
          fileParallelism: false,
          testTimeout: 300_000,
          // The first run installs Chromium.
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: "hostile",
          include: ["test/hostile/**/*.test.ts"],
          fileParallelism: false,
          testTimeout: 300_000,
        },
      },
      {
        test: {
          name: "archive",
          include: ["test/archive/*.test.ts"],
          env: { AWS_EC2_METADATA_DISABLED: "true" },
          // The first run downloads the servers and the stores.
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
      "test/boot/vitest.config.ts",
      {
        test: {
          name: "cert-manager",
          include: ["test/cert-manager/**/*.test.ts"],
          globalSetup: ["test/e2e/lib/setup.ts"],
          // The set-up starts a cluster for each worker.
          maxWorkers: 1,
          testTimeout: 600_000,
        },
      },
      {
        test: {
          name: "release",
          include: ["test/release/**/*.test.ts"],
          fileParallelism: false,
          testTimeout: 900_000,
          hookTimeout: 900_000,
        },
      },
      {
        test: {
          name: "install",
          include: ["test/install/*.test.ts"],
          // Each file starts its own cluster.
          maxWorkers: CLUSTERS,
          maxConcurrency: 2,
          testTimeout: 900_000,
          hookTimeout: 600_000,
        },
      },
      {
        test: {
          name: "life",
          include: ["test/life/*.test.ts"],
          // The first run makes the images.
          hookTimeout: 1_800_000,
        },
      },
      "test/protocol/vitest.config.ts",
      "test/conformance/vitest.config.ts",
      {
        test: {
          name: "cluster",
          include: ["test/e2e/**/*.test.ts"],
          globalSetup: ["test/e2e/lib/setup.ts"],
          setupFiles: ["test/e2e/lib/file-lock.ts"],
          // Each worker has its own cluster, because tests stop nodes and the handlers (docs/design/kubernetes.md).
          maxWorkers: CLUSTERS,
          // Load the modules once for each worker. Loading them for each file would cost a second each time.
          isolate: false,
          // Applies only to tests that are marked with `concurrent`.
          maxConcurrency: 2,
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
    ],
  },
});
