/** When the master counts as slow (handlers/observe/lookups/latency.ts, handlers/decide/diagnosis/slow.ts). */
export const LATENCY = {
  /** An answer that takes this long is late. A low CPU limit holds a server for most of the kernel's period of 100 ms. */
  lateMs: 50,
  /** After a late answer, the master is measured for `probeMs`. That repeats at this interval while it is slow. */
  everyMs: 5000,
  probeMs: 2000,
  /** Unless it was slow before, a measurement ends after this time without a delay. Overloaded handlers see false signs. */
  glanceMs: 300,
  /** The pause between two PINGs of a measurement. A stall that begins within it seems that much shorter. */
  pauseMs: 25,
  /** The master is slow if late answers take this share of a measurement. */
  slowShare: 0.25,
  /** SLOWLOG has the elapsed time. So under a CPU limit any command can seem to take a period of 100 ms, or two. */
  throttledMs: 200,
  /** The Warning comes when it has been slow for this long, and ends when it has not been for `quietMs`. */
  warnAfterMs: 20_000,
  quietMs: 15_000,
} as const;
