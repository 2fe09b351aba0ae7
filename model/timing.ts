/**
 * The time limits that take part in a decision and relate to one another, all in ms. test/unit/model/timing.test.ts
 * checks the relations, also with the boot scripts. A limit that only one function uses, and that relates to no other
 * limit, stays beside that function. The defaults of the annotations are in annotation-table.ts.
 */

/** The Lease of redis-ha (kube/lease.ts). Its holder leads. */
export const LEADERSHIP = {
  /** How long a silent holder keeps the Lease. Kubernetes counts in whole seconds. */
  leaseMs: 3000,
  /** How often the holder renews it, and how long one try may take. One try may fail. */
  renewMs: 1000,
  /** The holder stops this long before another process may lead. */
  marginMs: 500,
} as const;

/** Work that no event asks for (handlers/group/schedule.ts, ADR 0080). It finds the changes that cause no event. */
export const ROUTINE = {
  /** A round is due this long after the last one. */
  roundMs: 1000,
  /** A healthy group is calm after this time without an event or an action. Most waits of the upkeep are shorter. */
  calmAfterMs: 15_000,
  /** The time between two such rounds of one process: for all calm groups together, and for all other groups. */
  everyMs: { calm: 25, unsettled: 20 },
  /** So many groups connect at a time. The turn of a group ends when the group is `ok`, or after `turnMs`. */
  first: { atOnce: 8, turnMs: 250 },
  /** How often a group reads its Secrets. With many groups the period grows, to limit the requests to the API server. */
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
   * When a server has been silent for this long, a second connection is tried, repeatedly. After a network failure TCP
   * repeats its last packet only seconds after the network is back, while a new connection works at once.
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
  /** The longest wait for silent replicas in one failover. A slow replica becomes silent again in each round. */
  silentReplicasInAllMs: 3000,
  /** Waits for missing data start again after this time without a majority of the sentinels (ADR 0073). */
  majorityGapMs: 3000,
  /** A replica that lost its link this long before the master was lost is stale: another one may have fresher data. */
  staleReplicaMs: 15_000,
  /** A master that does not answer is reported after this time: then an attempt to connect has failed too. */
  reportMs: 1000,
  /** How long a sentinel may take to vote, because it writes its file to a busy disk. */
  voteMs: 400,
  /** A majority of the sentinels should take the hello within this time. Measured: 2–9 ms, with an fsync. */
  agreeMs: 600,
  /** The hint that Sentinel is promoting a replica is dropped after this time, if no promotion followed. */
  hintMs: 3000,
  /** How long a master that Sentinel is replacing stays paused. Each round extends the pause, until the hint is dropped. */
  pauseMs: 1500,
  /** The pause before the next try. */
  nextTryMs: {
    /** Another replica of redis-ha or a sentinel is promoting. */
    refused: 150,
    /** redis-ha tried to promote a replica itself, so it knows the result. */
    votes: 150,
    /** SENTINEL FAILOVER promotes within 0.3 s, and the other sentinels learn of it a second later. */
    sentinel: 3000,
    /** Time for Sentinel's own election, in addition to down-after and 2 × failover-timeout. */
    election: 5000,
  },
} as const;

/**
 * The guard in each pod (docs/guard.md, ADR 0093). docker/guard.c and the boot scripts have copies of these
 * limits. Times of silence count from the last heartbeat that was acknowledged.
 */
