/**
 * Predicts when kube-proxy can apply a change without delay (docs/design/switchover.md). Pure. After each sync, kube-proxy waits for
 * minSyncPeriod (1 s), and defers changes to the next sync (BoundedFrequencyRunner). A change of any non-headless
 * EndpointSlice causes a sync. A change of a Service's selector or annotations alone does not.
 */
import { PROXIES } from "../../../model/timing.ts";

/** Models kube-proxy's sync loop with a fixed duration for each sync. All times are in ms and use the same clock. */
interface Runner {
  /** the duration of a sync and of the wait after it */
  readonly periodMs: number;
  readonly busyUntil: number;
  /** true: a change is queued, so kube-proxy starts another sync at `busyUntil` */
  readonly deferred: boolean;
}

/** The real duration of a sync is unknown, so the schedule has one model for each duration in PROXIES.syncMs. */
export type ProxySchedule = readonly Runner[];

/** Returns the initial schedule. It assumes that kube-proxy began a sync at the time `at`. */
export const unknownSchedule = (at: number): ProxySchedule =>
  PROXIES.syncMs.map((syncMs) => began({ periodMs: PROXIES.minSyncMs + syncMs, busyUntil: at, deferred: false }, at));

const began = (runner: Runner, at: number): Runner => ({ ...runner, busyUntil: at + runner.periodMs, deferred: false });

/** Updates the schedule for a change of an EndpointSlice. `at` is the time of the change, and must never decrease. */
export function afterChange(schedule: ProxySchedule, at: number): ProxySchedule {
  return schedule.map((before) => {
    const now = before.deferred && before.busyUntil < at ? began(before, before.busyUntil) : before;
    return at < now.busyUntil ? { ...now, deferred: true } : began(now, at);
  });
}

/** Returns the earliest time at which kube-proxy applies a change without delay, if no other change comes first. */
export function freeAt(schedule: ProxySchedule): number {
  const ends = schedule.map(({ busyUntil, deferred, periodMs }) => (deferred ? busyUntil + periodMs : busyUntil));
  return Math.max(...ends) + PROXIES.lagMs;
}
