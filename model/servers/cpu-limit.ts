/** What `explain` and `doctor` say about the CPU limit of a server. Limits are in thousandths of a core. */

/** Redis runs commands in one thread, and a snapshot in a second process. A limit below one core throttles even the first. */
export const LEAST_CPU_LIMIT = 1000;

export const cpuLimitText = (limit: number): string =>
  `has a CPU limit of ${limit}m. A throttled server answers late, and can be taken for dead`;
