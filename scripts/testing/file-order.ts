/** Changes Vitest's order of test files: the longest come first, and those that run alone come last. */
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";
import { readDurations } from "./durations.ts";

/**
 * The files of test/e2e whose names begin like this run alone, in this order.
 * The first two choose the address of a node's next pod.
 * In `guard-pause` only the guard may cause the failover, and its peers do not rely on a guard that waits for the CPU.
 * The admissions of `webhook-rollout` fill both cores, and a webhook without CPU time fails its readiness probe.
 * Journeys with their clients, Prometheus and a browser fill them too. Beside another file each step takes four times as long.
 * The tests of rights are last, because they check the API requests of the whole run against the RBAC rules.
 */
const ALONE = ["address-reuse", "strangers", "guard-pause", "webhook-rollout", "journeys/", "rights.", "rights-used"];

const DURATIONS = readDurations();

/** The seconds of a test file; 0 for a fast or new one. */
export const durationOf = (path: string): number => DURATIONS[path.slice(path.lastIndexOf("/test/") + 1)] ?? 0;

const indexIn = (names: readonly string[], path: string): number => names.findIndex((name) => path.includes(`/test/e2e/${name}`));

export const runsAlone = (path: string): boolean => indexIn(ALONE, path) >= 0;

/** A file with a lower number begins earlier. The longest begin first, so that the workers finish at about the same time. */
const positionOf = (path: string): number => (runsAlone(path) ? 1 + indexIn(ALONE, path) : -durationOf(path));

export class AloneLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => positionOf(a.moduleId) - positionOf(b.moduleId));
  }
}
