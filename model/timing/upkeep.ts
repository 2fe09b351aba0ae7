/** Defines the intervals and time limits for a group's sentinels, replication links and pod replacements. */

/** The sentinels of a group (handlers/decide/sentinels/sentinels.ts). */
export const SENTINELS = {
  /**
   * The sentinels' ping interval. It is set with SENTINEL DEBUG, so a sentinel loses it when it restarts. It is below
   * the default of 1000 ms to detect failures sooner. Do not go below about 250 ms: in a failover, Sentinel rejects
   * replicas whose INFO is older than five ping intervals (docs/design/failover.md).
   */
  pingMs: 500,
  /**
   * How often the sentinels ask for INFO. Sentinel's default is 10 s, and 1 s during a failover. From INFO, a sentinel
   * learns the replicas again after a reset, and learns that a replica follows the wrong master (docs/design/failover.md).
   */
  infoMs: 1000,
  /**
   * How often a sentinel asks its peers whether the master is down. It keeps each answer for five periods, even across
   * a change of master. So five periods must be shorter than the shortest down-after, or answers about the former
   * master could complete a quorum against the new one. Sentinel's default is 1 s.
   */
  askMs: 100,
  /** How long the sentinels may take to tell each other of a new master. They send a hello about every 2 s. */
  helloSpreadMs: 10_000,
  /** If a sentinel's PING has had no answer for this long, the sentinel is cut off from the master (docs/design/failover.md). */
  unansweredMs: 1000,
  /**
   * How long redis-ha suspects a network partition after a sentinel goes silent or loses contact with the master. See
   * `mayBeCutOff` in handlers/decide/replication/attach.ts, and docs/design/failover.md.
   */
  cutOffMs: 60_000,
  /** How long to wait for the first answers of the sentinels, when they are new or were all restarted. */
  startMs: 15_000,
  /**
   * In a roll-out, a new pod waits this long for the slot (the sentinel identity) of the pod that it replaces. If that
   * slot is not free by then, the handlers assign a new slot. The pod's sentinel does not wait as long: after 15 s, it
   * starts with an identity derived from the pod's UID (docs/design/failover.md).
   */
  slotMs: 30_000,
  /** After the handlers write a slot to a pod, the pod watch must show it within this time. Otherwise they retry. */
  slotSeenMs: 3000,
  /**
   * If a sentinel lists a peer that has no living pod, redis-ha removes the peer after this time. The delay protects
   * new pods, which the sentinels may discover before the pod watch shows them.
   */
  deadPeerMs: 5000,
  /**
   * The time between two resets of one sentinel, and before a reset that removes a voter. By then a reset sentinel has
   * found its replicas (by INFO) and its peers (by hello) again.
   */
  resetMs: 3000,
  /** The longest time for which other resets wait until a sentinel has found its replicas. Redis 6.2 asks every 10 s. */
  relearnMs: 12_000,
  /** A replica acknowledges once a second. After more seconds than this, another server may have its address. */
  lostReplicaLagS: 2,
  /**
   * redis-ha restarts a sentinel to apply a new slot, and waits this long before another restart. The sentinel reads
   * its slot from a downward API volume, which the kubelet updates only at its next sync.
   */
  restartMs: 20_000,
  /** How long a sentinel may take to answer a hello from redis-ha. Short, because a promotion waits for it. */
  helloAnswerMs: 500,
  /** The shortest time between two checks whether a sentinel accepts such a hello. Each check rewrites its file. */
  helloCheckMs: 5000,
  /**
   * Without a hello: how long a sentinel may take to see changed priorities, and then to choose a replica. While the
   * master is down it asks for INFO once a second, whatever its period.
   */
  steerMs: 1500,
  /** The INFO period during the first of these waits. It is shorter than a tick of Sentinel's timer. */
  hurriedInfoMs: 40,
  /**
   * The time limit for a command such as MONITOR, SET or RESET. A sentinel rewrites its configuration file before it
   * answers.
   */
  commandMs: 1000,
} as const;

/** The link between a replica and its master. */
export const REPLICATION = {
  /**
   * A replica counts as stuck if it has tried to connect for this long and the master still does not list it. A healthy
   * handshake takes about five round trips.
   */
  handshakeMs: 10_000,
  /** A new master that takes writes without any replica is reported after this time. Small data is copied sooner. */
  firstCopyMs: 60_000,
  /** A Redis that has refused connections for this long does not just restart. The kubelet's first back-off is 10 s. */
  brokenMs: 15_000,
} as const;

/** How long a group may look incomplete or inconsistent while its pods are replaced. */
export const ROLL_OUT = {
  /**
   * If a deleted pod has no replacement after this time, redis-ha expects none. min-replicas-to-write then drops to the
   * value for the smaller group (docs/design/failover.md).
   */
  replacedMs: 60_000,
  /**
   * Pods with different settings are reported only once the newest pod is this old. During a roll-out, old and new pods
   * are expected to differ.
   */
  settledMs: 120_000,
} as const;

/** The warnings about what stands still, has died, or is near a limit. */
export const CAUSES = {
  /** A pod or an adoption without progress for this long is reported. The messages call it "a minute". */
  stallMs: 60_000,
  /** From this time on, the Events of a pod are read whose server works but whose container is not ready. */
  probeMs: 15_000,
  /** How often they are read again, until `stallMs` has passed. */
  probeReadMs: 5000,
  /** Like `stallMs`, for a save or a rewrite that runs. It reports only after each 1,024 keys, however large, and not in its last fsync. */
  forkStallMs: 300_000,
  /** How long the status shows a single occurrence, such as a kill. */
  shownMs: 900_000,
  /** The same for a start without the data, which may happen at night. */
  emptyShownMs: 43_200_000,
  /** A warning outlasts its condition by this time, so that a condition that comes and goes gives one Event. */
  lingerMs: 30_000,
} as const;

/** The warning about crowded pods, and their eviction (handlers/decide/placement/spread.ts). */
export const SPREAD = {
  /** How long the pods must be unchanged, and a better node available. The next step of an upgrade often comes sooner. */
  calmMs: 30_000,
  /** How long the pods must be unchanged before a server returns to the PVC in the manifest, which is outdated until then. */
  returnMs: 10_000,
  /** How long a second pod may take to start on that PVC. A cloud needs minutes for a new node, or to detach a disk. */
  startMs: 300_000,
  /**
   * How long a pod on that PVC may find no node, or wait for the disk, before it gets a sibling. A cloud needs a minute to move a
   * disk. A pod whose volume a new node could mount gets `startMs` to find one.
   */
  giveUpMs: { node: 20_000, disk: 90_000 },
  /** How long new pods then prefer siblings. It equals the first back-off, so that the next move finds the PVC on offer. */
  avoidMs: 600_000,
  /** A roll-out, or a pod that does not work, delays the warning for this long after the last change. */
  stuckMs: 600_000,
  /** How often the room on other nodes and the places of redis-ha's own pods are read. */
  readMs: 30_000,
  /** How often a pinned pod is checked again. */
  pinnedMs: 120_000,
  /** The wait after an eviction that did not help. Each one costs a full copy of the data. */
  backOffMs: { first: 600_000, factor: 6, most: 86_400_000 },
  /** Ends a fight with a program that packs the pods together again. An upgrade of the nodes needs fewer moves. */
  limit: { moves: 12, withinMs: 21_600_000 },
} as const;
