/** The plan of a round: its actions, which only handlers/act/ carries out, and its notices. */

import type { Difference } from "./adoption/comparison.ts";
import type { ReturnServiceAction, TakeServiceAction } from "./adoption/services.ts";
import type { Order } from "./archive/archiver.ts";
import type { Restoration } from "./archive/restore.ts";
import type { Address, MemberFact, Monitored, OutsiderFact, PeerSeen, PodFact, RedisUp } from "./facts.ts";
import type { Memory } from "./memory.ts";
import type { LOST_SLOT } from "./names.ts";
import type { Reason } from "./reasons.ts";
import type { BreakCopyAction, CopyServer, RecordTuningAction, TuneCopiesAction } from "./servers/full-sync-actions.ts";
import type { Loss, MasterRecord } from "./status/master-record.ts";
import type { UserChange } from "./users/acl-users.ts";
import type { ChangePasswordAction, SettlePasswordsAction, SpreadPasswordAction } from "./users/passwords.ts";
import type { SetUsersAction } from "./users/separate-users.ts";
import type { JoinedClaims } from "./volumes/joined-claims.ts";
import type { MoveRecord } from "./workloads/survival.ts";
import type { GrowAction, RenewDeadlineAction } from "./workloads/workloads.ts";

/** Moves the selector of the master Service to one pod and records that pod, in one conditional patch. */
export interface RouteAction {
  readonly kind: "route";
  readonly pod: PodFact;
  readonly epoch: number;
  readonly reason: Reason;
  readonly replid: string;
  /** if true, the selector is already correct, and the action only updates the master record */
  readonly recordOnly: boolean;
  /** what to report when the Service has moved */
  readonly message?: string;
  /** why the master has changed, for `redis-ha history` */
  readonly cause?: string;
  /** the address of the old master, whose clients are disconnected after the Service has moved */
  readonly previous: Address | undefined;
  /** the time of the master's loss, in ms since 1970. The change is timed from then, or else from the action's start */
  readonly since?: number;
}

/** Records the chosen first master by a conditional write on the master Service. */
export interface ClaimAction {
  readonly kind: "claim";
  readonly pod: PodFact;
}

/** Restores the master record from what a majority of the sentinels reports, after the Service was deleted. */
export interface RestoreRecordAction {
  readonly kind: "restore-record";
  readonly address: Address;
  /** the pod with this address, if there is one */
  readonly pod: PodFact | undefined;
  readonly epoch: number;
}

/** Promotes one replica, usually after the sentinels vote. Then announces the new master to them (docs/design/failover.md). */
export interface PromoteAction {
  readonly kind: "promote";
  readonly cause: "bootstrap" | "recovery" | "failover" | "person";
  /** best first; the action reads their offsets again and promotes the candidate with the highest offset */
  readonly candidates: readonly MemberFact[];
  /** the master that is replaced, as the sentinels know it */
  readonly old: Address | undefined;
  /** the number of votes that are needed; 0: none, for example in a bootstrap, or after an election by Sentinel */
  readonly votes: number;
  readonly epoch: number;
  /** the other replicas, which will follow the new master */
  readonly others: readonly MemberFact[];
  readonly sentinels: readonly MemberFact[];
  /** if true, all sentinels learn the new master at once by SENTINEL REMOVE and MONITOR, not by a hello message */
  readonly byMonitor?: boolean;
  /** as in `MasterRecord` */
  readonly isEmpty?: true;
  /** the outcome of the restore that this promotion ends; it is written with the selector */
  readonly ends?: Restoration;
  /** the time of the master's loss, in ms since 1970. The change is timed from then, or else from the action's start */
  readonly since?: number;
  readonly reason: Reason;
  readonly message: string;
}

/** Sends SENTINEL FAILOVER to one sentinel. */
export interface SentinelFailoverAction {
  readonly kind: "sentinel-failover";
  readonly sentinel: MemberFact;
  /** the other sentinels, which first vote for `sentinel`; empty with `promotion: sentinel` */
  readonly voters: readonly MemberFact[];
  readonly epoch: number;
  readonly message: string;
}

