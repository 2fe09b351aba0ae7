/**
 * A planned change of master: hand-over, adoption and release (ADR 0005, ADR 0068). The waits of a hand-over by votes:
 * `PROXIES.waitMs`, `equalMs`, `FAILOVER.voteMs`, `equalMs` again, `FAILOVER.agreeMs`, `demoteMs`, `ROUTING.patchMs`
 * (31 s) and `ROUTING.waitMs`. At most 45 s in all, with paused writes from `equalMs` on. See also `bySentinelMs`.
 */
export const TRANSFER = {
  /**
   * The length of the CLIENT PAUSE that begins directly before the promotion. This pause outlasts all steps up to the
   * first try to demote the old master. Each further try renews the pause. A hand-over begins with an earlier, shorter
   * pause (`firstPause` in handlers/act/transfer.ts).
   */
  pauseMs: 10_000,
  /** How long a replica may take to reach the offset of the paused master. On a healthy link it takes under 1 ms. */
  equalMs: 1500,
  /**
   * The time limit from the first pause of writes until the promotion begins. If redis-ha promotes the replica itself,
   * the promotion must also end within this limit. The first pause (`firstPause`) lasts at most this long.
   */
  promoteWithinMs: 4000,
  /** Time limits for the answer to SENTINEL FAILOVER, and for the promotion. An idle Sentinel promotes in 290 ms. */
  bySentinelMs: { answer: 1000, promotion: 2500 },
  /** How long to wait for one answer. A server that was stopped for a while first works through its backlog. */
  answerMs: 500,
  /** How long to repeat the demotion of the old master. */
  demoteMs: {
    /** Short, because the Service moves only after these tries, and a stopped server must not delay that for long. */
    handover: 1000,
    /** After this time the adoption is undone. */
    adopt: 2000,
    /** Long enough that the pod of the old master usually ends first. */
    release: 20_000,
    /**
     * If the first tries (`handover` or `release`) have not demoted the old master, redis-ha keeps trying in the
     * background for this long. After that, the policy `fence` demotes the old master.
     */
    late: 30_000,
    /**
     * The limit for the policy `fence`, which demotes a second master. If the time runs out, the next round tries
     * again.
     */
    fence: 2000,
  },
  /** Limits for a release, which must restore the Service's original selector while writes are still paused. */
  giveBackMs: {
    /** The deadline for retries, counted from the start of the pause. A retry starts only if it can end by then. */
    sincePause: 7000,
    /** The time limit of one request. Each try makes two requests. */
    request: 1500,
  },
  /** The pause before the next try of a hand-over that failed. */
  nextTryMs: 1000,
  /** How long `fence` waits for the offsets of both masters. A server that was stopped answers slowly at first. */
  fenceOffsetsMs: 600,
  /**
   * The wait between two tries to lift the pause after a failed change. If the sentinels took longer than this to
   * answer, they are asked again: another server may have been promoted meanwhile.
   */
  resumeMs: 100,
} as const;
