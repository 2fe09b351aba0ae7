/**
 * A monotonic clock for durations and timeouts, in ms since 1970. It does not jump when an administrator or NTP sets
 * the machine's clock. To compare with timestamps of Kubernetes objects, use `Date.now` instead.
 */
export const steadyNow = (): number => Math.floor(performance.timeOrigin + performance.now());
