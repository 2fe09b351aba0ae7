/** Finds out why a pod became the master, using the master record and the timeline of the change. */
import { REASON, type Reason } from "../reasons.ts";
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
  return changes.find(({ to, startedAt }) => {
    const started = Date.parse(startedAt);
    return to === record.pod && started >= since - NEAR_MS.before && started <= since + NEAR_MS.after;
  });
}
