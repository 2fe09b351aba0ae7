/**
 * The types of a group's facts: observations without conclusions. Points in time are in ms since 1970, unless stated
 * otherwise. `createdAt` is by the API server's clock.
 */

import type { CarriedRecord } from "./adoption/carried.ts";
import type { Comparison, Workload } from "./adoption/comparison.ts";
import type { UserServiceFacts } from "./adoption/services.ts";
import type { AdvisedWorkload } from "./advice/kubectl.ts";
import type { ArchiverStatus } from "./archive/archiver.ts";
import type { Restoration } from "./archive/restore.ts";
import type { Unread } from "./lookup.ts";
import type { BootReport } from "./servers/boot-report.ts";
import type { CopyLoad, ServerMemory, Tuning } from "./servers/full-syncs.ts";
import type { GuardReport } from "./servers/guard.ts";
import type { KeptFiles } from "./servers/kept-files.ts";
import type { Latency } from "./servers/latency.ts";
import type { GroupSettings } from "./settings/settings.ts";
import type { FailedCreate, Kill, Obstacle, Usage } from "./status/causes.ts";
import type { FailedWrite, Rehearsal } from "./status/failed-writes.ts";
import type { MasterRecord } from "./status/master-record.ts";
import type { Reach } from "./status/unreached.ts";
import type { SecretUsers, UsersFact, UsersProblem } from "./users/acl-users.ts";
import type { PasswordFacts } from "./users/passwords.ts";
import type { GivenUsers } from "./users/separate-users.ts";
import type { UserRecord } from "./users/user-record.ts";
import type { JoinedClaims } from "./volumes/joined-claims.ts";
import type { NodeLoss, Nodes } from "./workloads/nodes.ts";
import type { OtherControllerFacts } from "./workloads/other-controllers.ts";
import type { MoveRecord, PlacementFacts } from "./workloads/survival.ts";
import type { DeploymentFacts } from "./workloads/workloads.ts";

export interface GroupId {
  readonly namespace: string;
  readonly cluster: string;
}

