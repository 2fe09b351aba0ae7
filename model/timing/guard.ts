/**
 * Defines the time limits of the guard (docs/guard.md, docs/design/failover.md). `npm run manifests` copies them to C and shell. The
 * guards of a group exchange heartbeats. A peer's silence is measured from the last acknowledged heartbeat.
 */
export const GUARD = {
  /** The time between two heartbeats. */
  tickMs: 100,
  /**
   * When the master has been silent for this long, the guard of another pod makes the handlers query the master. If the
   * master is lost, that query has already timed out when `lostMs` is reached.
   */
  lateMs: 300,
  /**
   * The master's guard pauses writes when too many peers have been silent for this long. A single lost packet causes
   * only 200 ms of silence.
   */
  isolatedMs: 500,
  /**
   * When the master has been silent for this long, the guards of the other pods shorten down-after to speed up the
   * failover. This time is longer than `isolatedMs`, so the master has already paused writes.
   */
  lostMs: 800,
  /**
   * A master that stays cut off or stopped for this much longer becomes a replica. A shorter fault costs only a pause.
   * After a longer wait the partition could end, and Sentinel could elect the master, before it has stepped down.
   */
  resignAfterMs: 1000,
  /** How often a replica's guard reads its link. The master refuses writes until a full copy has been noticed. */
  replicaCheckMs: 300,
  /** The guard raises min-replicas-to-write only on a server that has been the master for this long. */
  settledMs: 2000,
  /** While a server is kept out of elections, its guard asks the sentinels at least this often whether that can end. */
  verdictMaxMs: 3000,
  /**
   * The handlers leave the short down-after alone while the sentinel's PING has had no answer for this long. A sentinel
   * pings every 500 ms, so its PING is at least this old at `lostMs`.
   */
  unansweredMs: 200,
  /**
   * The guard disconnects from a peer that has been silent for this long. By then the default down-after has passed.
   */
  closeMs: 5000,
  /**
   * After `closeMs`, the guard keeps down-after short if the sentinel's PING to the master has been pending this long.
   * The value is below `closeMs`, because the sentinel may send that PING up to 1 s after the master went silent. The
   * rule applies only if the configured down-after is longer than `closeMs`.
   */
  stillLostMs: 3500,
  /** A master that has been frozen by a signal, such as SIGSTOP, for this long is replaced. */
  stoppedMs: 1000,
  /**
   * If a server has been computing or waiting for its disk for this long, the guard sends a PING. The server counts as
   * busy if it does not reply within 1 s.
   */
  workingMs: 1000,
  /**
   * How long a server stays marked as busy after it has missed the guard's PING (see `workingMs`). Meanwhile a busy
   * master's down-after stays raised, so that the sentinels have time to get a reply.
   */
  busyMs: 3000,
  /**
   * The guard raises down-after for a busy master, and normally restores it. In case the guard has died, the handlers
   * restore down-after once the master has been answering for this long.
   */
  restoreMs: 10_000,
  /** How often the guard renews a pause, and checks whether the sentinel names another master. */
  repeatMs: 200,
  /**
   * After a connection to a peer has closed, the guard waits this long before it refreshes its list of peers. A
   * failover may be in progress, and the refresh would compete with it for the CPU.
   */
  refreshDelayMs: 500,
  /** The length of one CLIENT PAUSE. */
  pauseMs: 1000,
  /** down-after for a lost or stopped master, and for a busy master. The final digit 1 shows that the guard set it. */
  downAfterMs: { lost: 501, busy: 30_001 },
} as const;
