/**
 * Time limits for a planned change of master (docs/design/switchover.md): within the group (hand-over), from a plain Redis
 * (adoption), or back to it (release). A hand-over waits for these events in order, at most about 45 s in total:
 * 1. kube-proxy is idle: `PROXIES.waitMs`, 5 s (routing.ts). Writes are paused only after this wait.
 * 2. A replica catches up (`catchUpMs`, 1.5 s) and is promoted: `promoteWithinMs`, 4 s for both.
 * 3. The sentinels accept the new master: `FAILOVER.agreeMs`, 0.6 s (failover.ts).
 * 4. The new master has its replicas: `attachMs`, 0.5 s.
 * 5. The Service is patched: `ROUTING.patchMs`, 31 s (routing.ts).
 * 6. The endpoints show the new master: `ROUTING.waitMs`, 3 s (routing.ts).
 * 7. kube-proxy applies the endpoints: `ROUTING.proxyLagMs`, always 30 ms (routing.ts). Clients write again.
 * 8. No client returns to the old master: `ROUTING.drainMs`, usually 1.5 s (routing.ts).
 * 9. The old master is demoted: `demoteMs`, 2 s. This step begins at most `retireMs`, 5 s, after step 4.
 * If Sentinel promotes the replica instead of redis-ha, the promotion has its own limits: `bySentinelMs`, 1 s + 2.5 s.
 */
export const TRANSFER = {
  /** The time that job workers get to return their jobs before the pause. */
  workersMs: 400,
  /** After this time they take new jobs, so a change that was delayed makes them leave again. */
  workersAwayMs: 1000,
  /** How often that happens before one try. Slow rounds must not put the change off for ever. */
  dismissals: 2,
  /** The pause of writes before a hold (`holdMs`), and the pause of a fence. Each retry of a demotion renews it. */
  pauseMs: 10_000,
  /**
   * The pause of a master that is about to be replaced: a year. Only this pause keeps the old master from taking
   * writes, so it must outlast any outage of the handlers. Sentinel does not demote a paused server.
   */
  holdMs: 365 * 24 * 3_600_000,
  /** How long a fenced master with lost writes waits before its full sync. Its guard asks for its role every 0.3 s. */
  keepFilesMs: 1000,
  /** How long the new master may wait for a replica's partial resync. It usually takes a few ms. */
  attachMs: 500,
  /**
   * The longest time for which the old master stays a master after the promotion. Sentinel would demote it after 8 s,
   * and a late Service must not keep the group one replica short.
   */
  retireMs: 5000,
  /** Meanwhile redis-ha checks at this interval that the new master's backlog still allows a partial resync. */
  backlogPollMs: 20,
  /** How long a replica may take to reach the offset of the paused master. On a healthy link it takes under 1 ms. */
  catchUpMs: 1500,
  /**
   * The promotion must begin this long after the first pause of writes at the latest. If redis-ha promotes the replica
   * itself, it must also end by then.
   */
  promoteWithinMs: 4000,
  /** Time limits for the answer to SENTINEL FAILOVER, and for the promotion. An idle Sentinel promotes in 290 ms. */
  bySentinelMs: { answer: 1000, promotion: 2500 },
  /** How long to wait for one answer. A server that was stopped for a while first works through its backlog. */
  answerMs: 500,
  /** How long a demotion is retried. The old master then stays paused, and a later round tries again. */
  demoteMs: 2000,
  /** Limits for a release, which must restore the Service's original selector while writes are still paused. */
  giveBackMs: {
    /** The deadline for retries, counted from the start of the pause. A retry starts only if it can end by then. */
    sincePause: 7000,
    /** The time limit of one request. Each try makes two requests. */
    request: 1500,
  },
  /** A server that still runs this long after its grace period is not being stopped any more, as after a kubelet's restart. */
  stopCalledOffMs: 30_000,
  /** The delay before a failed hand-over is tried again. */
  nextTryMs: 1000,
  /**
   * The timeout for reading the offsets of both masters before a second master is demoted. The offsets show how many
   * bytes are lost. A server that was frozen answers slowly at first.
   */
  fenceOffsetsMs: 600,
  /** Before a pause ends, the sentinels are asked once more if their answers took longer than this. */
  freshMs: 100,
} as const;
