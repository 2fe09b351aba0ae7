/** Defines the time limits for choosing a master: in a failover, after a total outage, and in a new group. */

/** A failover: the master is lost, and redis-ha or Sentinel promotes a replica. */
export const FAILOVER = {
  /**
   * How long to wait for a replica that stopped answering when the master was lost: it may have the newest data
   * (docs/design/failover.md). TCP repeats lost packets after 0.2, 0.4 and 0.8 s.
   */
  silentReplicaMs: 1000,
  /** The maximum total wait for silent replicas in one failover. Replicas can go silent one after another. */
  silentReplicasInAllMs: 3000,
  /**
   * redis-ha can choose a master only while a majority of the sentinels and one Redis answer. If too few servers answer
   * for this long, timers such as `silentReplicaMs` restart when the servers return (docs/design/data.md).
   */
  majorityGapMs: 3000,
  /**
   * A replica is stale if its link broke more than this long before the loss of the master. Another server may then
   * have newer data.
   */
  staleReplicaMs: 15_000,
  /** redis-ha reports a master that has not answered for this long. Before that, a reconnect may still succeed. */
  reportMs: 1000,
  /** How long a failover waits for a restarting master that makes no progress. The kubelet's third back-off is 40 s. */
  restartMs: 60_000,
  /** A master that ends twice within this time loses its role. The kubelet's back-off remembers a crash just as long. */
  crashAgainMs: 600_000,
  /** How long the master of a new revision may be unready before its role goes back to an older pod. A long script takes less. */
  unreadyMs: 15_000,
  /** A master that was silent for more than `mostMs` of `windowMs` gets a Warning (handlers/decide/diagnosis/stalling.ts). */
  stalls: { windowMs: 30_000, mostMs: 15_000 },
  /** How long a failover waits for missing sentinels, or for their replacements, before it does without them or asks a person. */
  missingVotersMs: 15_000,
  /** How long a person should wait after a forced deletion, which may let the group fail over. More than `missingVotersMs`. */
  afterDeletionMs: 20_000,
  /** How long a sentinel may take to vote. It first writes the vote to a file, and the disk may be busy. */
  voteMs: 400,
  /** A majority of the sentinels should accept a new master within this time. Measured: 2–9 ms, with an fsync. */
  agreeMs: 600,
  /** How long redis-ha expects a new master after Sentinel has announced the start of a promotion (the hint). */
  hintMs: 3000,
  /** How long a master that Sentinel is replacing stays paused. Each round renews the pause until `hintMs` is over. */
  pauseMs: 1500,
  /** The delay before a promotion is retried. It depends on the previous attempt. */
  nextTryMs: {
    /** The promotion was refused, usually because a sentinel or another pod of the handlers is already promoting. */
    refused: 150,
    /** redis-ha tried to promote a replica itself, and failed. No result is pending, so the delay is short. */
    votes: 150,
    /** redis-ha sent SENTINEL FAILOVER. The promotion takes up to 0.3 s, and the other sentinels see it 1 s later. */
    sentinel: 3000,
    /** All attempts failed, so let Sentinel elect a master. This time is added to down-after + 2 × failover-timeout. */
    election: 5000,
  },
  /**
   * The polling interval while redis-ha checks whether a sentinel has won an election. A sentinel counts its votes
   * every 100 ms, so this interval is slightly longer.
   */
  countVotesMs: 120,
} as const;

/** The choice of a master after a total outage (handlers/decide/recovery/recover.ts). See also `recovery-wait`. */
export const RECOVERY = {
  /** during a password change: how long after a server's first answer a recovery waits at most for the sentinels' logins */
  loginsMs: 3000,
  /**
   * How long to wait when a volume has no pod. A short gap is normal: a StatefulSet creates the replacement only after
   * the old pod is gone.
   */
  volumeWithoutPodMs: 5000,
  /**
   * How long to wait before reporting that the last master does not answer. A restarted node needs time to become
   * reachable.
   */
  reportMs: 5000,
  /**
   * How long to wait for Redis to start in a pod without a volume. The longer `recovery-wait` applies instead if
   * requests to that Redis time out. It also applies if the group may need the pod's data files, as in an emptyDir.
   */
  pendingMs: 5000,
  /**
   * How long a group that was stopped waits for one more pod to start, although its last master is back. That pod's volume
   * may have restored data, and a cloud needs some time to attach it.
   */
  podStartMs: 60_000,
  /** How much the time of a stop, which is from the clock of a node, may be behind the times on the master Service. */
  sameStopMs: 5000,
  /** Files whose last writes are this close ended in the same outage. The clocks of their nodes can differ. */
  sameOutageMs: 60_000,
} as const;

/** The choice of the first master of a group (handlers/decide/recovery/bootstrap.ts). */
export const BOOTSTRAP = {
  /**
   * How long to wait for the preferred first master before another pod is chosen. The pods do not start at the same
   * moment, and the preferred pod may never start.
   */
  preferredMs: 8000,
  /**
   * How long to wait for more pods after the newest pod was created. A StatefulSet may start its pods one by one, and
   * the next pod may have newer data.
   */
  nextPodMs: 15_000,
} as const;

/** The answer to what a change of master has lost (handlers/decide/losses). */
export const LOSSES = {
  /** A longer bound gets a Warning. */
  warnMs: 5000,
  /** A longer bound is given as a point in time. */
  asDurationMs: 60_000,
  /** What an append-only file can lack, by `appendfsync`. With `no`, Linux writes it to the disk within 30 s by default. */
  unsyncedMs: { everysec: 2000, no: 30_000 },
  /** The tolerance when the time of a snapshot is compared with the clock of the handlers. */
  clockSkewMs: 2000,
} as const;
