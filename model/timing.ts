/**
 * Time limits that depend on one another, all in ms. test/unit/model/timing.test.ts checks these dependencies, also
 * against the boot scripts. An independent limit that only one function uses stays beside that function. The defaults
 * of the annotations are in annotation-table.ts.
 */

export { GUARD } from "./guard-timing.ts";

/** The Lease of redis-ha (kube/lease.ts). The process that holds the Lease is the leader. */
export const LEADERSHIP = {
  /** How long a silent holder keeps the Lease. Kubernetes counts in whole seconds. */
  leaseMs: 3000,
  /** How often the holder renews the Lease, and how long one try may take. One failed try does not lose the Lease. */
  renewMs: 1000,
  /** A holder that cannot renew the Lease stops acting this long before another process may take the Lease. */
  marginMs: 500,
} as const;

/** Rounds that run on a timer (handlers/group/schedule.ts, ADR 0080). They find changes that cause no event. */
export const ROUTINE = {
  /** A round is due this long after the last one. */
  roundMs: 1000,
  /**
   * A healthy group counts as calm after this time without an event or an action. A calm group may get few rounds, so
   * it could notice the end of a policy's wait late. Therefore this time is longer than most of those waits.
   */
  calmAfterMs: 15_000,
  /**
   * Groups wait for their routine round in one of two queues: `calm` for calm groups, `unsettled` for all others. Each
   * queue starts at most one round in this time.
   */
  everyMs: { calm: 25, unsettled: 20 },
  /**
   * `atOnce` groups may open their first connections at the same time. The next group starts when one of them is `ok`,
   * or after `turnMs`.
   */
  first: { atOnce: 8, turnMs: 250 },
  /**
   * The time between two reads of a group's Secrets: `least`, plus `forEachGroup` for each group that waits in the
   * queues, but at most `most`. The time grows with many groups to limit the requests to the API server.
   */
  secretMs: { least: 30_000, forEachGroup: 1000, most: 270_000 },
} as const;

/** Connections to a Redis or a Sentinel (handlers/observe). With TLS some of these limits are longer. */
export const CONNECTION = {
  /** A server that has not answered for this long counts as silent. The fork of a busy server can take 100 ms. */
  answerMs: 300,
  /**
   * How long a new connection may take until its first answer. A stopped server accepts connections, but does not
   * answer.
   */
  handshakeMs: 1000,
  /**
   * When a server has been silent for this long, redis-ha repeatedly tries a second connection. After a network
   * failure, TCP may retransmit on the old connection only seconds later, while a new connection works at once.
   */
  besideMs: 700,
  /** How long the second connection may take to open, and the pause before the next one. */
  besideOpenMs: 200,
  besidePauseMs: 50,
  /** A connection that has been silent for this long is replaced. */
  reopenMs: 10_000,
} as const;

/** A failover: the master is lost, and redis-ha or Sentinel promotes a replica. */
export const FAILOVER = {
  /**
   * How long to wait for a replica that stopped answering when the master was lost: it may have the newest data (ADR
   * 0052). TCP repeats lost packets after 0.2, 0.4 and 0.8 s.
   */
  silentReplicaMs: 1000,
  /** The longest total wait for silent replicas in one failover. `silentReplicaMs` can apply to each new silence. */
  silentReplicasInAllMs: 3000,
  /**
   * redis-ha can choose a master only while a majority of the sentinels and at least one Redis answer. After a gap of
   * this length in those answers, the waits for missing data start again from 0 (ADR 0073).
   */
  majorityGapMs: 3000,
  /**
   * A replica is stale if its link broke more than this long before the loss of the master. Another server may then
   * have newer data.
   */
  staleReplicaMs: 15_000,
  /** A silent master is reported after this time. By then a new attempt to connect has failed too. */
  reportMs: 1000,
  /** How long a sentinel may take to vote. It first writes the vote to a file, and the disk may be busy. */
  voteMs: 400,
  /** A majority of the sentinels should accept a new master within this time. Measured: 2–9 ms, with an fsync. */
  agreeMs: 600,
  /** After Sentinel's event that a promotion has begun (the hint), redis-ha expects the promotion for this long. */
  hintMs: 3000,
  /** How long a master that Sentinel is replacing stays paused. Each round renews the pause until `hintMs` is over. */
  pauseMs: 1500,
  /** The wait before the next try of a promotion, by what happened in the last try. */
  nextTryMs: {
    /** Another replica of redis-ha or a sentinel is promoting. */
    refused: 150,
    /** redis-ha tried to promote a replica itself. The try has ended, so there is no result to wait for. */
    votes: 150,
    /** SENTINEL FAILOVER promotes within 0.3 s, and the other sentinels learn of it a second later. */
    sentinel: 3000,
    /** Time for Sentinel's own election, in addition to down-after and 2 × failover-timeout. */
    election: 5000,
  },
} as const;