/** A planned change of master that loses no write: writes are paused until the new master has caught up. */
export interface HandoverAction {
  readonly kind: "handover";
  /**
   * - "votes": redis-ha promotes a candidate.
   * - "sentinel": redis-ha sends SENTINEL FAILOVER to the first of `sentinels`, which may choose any candidate.
   */
  readonly by: "votes" | "sentinel";
  readonly from: MemberFact;
  readonly candidates: readonly MemberFact[];
  readonly others: readonly MemberFact[];
  readonly sentinels: readonly MemberFact[];
  readonly votes: number;
  readonly epoch: number;
  readonly cause: string;
}

/**
 * Makes a server replicate from another. In an adoption, a member copies from a plain Redis, which runs without
 * redis-ha. In a release, a plain Redis copies from the group's master.
 */
export interface CopyAction {
  readonly kind: "copy";
  readonly from: Address;
  /** if true, the action first promotes `from`, which has lost its master and so refuses to serve other replicas */
  readonly promoteSource?: boolean;
  readonly to: Address;
  readonly message: string;
}

/**
 * Completes an adoption: pauses the plain Redis, waits for equal offsets, promotes `member`, demotes the plain Redis,
 * moves the Service and disconnects the old clients.
 */
export interface AdoptAction {
  readonly kind: "adopt";
  readonly member: MemberFact;
  readonly outsider: OutsiderFact;
  readonly epoch: number;
  /** the last step that an interrupted adoption has completed */
  readonly after?: "promoted" | "routed";
}

/**
 * Completes a release: pauses `member`, waits for equal offsets, promotes the plain Redis, restores the Service's old
 * selector, demotes `member` and disconnects its clients.
 */
export interface ReleaseAction {
  readonly kind: "release";
  readonly member: MemberFact;
  readonly outsider: OutsiderFact;
}

/** Demotes a second master: pauses its writes, sends it REPLICAOF, and disconnects its clients. */
export interface FenceAction {
  readonly kind: "fence";
  readonly member: MemberFact;
  readonly master: Address;
  readonly message: string;
}

/** Makes a replica follow the master. */
export interface AttachAction {
  readonly kind: "attach";
  readonly member: MemberFact;
  readonly master: Address;
  /** if true, the replica already has this master, and must first close its connection */
  readonly reconnect?: boolean;
}

/**
 * Demotes a master that no sentinel watches, during an adoption. The server becomes a replica of a dummy address
 * (PLACEHOLDER in names.ts), so it keeps its data and refuses writes.
 */
export interface DemoteUnusedAction {
  readonly kind: "demote";
  readonly member: MemberFact;
}

/** Makes a master that has resigned (`hasResigned` in members.ts) the master again. The sentinels and the Service still name it. */
export interface ResumeAction {
  readonly kind: "resume";
  readonly member: MemberFact;
}

