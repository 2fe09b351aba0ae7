/** The wait for kube-proxy, the patch of the master Service, and the disconnection of clients. */

/** A planned change of master waits until kube-proxy on every node can apply it without delay (ADR 0016). */
export const PROXIES = {
  /** The default of minSyncPeriod: after a sync, kube-proxy applies nothing for this time. */
  minSyncMs: 1000,
  /**
   * Possible durations of one sync. The real duration is unknown and differs between nodes, and a few ms decide which
   * sync applies a change. So redis-ha computes the schedule of kube-proxy for each of these durations.
   */
  syncMs: [5, 10, 20, 40, 80, 120],
  /** kube-proxy may see a change this much later than redis-ha does. */
  lagMs: 30,
  /** The longest wait for a moment at which kube-proxy is idle. In a busy cluster that moment never comes. */
  waitMs: 5000,
  /** If a terminating master has a shorter grace period than this, the hand-over does not wait for kube-proxy. */
  shortGraceMs: 10_000,
  /**
   * The deletion of a pod changes EndpointSlices, which starts a sync of kube-proxy. redis-ha sees that change within
   * this time.
   */
  deletionMs: 500,
  /** A drain usually follows a cordon. Its evictions change EndpointSlices within this time. */
  evictionMs: 2000,
} as const;

/** From the patch of the master Service until no client is connected to the old master. */
export const ROUTING = {
  /**
   * The total time limit of the patch. If an admission webhook does not answer, the API server delays every write by up
   * to 30 s (`timeoutSeconds`). With a shorter limit, no try would then succeed (ADR 0054).
   */
  patchMs: 31_000,
  /**
   * The time from when redis-ha sees an EndpointSlice until kube-proxy on every node has applied it. Measured: 12–25 ms
   * with iptables (bench/failover).
   */
  proxyLagMs: 30,
  /**
   * How long an action waits for the EndpointSlices, which usually follow within tens of ms. Then the wait continues in
   * the background, and `EndpointsLate` is reported.
   */
  waitMs: 3000,
  /** How long the wait in the background lasts: kube-controller-manager may be down for minutes. */
  waitLateMs: 300_000,
  /** After this time without news from the EndpointSlice watch, ask the API server, and again at this interval. */
  askMs: 1000,
  /**
   * The old master's clients are disconnected again after each of these pauses, because a slow kube-proxy still sends a
   * few new connections there.
   */
  disconnectAgainMs: [60, 90, 250],
  /**
   * Pauses before two more disconnections. A kube-proxy that had just begun a sync applies the change a second later
   * (ADR 0016). Clients that connect during that second would otherwise stay on the old master for ever.
   */
  disconnectLateMs: [900, 1500],
  /**
   * Replaces `disconnectLateMs` for an old master that becomes reachable again. Its whole node may have been cut off,
   * and kube-proxy there learns of the change up to a minute later (ADR 0040). Each pause is about the sum of the
   * earlier ones.
   */
  disconnectReturnedMs: [900, 1000, 2000, 4000, 8000, 16_000, 32_000],
  /**
   * The shortest time between two repairs of the selector, after the first few. It limits the writes while another
   * program keeps changing the selector (ADR 0041).
   */
  repairEveryMs: 1000,
  /** The count of repairs starts again after this time without a repair: the other program has stopped. */
  repairQuietMs: 10_000,
  /** After this time, another try of the patch starts while the earlier try continues: its connection may be dead. */
  tryMs: 2000,
  /** The time limit for reading the Service after a try has exceeded `tryMs`. Short, because the next try waits. */
  readAfterTryMs: 500,
  /** The longest wait before the next try, even if the API server asks for more (Retry-After): clients are waiting. */
  maxRetryAfterMs: 1000,
  /**
   * After a release, the Service may no longer have the group's label, so the watch may miss its new endpoints.
   * redis-ha then asks the API server every `askMs`, for up to `withinMs`.
   */
  unwatched: { withinMs: 2000, askMs: 50 },
} as const;