/** The link between a replica and its master. */
export const REPLICATION = {
  /**
   * A replica counts as stuck if it has tried to connect for this long and the master still does not list it. A healthy
   * handshake takes about five round trips.
   */
  handshakeMs: 10_000,
} as const;

/**
 * A planned change of master: hand-over, adoption and release (ADR 0005, ADR 0068). The waits of a hand-over by votes:
 * `PROXIES.waitMs`, `equalMs`, `FAILOVER.voteMs`, `equalMs` again, `FAILOVER.agreeMs`, `demoteMs`, `ROUTING.patchMs`
 * (31 s) and `ROUTING.waitMs`. At most 45 s in all, with paused writes from `equalMs` on. See also `bySentinelMs`.
 */
export const TRANSFER = {
  /**
   * The length of the CLIENT PAUSE that begins directly before the promotion. This pause outlasts all steps up to the
   * first try to demote the old master. Each further try renews the pause. A hand-over begins with an earlier, shorter
   * pause (`firstPause` in handlers/act/transfer.ts).
   */
  pauseMs: 10_000,
  /** How long a replica may take to reach the offset of the paused master. On a healthy link it takes under 1 ms. */
  equalMs: 1500,
  /**
   * The time limit from the first pause of writes until the promotion begins. If redis-ha promotes the replica itself,
   * the promotion must also end within this limit. The first pause (`firstPause`) lasts at most this long.
   */
  promoteWithinMs: 4000,
  /** Time limits for the answer to SENTINEL FAILOVER, and for the promotion. An idle Sentinel promotes in 290 ms. */
  bySentinelMs: { answer: 1000, promotion: 2500 },
  /** How long to wait for one answer. A server that was stopped for a while first works through its backlog. */
  answerMs: 500,
  /** How long to repeat the demotion of the old master. */
  demoteMs: {
    /** Short, because the Service moves only after these tries, and a stopped server must not delay that for long. */
    handover: 1000,
    /** After this time the adoption is undone. */
    adopt: 2000,
    /** Long enough that the pod of the old master usually ends first. */
    release: 20_000,
    /**
     * If the first tries (`handover` or `release`) have not demoted the old master, redis-ha keeps trying in the
     * background for this long. After that, the policy `fence` demotes the old master.
     */
    late: 30_000,
    /**
     * The limit for the policy `fence`, which demotes a second master. If the time runs out, the next round tries
     * again.
     */
    fence: 2000,
  },
  /** Limits for a release, which must restore the Service's original selector while writes are still paused. */
  giveBackMs: {
    /** The deadline for retries, counted from the start of the pause. A retry starts only if it can end by then. */
    sincePause: 7000,
    /** The time limit of one request. Each try makes two requests. */
    request: 1500,
  },
  /** The pause before the next try of a hand-over that failed. */
  nextTryMs: 1000,
} as const;

/** A planned change of master waits until kube-proxy on every node can apply it without delay (ADR 0016). */
export const PROXIES = {
  /** The default of minSyncPeriod: after a sync, kube-proxy applies nothing for this time. */
  minSyncMs: 1000,
  /**
   * Possible durations of one sync. The real duration is unknown and differs between nodes, and a few ms decide which
   * sync applies a change. So redis-ha computes the schedule of kube-proxy for each of these durations.
   */
  syncMs: [5, 10, 20, 40, 80, 120],
  /** kube-proxy may see a change this much later than redis-ha does. */
  lagMs: 30,
  /** The longest wait for a moment at which kube-proxy is idle. In a busy cluster that moment never comes. */
  waitMs: 5000,
  /** If a terminating master has a shorter grace period than this, the hand-over does not wait for kube-proxy. */
  shortGraceMs: 10_000,
  /**
   * The deletion of a pod changes EndpointSlices, which starts a sync of kube-proxy. redis-ha sees that change within
   * this time.
   */
  deletionMs: 500,
  /** A drain usually follows a cordon. Its evictions change EndpointSlices within this time. */
  evictionMs: 2000,
} as const;