export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** One pod of the group, from the API server's watch. */
export interface PodFact extends ServerMemory, Reach {
  readonly name: string;
  readonly uid: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** `spec.hostname` */
  readonly hostname?: string;
  /** `spec.subdomain`: the headless Service in which it has that name */
  readonly subdomain?: string | undefined;
  readonly ip: string | undefined;
  readonly port: number;
  /** names of the container ports whose number is `port`; a Service may refer to the port by name */
  readonly portNames?: readonly string[];
  /** the port of its node that leads to `port` */
  readonly hostPort?: number;
  /** the further named ports of the Redis container, if it has any */
  readonly otherPorts?: readonly { readonly name: string; readonly port: number }[];
  readonly node: string | undefined;
  /** the value of LABEL.instance, by which the master Service selects the pod */
  readonly instance: string;
  readonly role: GroupSettings["role"];
  readonly hasRedis: boolean;
  readonly hasSentinel: boolean;
  readonly createdAt: number;
  /** the UID of its StatefulSet or ReplicaSet */
  readonly owner?: string | undefined;
  /** its Deployment or StatefulSet */
  readonly workload?: Workload | undefined;
  /** the image of its server; only for advice */
  readonly image?: string | undefined;
  /** the version of redis-ha that injected the pod */
  readonly injectedVersion?: string;
  /** its scripts would take a cluster IP of the sentinel Service for one more sentinel */
  readonly needsHeadlessSentinels?: boolean;
  /** it lacks LABEL.sentinelReady */
  readonly lacksSentinelLabel?: boolean;
  /** hash of the pod template; "" when unknown */
  readonly revision: string;
  readonly terminating: boolean;
  /** the pod's grace period */
  readonly graceMs: number;
  /** phase Succeeded or Failed: its processes never run again */
  readonly ended: boolean;
  /** the pod object is gone, but redis-ha still has a connection to its Redis (forced deletion) */
  readonly orphan: boolean;
  /** the kubelet reports that the pod has lost its sandbox, so `ip` may be another pod's */
  readonly hasNoSandbox?: true;
  /** the kubelet reports that the Redis container is not running but has run before */
  readonly containerEnded: boolean;
  /** the pod's Redis or sentinel has run at least once; this proves that the password Secret (if any) once existed */
  readonly started: boolean;
  readonly restarts: number;
  /** the last error message of the container that runs Redis, or Sentinel for role sentinel (handlers/observe/watch/last-error.ts) */
  readonly lastError?: string;
  /** its boot script has refused a configuration that only a running group may have, and it lacks MARK.groupRuns */
  readonly wasTakenForNew?: true;
  /** absent: the scheduler and the kubelet name nothing that keeps the pod from being ready */
  readonly obstacle?: Obstacle;
  /** the pod's eviction, or else the last kill of one of its servers */
  readonly kill?: Kill;
  /** the node is cordoned or deleted */
  readonly nodeGoing: boolean;
  /** absent: the node reports, or the nodes are not known */
  readonly nodeLost?: NodeLoss;
  /** the policy `writeOff` has taken the pod out of the group for good */
  readonly writtenOff?: boolean;
  readonly ofStatefulSet?: boolean;
  readonly slot: number | undefined;
  readonly roleLabel: string | undefined;
  readonly hasReadinessGate: boolean;
  /** it has the condition Ready, which the kubelet sets some time after the readiness gate */
  readonly isReady?: true;
  /** the kubelet reports that the Redis container is not ready */
  readonly unready?: true;
  /** how long that container can stay ready after its probe has begun to fail; absent: the probe is never skipped */
  readonly verdictMs?: number;
  /** how long after its start the kubelet may first probe that container; absent: within a minute */
  readonly firstProbeMs?: number;
  /** that container's CPU limit, in cores */
  readonly cpuLimit?: number;
  /** a readiness probe runs a command of the user, which may log in */
  readonly hasOwnProbe?: boolean;
  /** whether the readiness condition IN_SYNC_GATE in the pod's status is True; undefined: the condition is not set */
  readonly inSync: boolean | undefined;
  /** the condition GIVEN_UP in the pod's status is True */
  readonly givenUp?: boolean;
  /** whether the condition MAY_END in the pod's status is True; absent: the condition is not set */
  readonly mayEnd?: boolean;
  /** name of the PersistentVolumeClaim that the Redis container mounts; the first one if there are several */
  readonly volume: string | undefined;
  /** the Redis container mounts no volume that it could save to, so its files end with it */
  readonly hasNoVolumes?: boolean;
  readonly settings: GroupSettings;
  /** the errors that `parseSettings` found in the annotations */
  readonly settingErrors: readonly string[];
  /** no valid settings of this pod are known, so `settings` must not be used as the group's settings */
  readonly settingsInvalid?: boolean;
  /** set by `serve --forbid=tls`: redis-ha reads no TLS Secret, so it cannot connect to this pod if the pod uses TLS */
  readonly tlsForbidden?: boolean;
}

export interface ReplicaSeen {
  readonly ip: string;
  readonly port: number;
  readonly online: boolean;
  readonly offset: number;
  /** seconds since the last acknowledgement */
  readonly lagS: number;
}

/** A rewrite of the append-only file that runs, or waits for another child process. */
export interface Rewrite {
  readonly isRunning: boolean;
  /** how many rewrites the server has begun; 0 before Redis 7 */
  readonly begun: number;
  readonly lastFailed: boolean;
  /** the server has no valid append-only file until this rewrite ends (model/servers/data-state.ts) */
  readonly isFirst?: true;
}

