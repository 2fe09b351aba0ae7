/** Time limits for the names by which clients reach the master. */

/** How long CoreDNS and most clients keep an answer. */
const DNS_CACHE_MS = 30_000;

export const NAMES = {
  /** The shortest pause between two disconnections of the clients that write to one replica. */
  disconnectMs: 1000,
  /** By this time after a change of master, a client that was disconnected has resolved its name anew and connected again. */
  movedMs: DNS_CACHE_MS + 5000,
  /** No cache has an answer of DNS that is this old. A node and a client can each have one. */
  allCachesMs: 2 * DNS_CACHE_MS,
  /** Replaces `disconnectMs` once the errors have gone on for `allCachesMs`. */
  disconnectLastingMs: 10_000,
  /** Writes at replicas do not count for this long after a change of master, because clients are still moving. */
  settleMs: DNS_CACHE_MS,
  /** They are reported once they have gone on for this long. */
  strayForMs: 10_000,
  /** They count as ended after this long without one. */
  strayQuietMs: 45_000,
} as const;
