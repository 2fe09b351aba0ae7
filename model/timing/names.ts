/** Time limits for the names by which clients reach the master. */

/** How long CoreDNS and most clients keep an answer. */
const DNS_CACHE_MS = 30_000;

export const NAMES = {
  /** The pause between two questions whether DNS has the alias of a headless Service. */
  askDnsMs: 2000,
  /** An alias that DNS does not show by then is reported. A node can have a second cache. */
  aliasLateMs: 3 * DNS_CACHE_MS,
  /** Writes at replicas do not count for this long after a change of master, because clients are still moving. */
  settleMs: DNS_CACHE_MS,
  /** They are reported once they have gone on for this long. */
  strayForMs: 10_000,
  /** They count as ended after this long without one. */
  strayQuietMs: 45_000,
  /** The pause between two searches for the Services through which they come. */
  straySearchMs: 60_000,
} as const;