/** A Redis that answered INFO. */
export interface RedisUp {
  readonly state: "up";
  readonly role: "master" | "replica";
  /** the address that it replicates from; undefined for a master */
  readonly master: Address | undefined;
  readonly linkUp: boolean;
  /** a full synchronisation is running */
  readonly syncing: boolean;
  readonly loading: boolean;
  /** it could not write its snapshot or its append-only file, and refuses writes (MISCONF) until it can */
  readonly cannotSave: boolean;
  /** it has save points or an append-only file, so it saves its data automatically */
  readonly saves: boolean;
  /** it runs with `appendonly yes` */
  readonly appendonly?: true;
  /** absent: its append-only file is not being rewritten, or it has none */
  readonly rewrite?: Rewrite;
  /** how many seconds its last snapshot took, for its disk or for a replica; absent: less than one, or it has made none */
  readonly lastSaveS?: number;
  /** when its running full copy began, and how long its last one took; absent: the handlers have seen none */
  readonly copyTime?: { readonly since?: number | undefined; readonly lastMs?: number | undefined };
  /** bytes of the replication stream that it has processed (replica) or written (master) */
  readonly offset: number;
  /** no write of a client lies beyond `offset`, as long as `count` stays (handlers/observe/servers/last-write.ts) */
  readonly lastWrite?: { readonly count: string; readonly offset: number };
  readonly replid: string;
  readonly replid2: string;
  /** the offset at which `replid` began (second_repl_offset); absent if the server had no earlier replication ID */
  readonly secondOffset?: number;
  readonly keys: number;
  /** the run-time parameters that redis-ha sets, by name (CONFIG GET) */
  readonly parameters: Readonly<Record<string, string>>;
  /**
   * the settings that the whole group should share, by name (model/servers/shared-settings.ts); undefined: not read yet
   */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** its ACL users, or why they are not known; undefined: not read yet */
  readonly users?: UsersFact | UsersProblem | undefined;
  /** the product and its version, for example `valkey 8.1.4` */
  readonly version: string;
  /** the number of full synchronizations that this server has begun to serve, including failed ones (sync_full) */
  readonly fullSyncs: number;
  /** a client has subscribed to a pattern, which no sentinel does */
  readonly hasPatterns?: true;
  /** absent: the server reports no memory */
  readonly usage?: Usage;
  readonly copyLoad?: CopyLoad;
  /** the replica-priority that the sentinels see now; absent for a master. Sentinel does not elect a replica with 0 */
  readonly priority?: number;
  readonly runId: string;
  readonly replicas: readonly ReplicaSeen[];
  /** the replicas that count for min-replicas-to-write; absent: the server does not count them */
  readonly goodReplicas?: number;
  /** it reports a pause of writes, which only Valkey 8.1 and later do */
  readonly paused?: true;
  /** since when its preStop hook runs. `isCalledOff`: the server has outlived its grace period (handlers/decide/rules/stopping.ts) */
  readonly stopping?: { readonly since: number; readonly isCalledOff: boolean };
  /** undefined: the boot script did not start this server, or the server does not show its parameters */
  readonly report: BootReport | undefined;
  /** it shows the parameter of the boot report, but with another value */
  readonly isPlain?: true;
  /** absent: the pod has no guard, or one that has not reported */
  readonly guard?: GuardReport;
  readonly keptFiles?: KeptFiles;
  /**
   * The time since the link to the master went down. It is 0 while the link is up. It is MAX_SAFE_INTEGER if the link
   * has never been up since Redis started.
   */
  readonly linkDownMs: number;
}

/** A Redis without a usable answer. */
export interface RedisDown {
  readonly state:
    | "refused" // no process listens there (RST)
    | "timeout" // no answer to a command, or to the attempt to connect
    | "denied" // wrong password, or a certificate that is not the group's
    | "invalid" // it sent an invalid reply, and is not contacted for a while
    | "unknown"; // redis-ha is still connecting, or the answer was incomplete
  /** how long it has been in this state */
  readonly forMs: number;
  /** The time since reads began to fail. A change of `state` does not reset it. It defaults to `forMs`. */
  readonly missedMs?: number;
  /** for "invalid": what was wrong with the reply */
  readonly invalidReply?: string;
  /** its last good answer */
  readonly last: RedisUp | undefined;
}

export type RedisFact = RedisUp | RedisDown;

export interface PeerSeen {
  readonly runId: string;
  readonly ip: string;
  readonly port: number;
  readonly flags: readonly string[];
  /** the master of a replica whose link is down, by its last answer to the sentinel */
  readonly awaitedMaster?: string;
}

export interface Monitored {
  readonly address: Address;
  readonly configEpoch: number;
  readonly quorum: number;
  readonly downAfterMs: number;
  readonly failoverTimeoutMs: number;
  readonly parallelSyncs: number;
  readonly flags: readonly string[];
  /** true: the sentinel has begun an election, and has not won it so far */
  readonly awaitsVotes?: true;
  /** the age of the sentinel's oldest PING that the master has not answered (`last-ping-sent`), if any */
  readonly unansweredMs?: number;
  readonly sentinels: readonly PeerSeen[];
  readonly replicas: readonly PeerSeen[];
}

/** What a sentinel does with a hello from redis-ha that names another master. */
export type HelloResult = "accepted" | "rejected" | "ignored";

export interface SentinelUp {
  readonly state: "up";
  readonly myId: string;
  readonly tilt: boolean;
  /** how often it pings (SENTINEL DEBUG); undefined if the server does not report it */
  readonly pingPeriodMs?: number;
  /** how often it sends INFO to each server (SENTINEL DEBUG); undefined if the server does not report it */
  readonly infoPeriodMs?: number;
  /** how often it asks its peers whether the master is down (SENTINEL DEBUG); undefined if the server does not report it */
  readonly askPeriodMs?: number;
  /** what it does with a hello message from redis-ha; absent: not checked yet */
  readonly hello?: HelloResult;
  /** undefined: it does not watch this group */
  readonly master: Monitored | undefined;
  /** the masters that it watches under a name other than the group's, if any */
  readonly others?: readonly { readonly name: string; readonly ip: string }[];
}

