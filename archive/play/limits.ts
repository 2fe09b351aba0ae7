/** The limits of a replay. */
export const PLAY = {
  /** How often the Redis gets a sign of life. */
  pingMs: 1000,
  /** The pause after a failure of the source. It doubles up to the second value. */
  retryMs: 500,
  longestRetryMs: 10_000,
  /** A replay is refused after its Redis has broken off this many loads in a row. */
  loads: 3,
  /** A Redis that does not tell its offset has sent all earlier writes after this time, unless its link is busy. */
  drainMs: 1000,
  /** A promotion gives up the writes that a source still lacks when its stream has been silent for this time. */
  stalledMs: 10_000,
  /** How long the master of a source may take to tell its offset. */
  masterAnswerMs: 3000,
  /** How many replicas may stand between the archiver and that master. */
  chainLength: 4,
  /** How often a follower of a silent Redis looks whether it should finish. */
  lookMs: 100,
  fileChunkBytes: 1024 * 1024,
  /** The longest request to the archiver. A password has at most 1024 bytes. */
  requestBytes: 8 * 1024,
} as const;
