/** What the status says about writes and intended conditions (handlers/status). */
export const STATUS = {
  /** A refusal that the server has counted stands for this long. It is longer than the pause between two rounds. */
  refusedMs: 15_000,
  /** A sentinel whose PING has had no answer for this long is blocked. It pings at least once a second. */
  blockedSentinelMs: 1500,
  /** For this long after an adoption's hand-over, new pods belong to the adoption. Later they belong to a roll-out. */
  adoptionGrowthMs: 300_000,
  /**
   * For this long after a pod has come or gone, the advice is to wait. By then min-replicas-to-write has followed a smaller
   * group (ROLL_OUT.replacedMs), and the guards have looked for their peers again.
   */
  settlingMs: 90_000,
  /** A change of master reaches the conditions of the master Service only if it lasts this long. Most failovers are faster. */
  conditionDelayMs: 2000,
  /** The pause after a write of these conditions, and after one that has failed. */
  conditionEveryMs: 250,
  conditionRetryMs: 5000,
} as const;
