/** The times with which redis-ha watches a full copy (docs/design/data.md). */
export const COPIES = {
  /** The rate of writes is measured over at least this time. */
  sampleMs: 900,
  /** An adoption without room for all data twice does not begin before so many rates are known, and the highest counts. */
  samples: { least: 3, kept: 5 },
  /** The running sync of an adoption must have room for this long: until the next round has aborted it, and a reserve. */
  reactS: 2,
  /** An adoption must have room for this long. Only then has the fork reported what the writes really cost. */
  firstReportS: 4,
  /** A slow sync sends this much in a second. Small data needs no room for `firstReportS`, because its sync ends sooner. */
  slowBytesPerS: 10 * 1024 * 1024,
  /** An adoption believes the server's last save for this long, which is the longest of Redis's default save points. */
  lastForkS: 3600,
  /** The pause after an aborted sync. It doubles with each one. */
  pauseS: { first: 15, most: 300 },
  /** The buffer for replicas is adjusted once the writes of this time would fill a quarter of its default soft limit. */
  bufferAheadS: 10,
  /** The backlog grows until it holds the writes of this time, in which a pod is usually replaced. */
  backlogS: 60,
} as const;
