/** Defines the timing for waiting for kube-proxy, patching the master Service and disconnecting clients. */

/** A hand-over waits until kube-proxy on every node can apply a change of the Service without delay (docs/design/switchover.md). */
export const PROXIES = {
  /** The default of minSyncPeriod: after a sync, kube-proxy applies nothing for this time. */
  minSyncMs: 1000,
  /**
   * redis-ha predicts when kube-proxy is idle, which depends on how long one sync takes. That duration is unknown and
   * differs between nodes. So redis-ha computes the prediction for each of these durations.
   */
  syncMs: [5, 10, 20, 40, 80, 120],
  /** kube-proxy may see a change this much later than redis-ha does. */
  lagMs: 30,
  /** The longest wait for a moment at which kube-proxy is idle. In a busy cluster that moment never comes. */
  waitMs: 5000,
  /** The longest wait if the master is stopped without a deletion. A node's shutdown can cut the grace period short. */
  stopWaitMs: 1500,
  /** If a terminating master has a shorter grace period than this, the hand-over does not wait for kube-proxy. */
  shortGraceMs: 10_000,
  /**
   * The minimum wait if the master's pod is terminating. The deletion changes EndpointSlices and so starts a sync of
   * kube-proxy. redis-ha must see that change before it can tell when kube-proxy is idle.
   */
  deletionMs: 500,
  /** The minimum wait if the master's node is cordoned. A drain usually follows, and its evictions also start syncs. */
  evictionMs: 2000,
} as const;

/** These times apply from the patch of the master Service until no client is connected to the old master. */
export const ROUTING = {
  /**
   * The total timeout of the patch, including retries. It exceeds 30 s, because an unresponsive admission webhook can
   * delay every write for that long (`timeoutSeconds`, docs/design/switchover.md).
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
  /** While the EndpointSlice watch does not show the change, redis-ha polls the API server at this interval. */
  askMs: 1000,
  /**
   * The old master's clients are disconnected again after each of these pauses, because a slow kube-proxy still sends a
   * few new connections there.
   */
  disconnectAgainMs: [60, 90, 250],
  /**
   * In a planned change, the old master's clients are disconnected after each of these pauses, the last time together
   * with its demotion. The sum covers a kube-proxy that is one sync late. The last pause repeats while clients return.
   */
  drainMs: [60, 90, 250, 300, 300, 200, 300],
  /**
   * Pauses before two more disconnections. A kube-proxy that had just begun a sync applies the change a second later
   * (docs/design/switchover.md). Clients that connect during that second would otherwise stay on the old master for ever.
   */
  disconnectLateMs: [900, 1500],
  /**
   * Replaces `disconnectLateMs` for an old master that becomes reachable again. The pauses grow exponentially to cover
   * a minute. If the whole node was cut off, its kube-proxy can take that long to see the change (docs/design/switchover.md).
   */
  disconnectReturnedMs: [900, 1000, 2000, 4000, 8000, 16_000, 32_000],
  /**
   * A rate limit for restoring the Service's selector while another program keeps changing it: one repair in this time.
   * The first few repairs are not delayed (docs/design/kubernetes.md).
   */
  repairEveryMs: 1000,
  /** The count of repairs starts again after this time without a repair: the other program has stopped. */
  repairQuietMs: 10_000,
  /** If a patch has no answer after this time, its connection may be dead. A retry then starts in parallel. */
  tryMs: 2000,
  /** The timeout for rereading the Service after a patch has exceeded `tryMs`. Short, because it delays the retry. */
  readAfterTryMs: 500,
  /** The longest wait before the next try, even if the API server asks for more (Retry-After): clients are waiting. */
  maxRetryAfterMs: 1000,
  /**
   * When a group gives its Service back to plain Redis pods (a release), the Service may lose the group's label. The
   * watch would then miss the new endpoints. So redis-ha polls the API server every `unwatched.askMs`, for up to
   * `unwatched.withinMs`.
   */
  unwatched: { withinMs: 2000, askMs: 50 },
} as const;
