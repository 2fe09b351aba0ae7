/**
 * The guard: a program in each pod that tells a lost master from a busy one (docs/guard.md, ADR 0093). docker/guard.c
 * and the boot scripts have copies of these limits. Silence is measured from the last acknowledged heartbeat.
 */
export const GUARD = {
  /** The time between two heartbeats. */
  tickMs: 100,
  /**
   * After this silence, the guard of another pod makes the handlers query the master. The query starts this early so
   * that, for a lost master, it times out before `lostMs` is reached.
   */
  lateMs: 300,
  /** After this silence, the master's guard pauses writes. A single lost packet causes only 200 ms of silence. */
  isolatedMs: 500,
  /**
   * After this silence, the guard of another pod shortens down-after of its own sentinel. This time is longer than
   * `isolatedMs`, so the master is paused by then.
   */
  lostMs: 800,
  /** After this silence, the guard closes the connection. By then the default down-after has passed. */
  closeMs: 5000,
  /**
   * For groups whose down-after is longer than `closeMs`. After `closeMs`, the short down-after stays while the
   * sentinel's PING has had no answer for this long. The sentinel sends that PING up to 1 s after the silence began.
   */
  stillLostMs: 3500,
  /** A server that a signal has stopped for this long is replaced. */
  stoppedMs: 1000,
  /**
   * If a server has been computing or waiting for its disk for this long, the guard sends a PING. The server counts as
   * busy if it does not reply within 1 s.
   */
  workingMs: 1000,
  /**
   * A server counts as busy for this long after it has failed to answer the guard's PING (see `workingMs`). The
   * sentinels need this time to get a reply from the server before down-after returns to its usual value.
   */
  busyMs: 3000,
  /**
   * The handlers reset a down-after of `downAfterMs.busy` once the master has answered for this long. The guard usually
   * resets the value earlier, but the guard may have died.
   */
  restoreMs: 10_000,
  /** How often the guard renews a pause, and checks whether the sentinel names another master. */
  repeatMs: 200,
  /** After a connection has closed, the guard waits this long to read its peers, which would slow a failover down. */
  failoverMs: 500,
  /** The length of one CLIENT PAUSE. */
  pauseMs: 1000,
  /** down-after for a lost or stopped master, and for a busy master. The final digit 1 shows that the guard set it. */
  downAfterMs: { lost: 501, busy: 30_001 },
} as const;
