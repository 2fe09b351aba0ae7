/** Time limits for the names by which clients reach the master. */

/** How long CoreDNS and most clients keep an answer. */
const DNS_CACHE_MS = 30_000;

export const NAMES = {
  /** The shortest pause between two disconnections of the clients that write to one replica. */
  disconnectMs: 1000,
  /** When a former master loses all its clients. A node and a client can each have a DNS cache, one behind the other. */
  cachesExpiredMs: [DNS_CACHE_MS + 5000, 2 * DNS_CACHE_MS + 5000],
  /** A new leader cannot know whether that has happened, so it does it again if it was due within this time. */
  catchUpMs: 15 * 60_000,
  /** Replaces `disconnectMs` once the errors have outlasted all DNS caches. */
  disconnectLastingMs: 10_000,
  /** Errors of clients do not count for this long after a change of master, because clients are still moving. */
  settleMs: DNS_CACHE_MS,
  /** They are reported once they have gone on for this long. */
  strayForMs: 10_000,
  /** The same for NOSCRIPT, which is then a minute after the change. */
  noScriptForMs: 30_000,
  /** They count as ended after this long without one. */
  strayQuietMs: 45_000,
} as const;

/** The search for the Services of a group's user (handlers/decide/services/). */
export const SERVICES = {
  /** The pause between two searches or writes while a Service is expected to change. */
  soonMs: 2000,
  /** Before the switchover of an adoption. A full sync can take long, and the user may answer or add a Service meanwhile. */
  answerMs: 5000,
  /** In any other state that needs the search. */
  rarelyMs: 30_000,
  /** An adoption takes over Services for this long after it has got its master. */
  adoptionMs: 5 * 60_000,
  /** A Service that has led to the master is expected back for this long. */
  awaitedMs: 2 * 60_000,
  /** After this long, a Service of the same name counts as a new one. */
  forgetMs: 24 * 60 * 60_000,
} as const;
