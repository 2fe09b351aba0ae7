/**
 * Predicts when kube-proxy can apply a change without delay (ADR 0016). Pure. After each sync, kube-proxy waits for
 * minSyncPeriod (1 s), and defers changes to the next sync (BoundedFrequencyRunner). A change of any non-headless
 * EndpointSlice causes a sync. A change of a Service's selector or annotations alone does not.
 */
import { PROXIES } from "../../model/timing.ts";

/**
 * The predicted state of kube-proxy for one assumed duration of a sync, computed from the changes of EndpointSlices.
 * All times are in ms, by the same clock.
 */
interface Runner {
  /** the duration of a sync and of the wait after it */
  readonly periodMs: number;
  readonly busyUntil: number;
  /** a change waits until `busyUntil`; then kube-proxy syncs and is busy for another period */
  readonly deferred: boolean;
}

/** The state of kube-proxy, for each possible duration of a sync. */
export type ProxySchedule = readonly Runner[];

/** Without any information, assume that kube-proxy has just begun a sync. */
export const unknownSchedule = (at: number): ProxySchedule =>
  PROXIES.syncMs.map((syncMs) => began({ periodMs: PROXIES.minSyncMs + syncMs, busyUntil: at, deferred: false }, at));

const began = (runner: Runner, at: number): Runner => ({ ...runner, busyUntil: at + runner.periodMs, deferred: false });

/** The schedule after an EndpointSlice changed at `at`, which must not be earlier than the last noted change. */
export function afterChange(schedule: ProxySchedule, at: number): ProxySchedule {
  return schedule.map((before) => {
    const now = before.deferred && before.busyUntil < at ? began(before, before.busyUntil) : before;
    return at < now.busyUntil ? { ...now, deferred: true } : began(now, at);
  });
}

/** The time from which kube-proxy applies a change at once, if nothing else changes before. */
export function freeAt(schedule: ProxySchedule): number {
  const ends = schedule.map(({ busyUntil, deferred, periodMs }) => (deferred ? busyUntil + periodMs : busyUntil));
  return Math.max(...ends) + PROXIES.lagMs;
}