export const GUARD = {
  /** The time between two heartbeats. */
  tickMs: 100,
  /** After this silence a peer makes the handlers check the master, so that their timeouts end by `lostMs`. */
  lateMs: 300,
  /** After this silence a master pauses writes. TCP has repeated a lost packet by then, which takes 200 ms. */
  isolatedMs: 500,
  /** After this silence a peer shortens down-after. The master needs the time since `isolatedMs` for its pause. */
  lostMs: 800,
  /** After this silence a connection is closed. By then the default down-after is over. */
  closeMs: 5000,
  /** A server that a signal has stopped for this long is replaced. */
  stoppedMs: 1000,
  /** A server that runs or waits for its disk for this long gets a PING. Without a reply within 1 s it is busy. */
  workingMs: 1000,
  /** A server counts as busy for this long after that PING. So the sentinels get a reply before down-after is restored. */
  busyMs: 3000,
  /** The handlers end the long down-after when the master has answered for this long: the guard may have ended. */
  restoreMs: 10_000,
  /** How often the guard renews a pause, and checks whether the sentinel names another master. */
  repeatMs: 200,
  /** The length of one CLIENT PAUSE. */
  pauseMs: 1000,
  /** down-after for a lost or stopped master, and for a busy master. The last digit marks the values of the guard. */
  downAfterMs: { lost: 501, busy: 30_001 },
} as const;

/**
 * A planned change of master: hand-over, adoption and release. Writes to the old master are paused until it is demoted
 * (ADR 0005, ADR 0068). A hand-over also uses `PROXIES.waitMs` before the pause, `FAILOVER.voteMs` and
 * `FAILOVER.agreeMs` for the election, and `ROUTING` for the Service. If every step reaches its limit, one try takes
 * about 45 s, of which `ROUTING.patchMs` is 31 s.
 */
export const TRANSFER = {
  /**
   * The length of the CLIENT PAUSE that begins directly before the promotion. It is longer than all steps until the
   * first try of the demotion. Each further try starts the pause again. The first pause of a hand-over is shorter
   * (act/transfer.ts).
   */
  pauseMs: 10_000,
  /**
   * A replica that needs longer to reach the paused master's offset is not fit to take over. On a healthy link it takes
   * under 1 ms.
   */
  equalMs: 1500,
  /**
   * The promotion must begin by this time after the start of the pause, by our own clock. With votes it must also be
   * complete by then. The later steps need the pause too.
   */
  promoteWithinMs: 4000,
  /** SENTINEL FAILOVER: how long its answer may take, and the promotion (290 ms, three ticks of Sentinel, if idle). */
  bySentinelMs: { answer: 1000, promotion: 2500 },
  /** How long to wait for one answer. A server that was stopped for a while has much to do at once. */
  answerMs: 500,
  /** How long to repeat the demotion of the old master. */
  demoteMs: {
    /** The Service moves after the demotion, so a stopped server must not delay the Service for longer. */
    handover: 1000,
    /** After this time the adoption is undone. */
    adopt: 2000,
    /** Usually until the pod of the old master has ended. */
    release: 20_000,
    /** In the background, if a hand-over or a release had to go on without the demotion. Then `fence` continues. */
    late: 30_000,
    /** After this time the next round tries again. */
    fence: 2000,
  },
  /** A release gives the Service back while the pause still holds. */
  giveBackMs: {
    /** No further try begins that could end later than this after the start of the pause. */
    sincePause: 7000,
    /** The limit of one request. A try has two. */
    request: 1500,
  },
  /** The pause before the next try of a hand-over that failed. */
  nextTryMs: 1000,
} as const;

/** kube-proxy: a planned change of master waits until all nodes would apply it at once (ADR 0016). */
export const PROXIES = {
  /** The default of minSyncPeriod: after a sync, kube-proxy applies nothing for this time. */
  minSyncMs: 1000,
  /**
   * How long one sync may take. The duration is not known and differs between nodes, and a few ms decide whether a
   * change still belongs to a deferred sync. So the schedule is computed for each of these durations.
   */
  syncMs: [5, 10, 20, 40, 80, 120],
  /** The watches of the proxies may be this much later than ours. */
  lagMs: 30,
  /** How long to wait for a free moment. In a busy cluster there is none. */
  waitMs: 5000,
  /** A pod with a shorter grace period than this cannot wait. */
  shortGraceMs: 10_000,
  /** The deletion of a pod changes the endpoints too. That change is seen within this time. */
  deletionMs: 500,
  /** A cordon usually begins a drain, whose eviction changes the endpoints within this time. */
  evictionMs: 2000,
} as const;

