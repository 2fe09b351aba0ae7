/** Defines when a failing write to the API server is reported, and how often the patch of a failover is rehearsed. */

export const FAILED_WRITES = {
  /** A write that still fails after this time is reported. An election of etcd or a webhook's restart is shorter. */
  reportAfterMs: 5000,
  /** A write that is not tried again for this long is no longer needed. The slowest retry comes after a minute. */
  forgetAfterMs: 90_000,
  /** If the master Service cannot be moved for this long, the role moves to the pod that the Service selects. */
  returnRoleAfterMs: 10_000,
} as const;

export const REHEARSAL = {
  /** The interval for a group whose last rehearsal has passed. */
  everyMs: 60_000,
  /** The interval after a refusal, and the shortest one while a planned change of master waits. */
  againMs: 2000,
  /** The limit for the routine rehearsals of all groups together: 40 in a minute. */
  pace: { atOnce: 40, everyMs: 1500 },
  /** A planned change relies on a passed rehearsal for this long. That covers its wait for kube-proxy. */
  validMs: 6000,
  /**
   * The switchover of a deleted master waits for a refused patch until this much of the grace period is left, and for at least
   * `leastShare` of it. Then the data must move, shortly before the preStop hook would switch over by itself.
   */
  grace: { reserveMs: 30_000, leastShare: 0.2 },
} as const;