/** From the patch of the master Service until no client is connected to the old master. */
export const ROUTING = {
  /**
   * The total time limit of the patch. If an admission webhook does not answer, the API server delays every write by up
   * to 30 s (`timeoutSeconds`). With a shorter limit, no try would then succeed (ADR 0054).
   */
  patchMs: 31_000,
  /**
   * The time from when redis-ha sees an EndpointSlice until kube-proxy on every node has applied it. Measured: 12–25 ms
   * with iptables (bench/failover).
   */
  proxyLagMs: 30,
  /**
   * How long an action waits for the EndpointSlices, which usually follow within tens of ms. Then the wait continues in
   * the background, and `EndpointsLate` is reported.
   */
  waitMs: 3000,
  /** How long the wait in the background lasts: kube-controller-manager may be down for minutes. */
  waitLateMs: 300_000,
  /** After this time without news from the EndpointSlice watch, ask the API server, and again at this interval. */
  askMs: 1000,
  /**
   * The old master's clients are disconnected again after each of these pauses, because a slow kube-proxy still sends a
   * few new connections there.
   */
  disconnectAgainMs: [60, 90, 250],
  /**
   * Pauses before two more disconnections. A kube-proxy that had just begun a sync applies the change a second later
   * (ADR 0016). Clients that connect during that second would otherwise stay on the old master for ever.
   */
  disconnectLateMs: [900, 1500],
  /**
   * Replaces `disconnectLateMs` for an old master that becomes reachable again. Its whole node may have been cut off,
   * and kube-proxy there learns of the change up to a minute later (ADR 0040). Each pause is about the sum of the
   * earlier ones.
   */
  disconnectReturnedMs: [900, 1000, 2000, 4000, 8000, 16_000, 32_000],
} as const;

/** The sentinels of a group (handlers/policies/sentinels.ts). */
export const SENTINELS = {
  /**
   * How often the sentinels ping. Sentinel's default is 1000; SENTINEL DEBUG changes it until a restart. down-after
   * starts at the first unanswered ping, so a shorter period detects a failure sooner. Below about 250 ms, Sentinel
   * would treat the replicas' INFO as outdated in an election (ADR 0007).
   */
  pingMs: 500,
  /**
   * How often the sentinels ask for INFO. Sentinel's default is 10 s, and 1 s during a failover. From INFO, a sentinel
   * learns the replicas again after a reset, and learns that a replica follows the wrong master (ADR 0014).
   */
  infoMs: 1000,
  /** How long the sentinels may take to tell each other of a new master. They send a hello about every 2 s. */
  helloSpreadMs: 10_000,
  /** If a sentinel's PING has had no answer for this long, the sentinel is cut off from the master (ADR 0099). */
  unansweredMs: 1000,
  /**
   * If a sentinel goes silent or loses contact with the master, the master may be cut off. Once that has lasted this
   * long, redis-ha no longer takes it as a sign of a partition (`mayBeCutOff` in handlers/policies/attach.ts, ADR
   * 0099).
   */
  cutOffMs: 60_000,
  /** How long to wait for the first answers of the sentinels, when they are new or were all restarted. */
  startMs: 15_000,
  /**
   * In a roll-out, a new pod waits this long for the slot (the sentinel identity) of the pod that it replaces. If that
   * slot is not free by then, the handlers assign a new slot. The pod's sentinel does not wait as long: after 15 s, it
   * starts with an identity derived from the pod's UID (ADR 0003).
   */
  slotMs: 30_000,
  /** The watch shows a written slot within this time. If it does not, the write counts as failed and is repeated. */
  slotSeenMs: 3000,
  /**
   * A sentinel's peer without a living pod is removed after this time. The delay is needed because the sentinels may
   * know a new pod before the watch shows it.
   */
  deadPeerMs: 5000,
  /**
   * The time between the resets of two sentinels. By then the first sentinel has found its replicas (by INFO) and its
   * peers (by hello) again.
   */
  resetMs: 3000,
  /**
   * How long a sentinel may take to come back after a restart for a new slot. The kubelet updates the slot in the pod's
   * downward API volume only at its next sync.
   */
  restartMs: 20_000,
} as const;

/** The certificates of a group with TLS. */
export const CERTIFICATES = {
  /** A server that still shows the former certificate is reported after this time. */
  reportMs: 900_000,
  /**
   * How long the former CA stays trusted after a change. The kubelets deliver the new files within two minutes, and the
   * sentinels restart one by one. docker/boot/tls.sh uses the same time.
   */
  formerMs: 1_800_000,
} as const;

/** How long the handlers open connections to an address that may no longer belong to its pod, in ms (ADR 0103). */
export const ADDRESS = {
  /** How long an address stays trusted while a watch event of its pod waits, or after a connection to it is lost. */
  doubtMs: 2000,
  /** How long an outsider's address stays trusted after its list request began. Listing 1,000 pods takes 10 s. */
  listedMs: 15_000,
} as const;
