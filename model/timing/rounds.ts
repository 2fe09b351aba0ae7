/** The Lease of the leader, and the rounds that run on a timer. */

/** The Lease of redis-ha (kube/lease.ts). The process that holds the Lease is the leader. */
export const LEADERSHIP = {
  /** How long a silent holder keeps the Lease. Kubernetes counts in whole seconds. */
  leaseMs: 3000,
  /** How often the holder renews the Lease, and how long one try may take. One failed try does not lose the Lease. */
  renewMs: 1000,
  /** A holder that cannot renew the Lease stops acting this long before another process may take the Lease. */
  marginMs: 500,
  /**
   * A new leader disconnects the former master's clients only within this time after a change of master. By then those
   * clients were disconnected, or have reconnected.
   */
  inheritMs: 60_000,
} as const;

/** Rounds that run on a timer (handlers/group/schedule.ts, ADR 0080). They find changes that cause no event. */
export const ROUTINE = {
  /** A round is due this long after the last one. */
  roundMs: 1000,
  /**
   * A healthy group counts as calm after this time without an event or an action. A calm group may get few rounds, so
   * it could notice the end of a policy's wait late. Therefore this time is longer than most of those waits.
   */
  calmAfterMs: 15_000,
  /**
   * Groups wait for their routine round in one of two queues: `calm` for calm groups, `unsettled` for all others. Each
   * queue starts at most one round in this time.
   */
  everyMs: { calm: 25, unsettled: 20 },
  /**
   * `atOnce` groups may open their first connections at the same time. The next group starts when one of them is `ok`,
   * or after `turnMs`.
   */
  first: { atOnce: 8, turnMs: 250 },
  /**
   * The time between two reads of a group's Secrets: `least`, plus `forEachGroup` for each group that waits in the
   * queues, but at most `most`. The time grows with many groups to limit the requests to the API server.
   */
  secretMs: { least: 30_000, forEachGroup: 1000, most: 270_000 },
} as const;
