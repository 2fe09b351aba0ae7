/** The limits of a replication link. */
export const LINK = {
  /** How long a server may take to answer a command. */
  answerMs: 10_000,
  /** The longest answer, apart from snapshot and stream. */
  answerBytes: 64 * 1024,
  /** A link is dead after this silence. It is the default of `repl-timeout`; a master sends PING every 10 s. */
  silenceMs: 60_000,
  /** How often new bytes are acknowledged. A server that shuts down waits for that. */
  ackMs: 100,
  /** How often the offset is acknowledged without new bytes, as a replica does. */
  idleAckMs: 1000,
  /** After a small chunk the link waits this long, so that a busy source costs a hundred reads a second, not thousands. */
  gatherMs: 10,
  smallChunkBytes: 32 * 1024,
} as const;
