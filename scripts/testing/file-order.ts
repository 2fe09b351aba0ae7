/** Changes Vitest's order of test files: the longest come first, and those that run alone come last. */
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

/**
 * These files of test/e2e run alone, in this order.
 * The first two choose the address of a node's next pod.
 * In `guard-pause` only the guard may cause the failover, and its peers do not rely on a guard that waits for the CPU.
 * The admissions of `webhook-rollout` fill both cores, and a webhook without CPU time fails its readiness probe.
 * The tests of rights are last, because they check the API requests of the whole run against the RBAC rules.
 */
const ALONE = ["address-reuse", "strangers", "guard-pause", "webhook-rollout", "rights", "rights-used"];

/** These files take longest. They begin first, so that the parallel test clusters finish at about the same time. */
const LONG = [
  "alerts",
  "password-steps-failover",
  "own-file",
  "pool-rules",
  "advice-protection",
  "guides-on-examples",
  "archive",
  "life",
  "total-outage",
  "versions",
  "sentinels",
  "guides",
  "separate-handlers",
  "users",
  "leave-group",
  "three-deployments",
  "password-steps",
  "slow-stop",
  "team",
  "full-cache",
];

/** Without earlier timings, Vitest begins with the largest files. These are small, but compute for long. */
const SIMULATED = "/test/simulation/";

const indexIn = (names: readonly string[], path: string): number =>
  names.findIndex((name) => path.endsWith(`/test/e2e/${name}.test.ts`));

export const runsAlone = (path: string): boolean => indexIn(ALONE, path) >= 0;

export const isLong = (path: string): boolean => indexIn(LONG, path) >= 0 || path.includes(SIMULATED);

/** A file with a lower number begins earlier. */
const positionOf = (path: string): number => (isLong(path) ? -2 : indexIn(ALONE, path));

export class AloneLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => positionOf(a.moduleId) - positionOf(b.moduleId));
  }
}
