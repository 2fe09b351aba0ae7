/** Connections to Redis and Sentinel, and how long the address of a pod stays trusted. */

/** Connections to a Redis or a Sentinel (handlers/observe). With TLS some of these limits are longer. */
export const CONNECTION = {
  /** A server that has not answered for this long counts as silent. The fork of a busy server can take 100 ms. */
  answerMs: 300,
  /**
   * How long a new connection may take until its first answer. A stopped server accepts connections, but does not
   * answer.
   */
  handshakeMs: 1000,
  /**
   * When a server has been silent for this long, redis-ha repeatedly tries a second connection. After a network
   * failure, TCP may retransmit on the old connection only seconds later, while a new connection works at once.
   */
  besideMs: 700,
  /** How long the second connection may take to open, and the pause before the next one. */
  besideOpenMs: 200,
  besidePauseMs: 50,
  /** A connection that has been silent for this long is replaced. */
  reopenMs: 10_000,
  /**
   * How long to wait for the connection to a plain Redis that still follows the last master of a group. This time
   * leaves room for a whole handshake.
   */
  plainReplicaMs: 2000,
} as const;

/** How long the handlers open connections to an address that may no longer belong to its pod, in ms (ADR 0103). */
export const ADDRESS = {
  /** How long an address stays trusted while a watch event of its pod waits, or after a connection to it is lost. */
  doubtMs: 2000,
  /** How long an outsider's address stays trusted after its list request began. Listing 1,000 pods takes 10 s. */
  listedMs: 15_000,
} as const;