/** From the patch of the master Service until no client is connected to the old master. */
export const ROUTING = {
  /**
   * How long the patch may take in all. Every write waits for the cluster's admission webhooks, and for a dead one
   * until its `timeoutSeconds`: 10 by default, 30 at most. With a shorter limit no try would ever succeed (ADR 0054).
   */
  patchMs: 31_000,
  /**
   * From an EndpointSlice's arrival here until every node's proxy applies it. Measured: 12–25 ms with iptables
   * (bench/failover).
   */
  proxyLagMs: 30,
  /**
   * How long an action waits for the EndpointSlices, which usually follow within tens of ms. Then the wait continues in
   * the background, and `EndpointsLate` is reported.
   */
  waitMs: 3000,
  /** How long the background waits: kube-controller-manager may be down for minutes. */
  waitLateMs: 300_000,
  /** After this time without news from the EndpointSlice watch, ask the API server, and again at this interval. */
  askMs: 1000,
  /** Pauses between disconnections: a slow proxy lets a few new connections through to the old master. */
  disconnectAgainMs: [60, 90, 250],
  /**
   * Then disconnect again when every proxy has applied the change: a proxy that had just begun a sync needs a second
   * more (ADR 0016). Connections made in between would stay for ever.
   */
  disconnectLateMs: [900, 1500],
  /**
   * A master that comes back may have been cut off with its whole node, whose proxy learns of the change up to a minute
   * later (ADR 0040). Each pause is about as long as all before it.
   */
  disconnectReturnedMs: [900, 1000, 2000, 4000, 8000, 16_000, 32_000],
} as const;

/** The sentinels of a group (handlers/policies/sentinels.ts). */
export const SENTINELS = {
  /**
   * How often the sentinels ping. Sentinel's default is 1000; SENTINEL DEBUG changes it until a restart. down-after
   * starts at the first ping without an answer, so half the period is half the uncertainty. Below about 250 ms the
   * replicas' INFO counts as too old in an election (ADR 0007).
   */
  pingMs: 500,
  /**
   * How often the sentinels ask for INFO. Sentinel's default is 10 s, and 1 s during a failover. A sentinel that was
   * reset finds the living replicas this way, and all find a replica that follows the wrong master (ADR 0014).
   */
  infoMs: 1000,
  /** Sentinels announce a new master to each other by hello, every 2 s. A slow machine gets more time. */
  gossipMs: 10_000,
  /** How long to wait for the first answers of the sentinels, when they are new or were all restarted. */
  startMs: 15_000,
  /**
   * During a roll-out a new pod waits this long for the slot of the pod that it replaces. Then it gets a new slot. Its
   * sentinel waits only 15 s for a slot, and then starts with an identity from the pod's UID (ADR 0003).
   */
  slotMs: 30_000,
  /** By this time the watch shows a slot that was written. Otherwise the write failed and is tried again. */
  slotSeenMs: 3000,
  /**
   * A peer without a living pod is removed after this time: the sentinels may know a new pod before the watch shows it.
   */
  deadPeerMs: 5000,
  /**
   * One sentinel is reset at a time, and the next one after this time. By then the first has found its replicas (by
   * INFO) and its peers (by hello) again.
   */
  resetMs: 3000,
  /**
   * A sentinel that was restarted for its new slot gets this time to come back: the kubelet shows the slot to the pod
   * at its next sync.
   */
  restartMs: 20_000,
} as const;

/** The certificates of a group with TLS. */
export const CERTIFICATES = {
  /** A server that still shows the former certificate is reported after this time. */
  reportMs: 900_000,
  /**
   * How long the former CA stays trusted after a change. The kubelets deliver the new files within two minutes, and the
   * sentinels restart one by one. docker/boot/tls.sh does the same.
   */
  formerMs: 1_800_000,
} as const;
