/** Defines when a silent pod is given up, and the pace of the node agent (docs/install.md#the-node-agent). */

export const GIVE_UP = {
  /** How long a pod must be silent. A master that was replaced for its silence is given up at once. */
  silentMs: 2000,
  /** The same for a pod that is being deleted. Its network ends some seconds before the kubelet reports that. */
  terminatingMs: 10_000,
} as const;

export const SWEEP = {
  /** Before each sweep, the agent waits this long for any answer from the pod's address. */
  probeMs: 150,
  /**
   * For this long after a pod is given up, one sweep follows the other. A client that reconnects before its node's
   * proxy has followed reaches the lost pod again.
   */
  urgentMs: 10_000,
  /** The shortest pause between later sweeps. The sentinels' Service names a lost pod for as long as it exists. */
  pauseMs: 1000,
  /** The time limit of one call of ss or conntrack. */
  toolMs: 10_000,
  /**
   * How far the clock of a node may be behind that of the handlers. It must stay below the shortest failover, or a
   * connection that was busy until the master's end would seem to be from after the move.
   */
  clockMarginMs: 250,
  /** How long the self-test waits for its connection through a Service. */
  connectMs: 2000,
  /** A self-test that reached no Service is repeated, with pauses that double from the first value to the second. */
  firstRetestMs: 10_000,
  longestRetestMs: 3_600_000,
} as const;
