/** Finds out why a pod became the master, using the master record and the timeline of the change. */
import { REASON, type Reason } from "../reasons.ts";
import type { MasterPeriod } from "./status.ts";
import type { Timeline } from "./timeline.ts";

const REASON_OF_KIND: Readonly<Record<string, Reason>> = {
  failover: REASON.FailedOver,
  handover: REASON.HandedOver,
  recovery: REASON.Recovered,
  bootstrap: REASON.Bootstrapped,
  sentinel: REASON.FailoverBySentinel,
};

/**
 * The reason to show for a change of master. The recorded reason MasterRouted only says that redis-ha changed the
 * selector of the Service. In that case the kind of the change, if known, gives a more exact reason.
 */
export function reasonOfChange(recorded: string, kind: string | undefined): string {
  const isKnown = kind !== undefined && Object.hasOwn(REASON_OF_KIND, kind);
  return recorded === REASON.MasterRouted && isKnown ? (REASON_OF_KIND[kind] ?? recorded) : recorded;
}

/** The reason to show for a master record. */
export const reasonOfPeriod = (period: MasterPeriod, changes: readonly Timeline[]): string =>
  period.isEmpty ? REASON.StartedEmpty : reasonOfChange(period.reason, timelineOfRecord(period, changes)?.kind);

export interface ChangeOutline {
  readonly kind: string;
  readonly cause: string;
}

const OUTLINES: ReadonlyMap<string, ChangeOutline> = new Map([
  [REASON.Bootstrapped, { kind: "bootstrap", cause: "the group started" }],
  [REASON.Adopted, { kind: "adoption", cause: "the group took over from a plain Redis" }],
  [REASON.HandedOver, { kind: "handover", cause: "a switchover was requested, or the master's pod or node was going away" }],
  [REASON.FailedOver, { kind: "failover", cause: "the master was lost" }],
  [REASON.FailoverBySentinel, { kind: "sentinel", cause: "the master was lost, and Sentinel elected a new one" }],
  [REASON.MasterRouted, { kind: "sentinel", cause: "the sentinels named a new master" }],
  [REASON.Recovered, { kind: "recovery", cause: "all pods were down" }],
  [REASON.PromotedByPerson, { kind: "failover", cause: "a user chose the master" }],
  [REASON.Restoring, { kind: "restore", cause: "a restore began" }],
  [REASON.Restored, { kind: "restore", cause: "the data was restored" }],
  [REASON.Following, { kind: "standby", cause: "the pod serves reads while the group follows its source" }],
  [REASON.RecordRestored, { kind: "sentinel", cause: "the master record was deleted, and the sentinels named this master" }],
]);

/** What the reason of a master record alone says about its change. */
export const outlineOf = (reason: string): ChangeOutline => OUTLINES.get(reason) ?? { kind: "unknown", cause: reason };

/**
 * The time window for matching a timeline to a master record, in ms around `record.since`. `before` is long because
 * several steps of a hand-over can wait. `after` allows for clock skew between two processes.
 */
const NEAR_MS = { before: 30_000, after: 2_000 } as const;

/** Returns the timeline of the change that made `record.pod` the master, or undefined if it is not in `changes`. */
export function timelineOfRecord(
  record: { readonly pod: string; readonly since: string },
  changes: readonly Timeline[],
): Timeline | undefined {
  const since = Date.parse(record.since);
  return changes.find(({ to, startedAt, steps }) => {
    const started = Date.parse(startedAt);
    // A failover is timed from the loss of the master, which can be hours before its first step.
    const patched = started + (steps.find(({ step }) => step === "patched")?.ms ?? 0);
    return to === record.pod && patched >= since - NEAR_MS.before && started <= since + NEAR_MS.after;
  });
}
