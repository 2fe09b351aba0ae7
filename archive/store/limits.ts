/** The limits of requests to a store. */
export const STORE = {
  /** A larger object is stored in parts of this size. S3 allows 10,000 parts. */
  partBytes: 8 * 1024 * 1024,
  /** So many parts of an object are on their way at once. */
  parallelParts: 3,
  /** The pause before a patient upload repeats a request. */
  retryMs: 1_000,
  connectMs: 3_000,
  /** How long a store may take to answer, or to send the next bytes. */
  answerMs: 15_000,
  /** A page of a listing may take this long, if the store answers another request. Delete markers make it slow. */
  listMs: 300_000,
  probeMs: 5_000,
  /** An upload gets more time, as if the link had this speed. */
  slowestBytesPerMs: 100,
  /** The most names in one answer to a listing, and in one deletion. */
  pageSize: 1_000,
} as const;