/** Says why a Redis or a sentinel gave no usable answer. */
export interface ServerDown {
  readonly state: "refused" | "timeout" | "denied" | "invalid" | "unknown";
  readonly forMs: number;
  /** as in `RedisDown` */
  readonly missedMs?: number;
  /** for "invalid": what was wrong with the reply */
  readonly invalidReply?: string;
}

export type SentinelFact = SentinelUp | ServerDown;

export type { MasterRecord };

export interface ServiceFact {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly selector: Readonly<Record<string, string>>;
  /** the last program besides redis-ha that wrote the selector (its field manager); absent: not known */
  readonly selectorWriter?: string;
  /** whether the Service leads to pods that are not Ready; absent: not known */
  readonly publishNotReady?: boolean;
  readonly record: MasterRecord | undefined;
  readonly history: readonly MasterRecord[];
  /** the selector of a user's Service before redis-ha made it the master Service (annotation `master-service`) */
  readonly originalSelector: Readonly<Record<string, string>> | undefined;
  readonly halted: string | undefined;
  /** the first characters of the encrypted annotation MARK.passwords; they change whenever it is rewritten */
  readonly passwordsVersion?: string;
  readonly type?: string;
  /** the Service type that redis-ha set (annotation `expose`); absent: redis-ha did not set the type */
  readonly managedType?: string;
  /** where clients outside the cluster connect, for messages; absent: they cannot */
  readonly outside?: string;
  readonly requests: { readonly handover?: string; readonly promote?: string; readonly restore?: string };
  /** the restore that runs, or the last one */
  readonly restoration?: Restoration;
  readonly moves?: MoveRecord;
  readonly joined?: JoinedClaims;
  readonly tuning?: Tuning;
  readonly carried?: CarriedRecord;
}

export interface MemberFact {
  readonly pod: PodFact;
  readonly redis: RedisFact | undefined;
  readonly sentinel: SentinelFact | undefined;
  /** the last answer of the pod's archiver; absent: the pod has none, or it does not answer */
  readonly archiver?: ArchiverStatus;
}

/** A sentinel is promoting the replica at `address`, according to its event `+failover-state-wait-promotion`. */
export interface PromotionHint {
  readonly address: Address;
}

/**
 * An outsider (or plain Redis) is a server that runs without redis-ha. It is in the group's workload, or behind the
 * Service that the group will take over. The group copies data from an outsider (adoption) or to an outsider (release).
 */
export interface OutsiderFact extends ServerMemory, Reach {
  readonly pod: string;
  readonly uid: string;
  readonly address: Address;
  readonly createdAt: number;
  readonly terminating: boolean;
  readonly redis: RedisFact;
  /** absent if the pod has very many */
  readonly labels?: Readonly<Record<string, string>>;
  /** the server's container, if the pod has several; only for advice */
  readonly container?: string;
  /** it accepts commands without a password */
  readonly open: boolean;
  /** it has refused plaintext, so `redis` is the result of a connection with the group's certificate */
  readonly hasTls?: true;
}

export interface ClaimFact {
  readonly name: string;
  readonly createdAt: number;
  /** its volume is made from a snapshot or another source */
  readonly hasDataSource?: true;
  /** it has no volume yet, and does not select one */
  readonly isUnbound?: true;
  /** it is being deleted, and stays only while a pod names it */
  readonly isDeleted?: true;
}

/**
 * What this leader knows about a server's pause, which Redis does not show. "abandoned": it has lately tried to end the
 * pause, and could not.
 */
export type PauseState = "possible" | "abandoned" | "ended";

