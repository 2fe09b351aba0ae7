/** The limits of the archiver's process. */
export const SIDECAR = {
  /** How often it looks at its own status, for the log. */
  watchMs: 1000,
  /** How long its Redis has to object to a password that was valid before. The handlers wait only briefly for a login. */
  knownLoginMs: 200,
  /** How many passwords it remembers. */
  passwords: 4,
  /** A client has this time to log in. */
  loginMs: 15_000,
  /** A client that is gone without a word is found by TCP probes, which begin after this silence. */
  keepAliveMs: 30_000,
  /** After SIGTERM: how often it stores what has arrived, and looks whether its Redis has ended. */
  endingMs: 200,
  /** A received file that nobody plays is removed after this time. With --once, an unused archiver then ends. */
  unusedMs: 10 * 60_000,
  /** How long an export waits for its Redis, and for a source that does not answer. */
  exportPatienceMs: 60_000,
} as const;