/** Corrects run-time parameters of a Redis (CONFIG SET). */
export interface ConfigureRedisAction {
  readonly kind: "configure-redis";
  readonly member: MemberFact;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Copies to a replica the settings that were changed on its master with CONFIG SET. */
export interface CopySettingsAction {
  readonly kind: "copy-settings";
  readonly from: MemberFact;
  readonly member: MemberFact;
  readonly settings: Readonly<Record<string, string>>;
}

/** Gives a server the users that are in force in its group. */
export interface CopyUsersAction {
  readonly kind: "copy-users";
  /** the server on which the permissions of the user `default` are tried, if they are among the changes */
  readonly from: MemberFact;
  readonly member: MemberFact;
  readonly changes: readonly UserChange[];
  /** if true, the server then writes its ACL file, as another one has done */
  readonly save: boolean;
}

/** One of the two servers of an adoption or a release. */
export interface ComparedServer extends CopyServer {
  readonly redis: RedisUp;
}

/** Before an adoption or a release: gives `to` the settings and users that only `from` has, and reports what is lost. */
export interface CarryOverAction {
  readonly kind: "carry-over";
  readonly from: ComparedServer;
  readonly to: ComparedServer;
  readonly differences: readonly Difference[];
}

export type SentinelSettings = Pick<Monitored, "quorum" | "downAfterMs" | "failoverTimeoutMs" | "parallelSyncs">;

/** The intervals of a sentinel. They are run-time values (SENTINEL DEBUG), lost when it restarts. */
export interface SentinelPeriods {
  readonly pingPeriodMs: number;
  readonly infoPeriodMs: number;
  readonly askPeriodMs: number;
}

/** Makes a sentinel watch the group's master. */
export interface MonitorAction {
  readonly kind: "monitor";
  readonly member: MemberFact;
  readonly master: Address;
  readonly settings: SentinelSettings;
  /** if true, the sentinel monitors another address, so the action sends SENTINEL REMOVE first */
  readonly replace: boolean;
}

/** Tells a sentinel of a newer master with a hello: the message that sentinels publish to each other. */
export interface HelloAction {
  readonly kind: "hello";
  readonly member: MemberFact;
  readonly master: Address;
  readonly epoch: number;
}

export interface SetSentinelAction {
  readonly kind: "set-sentinel";
  readonly member: MemberFact;
  readonly settings: Partial<SentinelSettings>;
  readonly periods: Partial<SentinelPeriods>;
  /** former names of the group (`master-name`) that the sentinel must stop watching; absent: none */
  readonly remove?: readonly string[];
}

/**
 * Removes dead peers and replicas from a sentinel (SENTINEL RESET). The reset also removes the living peers, so the
 * action then announces them to the sentinel again.
 */
export interface ForgetAction {
  readonly kind: "forget";
  readonly member: MemberFact;
  readonly deadEntries: readonly string[];
  readonly monitored: Monitored;
  /** the other sentinels that watch the group; `member` is told of them after the reset */
  readonly peers: readonly MemberFact[];
  /** the further sentinels that `member` is told of, so that their votes go on counting */
  readonly silentPeers: readonly PeerSeen[];
}

/** Restarts a sentinel that has the ID of another sentinel. The boot script derives a new ID from the pod's slot. */
export interface RestartSentinelAction {
  readonly kind: "restart-sentinel";
  readonly member: MemberFact;
}

export interface GiveSlotAction {
  readonly kind: "give-slot";
  readonly pod: PodFact;
  readonly slot: number | typeof LOST_SLOT;
}

/** Sets role label, deletion cost and readiness gate of a pod. */
export interface MarkPodAction {
  readonly kind: "mark-pod";
  readonly pod: PodFact;
  readonly role: "master" | "replica" | undefined;
  readonly inSync: boolean | undefined;
  /** the new value of the condition GIVEN_UP; true also removes the role label */
  readonly givenUp?: boolean;
  /** the new value of the condition MAY_END */
  readonly mayEnd?: boolean;
  /** sets MARK.groupRuns */
  readonly groupRuns?: true;
  /** sets LABEL.sentinelReady */
  readonly sentinelReady?: true;
}

/** Updates the master Service's annotations: sets or clears the reason for a halt, and removes finished requests. */
export interface MarkServiceAction {
  readonly kind: "mark-service";
  readonly halted: string | undefined;
  readonly clearRequests: readonly ("handover" | "promote")[];
}

/** Pauses the writes of a master that Sentinel is replacing. The pause expires after `FAILOVER.pauseMs`. */
export interface PauseAction {
  readonly kind: "pause";
  readonly member: MemberFact;
}

/** Disconnects the subscribers of a master that has job workers, and gives the workers time to return their jobs. */
export interface DismissWorkersAction {
  readonly kind: "dismiss-workers";
  readonly master: Address;
}

/** Ends a pause or hold that an interrupted change may have left on a member or an outsider. */
export type UnpauseAction = { readonly kind: "unpause" } & ({ readonly member: MemberFact } | { readonly outsider: Address });

/** Disconnects the clients of a former master, as soon as the Service leads to the new master. */
export interface CutAction {
  readonly kind: "cut";
  readonly previous: Address;
  readonly master: Address;
}

/** Closes all connections of a replica's clients, or those whose last command was a write. */
export type DisconnectAction = {
  readonly member: MemberFact;
  /** false: its clients were disconnected a moment ago too */
  readonly isFirst: boolean;
} & ({ readonly kind: "disconnect-all" } | { readonly kind: "disconnect-writers"; readonly withScripts: boolean });

/** Evicts a pod so that its replacement runs elsewhere, and records that on the master Service. */
export interface EvictAction {
  readonly kind: "evict";
  readonly pod: PodFact;
  readonly record: MoveRecord;
  readonly message: string;
}

/** Gives a Deployment of one pod a second one, or takes it back, and records that on the master Service. */
export interface ScaleForMoveAction {
  readonly kind: "scale-for-move";
  readonly name: string;
  readonly replicas: 1 | 2;
  readonly record: MoveRecord;
}

/** Updates the record of evictions on the master Service. */
export interface RecordMovesAction {
  readonly kind: "record-moves";
  readonly record: MoveRecord;
}

/** Updates the record of claims on the master Service. */
export interface RecordClaimsAction {
  readonly kind: "record-claims";
  readonly joined: JoinedClaims;
}

/** Stores in the master record what a change of master has lost, and reports it. */
export interface RecordLossAction {
  readonly kind: "record-loss";
  /** has `loss` already */
  readonly record: MasterRecord;
  readonly loss: Loss;
  /** the former master's pod */
  readonly former: string;
  /** by how much `loss.leastBytes` has grown */
  readonly moreBytes: number;
}

/** Gives the archiver of a pod an order. */
export interface OrderAction {
  readonly kind: "order";
  readonly pod: PodFact;
  readonly order: Order;
}

/** Writes the step of a restore on the master Service. */
export interface MarkRestorationAction {
  readonly kind: "mark-restoration";
  readonly restoration: Restoration;
  /** if true, the same patch removes the request `restore` */
  readonly takesRequest?: boolean;
  /** reported if the patch succeeds */
  readonly notice: Notice | undefined;
}

/** Makes a sentinel forget the group (SENTINEL REMOVE), so that it elects no master during a restore. */
export interface UnmonitorAction {
  readonly kind: "unmonitor";
  readonly member: MemberFact;
}

/** Pauses a master until its replicas have every write, and demotes it without a successor. */
export interface StopWritesAction {
  readonly kind: "stop-writes";
  readonly member: MemberFact;
}

/** Makes a replica follow something that is no master: its archiver, another replica, or the dummy address. */
export interface ReplicateAction {
  readonly kind: "replicate";
  readonly member: MemberFact;
  readonly from: Address;
  /** if true, its clients are disconnected first */
  readonly disconnect: boolean;
}

export type Action =
  | RouteAction
  | ClaimAction
  | RestoreRecordAction
  | PromoteAction
  | SentinelFailoverAction
  | DismissWorkersAction
  | HandoverAction
  | FenceAction
  | PauseAction
  | CopyAction
  | TuneCopiesAction
  | RecordTuningAction
  | BreakCopyAction
  | AdoptAction
  | ReleaseAction
  | AttachAction
  | DemoteUnusedAction
  | ResumeAction
  | ConfigureRedisAction
  | CopySettingsAction
  | CopyUsersAction
  | SetUsersAction
  | ChangePasswordAction
  | SettlePasswordsAction
  | SpreadPasswordAction
  | CarryOverAction
  | MonitorAction
  | HelloAction
  | SetSentinelAction
  | ForgetAction
  | GiveSlotAction
  | RestartSentinelAction
  | MarkPodAction
  | MarkServiceAction
  | UnpauseAction
  | CutAction
  | DisconnectAction
  | TakeServiceAction
  | ReturnServiceAction
  | EvictAction
  | RecordMovesAction
  | ScaleForMoveAction
  | RecordClaimsAction
  | RecordLossAction
  | GrowAction
  | RenewDeadlineAction
  | OrderAction
  | MarkRestorationAction
  | UnmonitorAction
  | StopWritesAction
  | ReplicateAction;

/** A message for people: an Event, a log line and a metric. Reported once for each change of reason or message. */
export interface Notice {
  readonly reason: Reason;
  /** for people only: no code may search it, so it can be reworded freely */
  readonly message: string;
  /** the names of the pods whose trouble this notice explains; the policy `stalls` does not report them again */
  readonly pods?: readonly string[];
}

export interface Plan {
  readonly actions: readonly Action[];
  readonly notices: readonly Notice[];
  /** the state of the group, for `status`, metrics and the log */
  readonly state: "ok" | "degraded" | "waiting" | "masterless" | "halted" | "handover";
  readonly memory: Memory;
}