export interface GroupFacts extends OtherControllerFacts, DeploymentFacts, UserServiceFacts, PasswordFacts {
  readonly group: GroupId;
  /** when these facts were read, by the monotonic clock `steadyNow`; use it to compute durations */
  readonly at: number;
  /** by the same clock: no server was asked earlier; default: `at` */
  readonly askedAt?: number;
  /** `at` by the machine's clock, which can jump: only to compare with times of Kubernetes objects */
  readonly wallTime: number;
  /** this replica of the handlers has the Lease, so it may change Redis and Sentinel */
  readonly leading: boolean;
  readonly settings: GroupSettings;
  readonly members: readonly MemberFact[];
  /** the pods of lost nodes that no longer count (handlers/decide/rules/lost-pods.ts) */
  readonly lost?: readonly MemberFact[];
  /** absent: the handlers may not read nodes */
  readonly nodes?: Nodes | undefined;
  /** plain Redis servers; read only in the rounds that need them (handlers/group/outsiders.ts) */
  readonly outsiders: readonly OutsiderFact[];
  /**
   * "unread": `outsiders` may be incomplete, because they were not read in this round, the API server did not answer, or an
   * outsider is still starting. Absent: there are no others.
   */
  readonly furtherOutsiders?: Unread | undefined;
  /** the UID of the master's pod, if its Deployment has left the group and the pod is not being deleted yet */
  readonly leaving?: string | undefined;
  /** absent: no server of the group and plain Redis copy from each other, or this process does not lead */
  readonly comparison?: Comparison | undefined;
  /** absent: no pod has the annotation `users-from`, or this process does not lead */
  readonly secretUsers?: SecretUsers | undefined;
  /** absent: the users are not known, or this process does not lead */
  readonly userRecord?: UserRecord | undefined;
  /** the `PodFact.revision` of the workload's template; read only while the pods declare different users */
  readonly currentRevision?: string | Unread | undefined;
  /** read only while the password is optional, or while logins are refused after that */
  readonly passwordWorkloads?: readonly AdvisedWorkload[] | Unread | undefined;
  /** the group's servers ask for a password */
  readonly hasPassword?: boolean;
  /** absent: no pod has had separate users, or this process does not lead */
  readonly givenUsers?: readonly GivenUsers[] | undefined;
  /** the claims of the pods, of the recorded masters and of their StatefulSets; read only after a total outage */
  readonly claims?: readonly ClaimFact[] | undefined;
  /** absent: the pods do not get their claims from one pool */
  readonly pool?: PoolFact | Unread | undefined;
  /** the workload's own pod selector; used to point the Service back at the outsiders */
  readonly outsiderSelector: Readonly<Record<string, string>> | undefined;
  /** undefined if the Service does not exist or is not known yet */
  readonly masterService: ServiceFact | undefined;
  /** the further Services that should select the same pod as the master Service */
  readonly followers?: readonly ServiceFact[];
  /** why the type or the ports of the master Service keep clients from Redis; absent: they do not */
  readonly serviceFlaw?: string | undefined;
  /** the writes to the API server that go on failing; only the leader knows them */
  readonly failedWrites?: readonly FailedWrite[];
  /** the last dry run of a failover's patch; absent: this process does not lead */
  readonly rehearsal?: Rehearsal | Unread | undefined;
  /** UIDs of the pods behind the master Service, from its EndpointSlices */
  readonly endpoints: readonly string[];
  /** by pod UID: the kubelet's last Event that names a cause; read only for pods whose status names none */
  readonly podEvents?: ReadonlyMap<string, Obstacle | Unread> | undefined;
  readonly failedCreate?: FailedCreate | undefined;
  /** the Warnings about the group's objects, which no policy raises */
  readonly standing?: readonly { readonly reason: string; readonly message: string }[];
  /** the last measurement of the master, if that found it slow */
  readonly latency?: Latency | undefined;
  /** absent: the places of the pods are not judged */
  readonly placement?: PlacementFacts | undefined;
  /** by pod UID, for members and outsiders */
  readonly pauses?: ReadonlyMap<string, PauseState>;
  readonly hint: PromotionHint | undefined;
  /** estimated ms until the rate limit of kube-proxy (minSyncPeriod) allows the next Service change; 0: no wait */
  readonly proxiesFreeInMs: number;
  /** the highest epoch in any sentinel's event */
  readonly epochHeard: number;
}

/** What the policies know about the pool of a group. */
export interface PoolFact {
  readonly original: string;
  readonly siblings: readonly string[];
  /** the claims with the newest data; that of the master comes first */
  readonly current: readonly string[];
  /** a pod without redis-ha has the original claim */
  readonly hasPlainPod: boolean;
  /** if no pod has the original: the nodes on which a new pod could mount it, or "anywhere" */
  readonly idle?: readonly string[] | "anywhere" | undefined;
  /** a pod has lately failed to start on the original, so the next one would get a sibling */
  readonly isAvoided?: boolean;
  /** the original, if it was deleted and created again, and has not followed a master since */
  readonly replaced?: ClaimFact;
}
