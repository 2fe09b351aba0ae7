/** A group without a master: failover, recovery after a total outage, and the first master. */

/** A failover: the master is lost, and redis-ha or Sentinel promotes a replica. */
export const FAILOVER = {
  /**
   * How long to wait for a replica that stopped answering when the master was lost: it may have the newest data (ADR
   * 0052). TCP repeats lost packets after 0.2, 0.4 and 0.8 s.
   */
  silentReplicaMs: 1000,
  /** The longest total wait for silent replicas in one failover. `silentReplicaMs` can apply to each new silence. */
  silentReplicasInAllMs: 3000,
  /**
   * redis-ha can choose a master only while a majority of the sentinels and at least one Redis answer. After a gap of
   * this length in those answers, the waits for missing data start again from 0 (ADR 0073).
   */
  majorityGapMs: 3000,
  /**
   * A replica is stale if its link broke more than this long before the loss of the master. Another server may then
   * have newer data.
   */
  staleReplicaMs: 15_000,
  /** A silent master is reported after this time. By then a new attempt to connect has failed too. */
  reportMs: 1000,
  /** How long a sentinel may take to vote. It first writes the vote to a file, and the disk may be busy. */
  voteMs: 400,
  /** A majority of the sentinels should accept a new master within this time. Measured: 2–9 ms, with an fsync. */
  agreeMs: 600,
  /** After Sentinel's event that a promotion has begun (the hint), redis-ha expects the promotion for this long. */
  hintMs: 3000,
  /** How long a master that Sentinel is replacing stays paused. Each round renews the pause until `hintMs` is over. */
  pauseMs: 1500,
  /** The wait before the next try of a promotion, by what happened in the last try. */
  nextTryMs: {
    /** Another replica of redis-ha or a sentinel is promoting. */
    refused: 150,
    /** redis-ha tried to promote a replica itself. The try has ended, so there is no result to wait for. */
    votes: 150,
    /** SENTINEL FAILOVER promotes within 0.3 s, and the other sentinels learn of it a second later. */
    sentinel: 3000,
    /** Time for Sentinel's own election, in addition to down-after and 2 × failover-timeout. */
    election: 5000,
  },
  /** A sentinel that asks for votes counts them every 100 ms. After this time it has counted all votes already sent. */
  countVotesMs: 120,
} as const;

/** The choice of a master after a total outage (handlers/policies/recover.ts). See also `recovery-wait`. */
export const RECOVERY = {
  /**
   * How long to wait for the next pod of a volume. A StatefulSet creates that pod only after the former pod is gone.
   */
  volumeWithoutPodMs: 5000,
  /** A silent last master is reported after this time: a restarted node is not reachable at once. */
  reportMs: 5000,
  /**
   * How long to wait for a pod that has no volume and whose Redis is not up. The longer `recovery-wait` applies if that
   * Redis times out, or if the pod may hold data files that the group needs, such as in an emptyDir.
   */
  pendingMs: 5000,
} as const;

/** The choice of the first master of a group (handlers/policies/bootstrap.ts). */
export const BOOTSTRAP = {
  /**
   * How long to wait for the preferred first master before another pod is chosen. The pods do not start at the same
   * moment, and the preferred pod may never start.
   */
  preferredMs: 8000,
  /**
   * A StatefulSet that starts its pods one by one creates the next pod well within this time after the previous one.
   */
  nextPodMs: 15_000,
} as const;
