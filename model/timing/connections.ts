/** Defines the time limits for connections to Redis and Sentinel, and for trusting the address of a pod. */

/** Time limits for connections to Redis and Sentinel (handlers/redis). With TLS, some limits are longer. */
export const CONNECTION = {
  /** A server that has not answered for this long counts as silent. A busy server can spend 100 ms in fork(). */
  answerMs: 300,
  /**
   * The timeout for the first reply on a new connection. Connecting alone proves nothing: a frozen server accepts
   * connections, but does not reply.
   */
  handshakeMs: 1000,
  /**
   * When a server has been silent for this long, redis-ha repeatedly tries a second connection. After a network
   * failure, TCP may retransmit on the old connection only seconds later, while a new connection works at once.
   */
  trySecondAfterMs: 700,
  /** The connect timeout of the second connection (see `trySecondAfterMs`). */
  secondOpenMs: 200,
  /** The delay between two attempts to open the second connection. */
  secondPauseMs: 50,
  /** A connection that has been silent for this long is replaced. */
  reopenMs: 10_000,
  /**
   * The timeout for connecting to a Redis outside the group that still replicates from the group's last master. It is
   * longer than `handshakeMs`, so that one handshake can finish.
   */
  plainReplicaMs: 2000,
} as const;

/**
 * How long the handlers trust a pod's IP address without fresh information, in ms. Kubernetes may give the address to
 * another pod, which must not receive the group's password (docs/design/security.md).
 */
export const ADDRESS = {
  /**
   * The address stays trusted while the pod watch lags by at most this time. The handlers may also reconnect within
   * this time after they lose a connection.
   */
  doubtMs: 2000,
  /**
   * For pods that the handlers list but do not watch: how long the address stays trusted, counted from the start of the
   * list request. Listing 1,000 pods takes 10 s.
   */
  listedMs: 15_000,
} as const;
