/**
 * Records the steps of a change of master and their times in a timeline. The most recent timelines are stored on the
 * master Service, so they survive a restart of redis-ha.
 */

import pRetry from "p-retry";
import type { Kube } from "../../kube/client.ts";
import { isConflict } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { readPart } from "../../kube/read-part.ts";
import type { Service } from "../../kube/types.ts";
import { steadyNow } from "../../model/clock.ts";
import type { GroupId } from "../../model/facts.ts";
import { MARK } from "../../model/names.ts";
import { mergeTimelines, packTimelines, type Timeline, type TimelineStep, unpackTimelines } from "../../model/status/timeline.ts";

export type { Timeline };

/** A timeline that is not complete yet. */
type Running = { -readonly [Key in "to" | "outcome"]: Timeline[Key] } & Omit<Timeline, "to" | "outcome" | "steps"> & {
    readonly steps: TimelineStep[];
  };

export class Stopwatch {
  readonly #start: number;
  readonly timeline: Running;

  /** @param since when the change began, by `steadyNow`; default: now */
  constructor(kind: Timeline["kind"], cause: string, from: string, since = steadyNow()) {
    const ageMs = Math.max(0, steadyNow() - since);
    this.#start = performance.now() - ageMs;
    this.timeline = {
      kind,
      cause,
      startedAt: new Date(Date.now() - ageMs).toISOString(),
      from,
      to: "",
      outcome: "running",
      steps: [],
    };
  }

  /**
   * Records that a step was reached now; returns the ms since the start. Crash tests stop the process here
   * (test/e2e/lib/inspect).
   */
  mark(step: string): number {
    const ms = Math.round((performance.now() - this.#start) * 10) / 10;
    this.timeline.steps.push({ step, ms });
    return ms;
  }

  get elapsedMs(): number {
    return Math.round(performance.now() - this.#start);
  }

  /** The steps with their ms since the start, such as `voted 2, promoted 3, agreed 9 ms`. */
  text(): string {
    return `${this.timeline.steps.map(({ step, ms }) => `${step} ${ms}`).join(", ")} ms`;
  }
}

const TRIES = 4;

/**
 * Adds a timeline to those on the Service (docs/design/kubernetes.md). Does nothing if the Service has no master record, because
 * redis-ha then no longer manages the Service. Rejects if the Service cannot be read or written.
 */
export async function keepTimeline(kube: Kube, group: GroupId, service: string, timeline: Timeline): Promise<void> {
  const path = PATH.services(group.namespace, service);
  const add = async (): Promise<void> => {
    const patch = await readPart(kube, path, ({ metadata }: Service) => {
      if (metadata?.annotations?.[MARK.master] === undefined) return undefined;
      const all = mergeTimelines([timeline], unpackTimelines(metadata.annotations[MARK.timelines]));
      return { metadata: { resourceVersion: metadata.resourceVersion, annotations: { [MARK.timelines]: packTimelines(all) } } };
    });
    if (patch !== undefined) await kube.mergePatch(path, patch);
  };
  await pRetry(add, { retries: TRIES - 1, minTimeout: 0, shouldRetry: ({ error }) => isConflict(error) });
}
