/**
 * Defines the group status that the metrics, the dashboard and the command line show. `handlers/status/` computes it,
 * and the admin port serves it at `/groups`. It contains no passwords, and no Redis keys or values. Unless stated
 * otherwise, times are in ms since 1970, by the clock of the handlers pod that read the facts.
 */

import type { ArchiveSummary, Recording, Replay } from "../archive/archiver.ts";
import type { Phase, Restoration } from "../archive/restore.ts";
import type { GroupId } from "../facts.ts";
import type { Plan } from "../plan.ts";
import type { Level } from "../reasons.ts";
import type { Announcement } from "../servers/announcement.ts";
import type { DataState } from "../servers/data-state.ts";
import type { GuardReport } from "../servers/guard.ts";
import type { Work } from "../servers/work.ts";
import type { Survival } from "../workloads/survival.ts";
import type { Timeline } from "./timeline.ts";
import type { Reach, Unreached } from "./unreached.ts";
import type { Intended, Writes } from "./writes.ts";

/**
 * The version of GroupStatus. Raise it when you remove or rename a field, change its meaning, or add a field that the
 * command line needs. An older command line then reports that it cannot read the answer.
 */
export const STATUS_VERSION = 1;

/** The answer of `/groups`. */
export interface StatusAnswer {
  readonly version: number;
  /** the version of the redis-ha that answers, such as `0.1.0` */
  readonly program: string;
  readonly groups: readonly GroupStatus[];
}

/** The state of a group. It is `unknown` until the group's loop has read its first facts. */
export type GroupState = Plan["state"] | "unknown";

/** The part of the status that is shown for all groups at once. */
export interface GroupSummary extends GroupId {
  readonly state: GroupState;
  /** when the facts were read; absent: not yet */
  readonly readAt?: number;
  /** the master's pod, according to Sentinel or the master record; set only if the server's ROLE reply agrees */
  readonly master?: string;
  /** since when that pod is the master, as ISO time, from the master record */
  readonly since?: string;
  /** `up`: servers that answer. `attached`: replicas whose link to their master is up */
  readonly redis: { readonly up: number; readonly all: number; readonly attached: number };
  /**
   * `watching`: sentinels that answer, monitor the group, and are not in TILT mode.
   * `up`: those in `watching`, plus sentinels that answer but monitor no master yet.
   * `needed`: the number of votes that elect a master, which is a majority of all voters.
   */
  readonly sentinels: { readonly up: number; readonly all: number; readonly watching: number; readonly needed: number };
  /** the largest lag among the replicas; absent if no master is confirmed or no replica is connected to the master */
  readonly lagBytes?: number;
  readonly lagSeconds?: number;
  /** set while the group has no master on purpose: it loads a restore, or is a read-only copy of its source */
  readonly mode?: "restoring" | "following";
  /** absent: no master is confirmed */
  readonly survival?: Survival;
  /** whether a write works now; absent: redis-ha cannot read the server that gets the writes */
  readonly writes?: Writes;
  /** absent: the group is in no condition that a user has asked for */
  readonly intended?: Intended;
  /** the master, if redis-ha cannot reach it and knows of no fault. The state is "degraded" then */
  readonly unreached?: Unreached;
  /** in a halted adoption: the plain Redis that the clients still use */
  readonly stillServing?: string;
  /** absent: the group is calm, or its state does not pass by itself */
  readonly passing?: Passing;
  /** the saves, copies, loads and rewrites that run; absent: there are none */
  readonly work?: readonly Work[];
  /** the reasons of the Warnings that stand; absent: there are none */
  readonly warnings?: readonly string[];
}

/** A state that has lasted no longer than it does in an ordinary roll-out, scaling or failover. */
export interface Passing {
  /** words that can follow "wait for" */
  readonly waitsFor: string;
  /** the master, if it has only missed an answer */
  readonly lateMaster?: string;
}

/** Everything about one group. */
export interface GroupStatus extends GroupSummary {
  /** whether this status comes from the redis-ha pod that holds the Lease; only that pod's `notes` are authoritative */
  readonly leading: boolean;
  /** it was read from the conditions of the master Service (conditions.ts), so nothing is known about the single servers */
  readonly isStored?: true;
  /** why the group is halted, as `REASON: message`; absent if it is not */
  readonly halted?: string;
  /** redis-ha cannot manage the group at all, for example because its Secret is missing; requests have no effect */
  readonly blocked: boolean;
  readonly notes: readonly Note[];
  readonly service: {
    readonly name: string;
    readonly exists: boolean;
    /** the pod that its selector names; absent: no running pod */
    readonly leadsTo?: string;
    /** the address for clients outside the cluster; absent: the group is not exposed */
    readonly outside?: string;
  };
  /** since when the handlers pod has seen no confirmed master; absent while a master is confirmed */
  readonly lostAt?: number;
  /** the master as recorded on the master Service; absent: no record, or the first master is not confirmed yet */
  readonly record?: MasterPeriod;
  /** the earlier master records, newest first */
  readonly history: readonly MasterPeriod[];
  readonly requests: { readonly handover?: string; readonly promote?: string; readonly restore?: string };
  /** absent: the group has no archive */
  readonly archive?: ArchiveStatus | undefined;
  /** the restore that runs, or the last one */
  readonly restore?: RestoreStatus | undefined;
  readonly settings: { readonly downAfterMs: number; readonly recovery: string; readonly port: number };
  /** absent: the master has nothing that the manifest lacks, as far as redis-ha knows */
  readonly runTime?: RunTimeStatus | undefined;
  /** how the sentinels learn of a new master; absent: not checked yet */
  readonly announcement?: Announcement | undefined;
  readonly members: readonly MemberStatus[];
  /** Redis pods without redis-ha; the group copies its data from them (adoption) or back to them (release) */
  readonly outsiders: readonly string[];
  /** the timelines of the recent changes of master, newest first */
  readonly changes: readonly Timeline[];
  /** the replicas that can take over in a hand-over, best first */
  readonly successors: readonly string[];
  /** the running servers, freshest data first; empty while there is a confirmed master */
  readonly candidates: readonly Candidate[];
}

/** What the servers have only in memory. */
export interface RunTimeStatus {
  /** the settings that an adoption has carried over, as lines of a configuration file */
  readonly settings: readonly string[];
  /** the names of the users that were made with ACL SETUSER */
  readonly users: readonly string[];
}

/** A notice about the group. Events, log lines and metrics use the same `reason`. */
export interface Note {
  readonly reason: string;
  readonly message: string;
  readonly level: Level;
}

/** A master record from the master Service. It says which pod became the master, when and why. */
export interface MasterPeriod {
  readonly pod: string;
  /** the PersistentVolumeClaim with its data, if it had one */
  readonly volume?: string;
  /** ISO time */
  readonly since: string;
  /** a reason of model/reasons.ts */
  readonly reason: string;
  readonly epoch: number;
  /** the group had lost all its data when this pod became the master */
  readonly isEmpty?: true;
}

export interface MemberStatus extends Pick<Reach, "mesh"> {
  readonly pod: string;
  readonly node?: string;
  readonly zone?: string;
  readonly ip?: string;
  readonly createdAt: number;
  readonly restarts: number;
  readonly terminating: boolean;
  /** its pod object is deleted, but its process still answers */
  readonly orphan: boolean;
  /** its processes have ended and will not restart */
  readonly ended: boolean;
  /** its node is cordoned or deleted */
  readonly nodeGoing: boolean;
  readonly volume?: string;
  /** the value of the readiness gate IN_SYNC_GATE (names.ts); absent: the pod has no such condition, or none yet */
  readonly inSync?: boolean;
  /** the group name in the pod's annotation; set only if the pod actually runs in a different group */
  readonly otherGroup?: string;
  /** the kubelet's word for what keeps the pod from being ready, such as ImagePullBackOff */
  readonly obstacle?: string;
  /** the kubelet's word for the last kill or the eviction, such as OOMKilled */
  readonly killed?: string;
  /** absent: this pod runs no Redis server */
  readonly redis?: RedisStatus | Down;
  /** absent: this pod runs no sentinel */
  readonly sentinel?: SentinelStatus | Down;
  /** absent: the pod's Redis does not answer, or its guard has not reported, as those of older versions never do */
  readonly guard?: GuardStatus;
}

export type GuardStatus = Omit<GuardReport, "state"> & { readonly state: GuardReport["state"] | "disabled" };

/**
 * A server that gives no usable answer. `state` has one of these values:
 * - "refused": the connection was refused.
 * - "timeout": the server does not answer.
 * - "denied": the password or the certificate is wrong.
 * - "invalid": the server sent an invalid reply.
 * - "unknown": the handlers have not connected yet, or another pod now has the server's address.
 */
export interface Down {
  readonly state: "refused" | "timeout" | "denied" | "invalid" | "unknown";
  /** when the handlers pod first saw this state */
  readonly since: number;
}

export interface RedisStatus {
  readonly state: "up";
  readonly role: "master" | "replica";
  /** the pod name (or else the address) of its master; absent for a master, and for a server that waits for a master */
  readonly of?: string;
  readonly linkUp: boolean;
  /** how long its link has been down; absent for a master, and if the link is up or was never up since the start */
  readonly linkDownMs?: number;
  readonly syncing: boolean;
  readonly loading: boolean;
  /** how much of its own data the server has; absent in the answer of older handlers */
  readonly data?: DataState;
  /** the replication offset, in bytes */
  readonly offset: number;
  readonly keys: number;
  readonly memory?: MemoryStatus;
  /** the product and its version, such as `valkey 8.1.4`; absent in the answer of older handlers */
  readonly version?: string;
  /** the maxmemory with which it has started; 0: none; absent: not known */
  readonly configuredMaxmemoryBytes?: number;
  /** whether a client must log in, by the server's own list of users; absent: not read */
  readonly hasPassword?: boolean;
  /** the setting `appendonly`; absent: not read yet */
  readonly appendOnly?: boolean;
  /** false: it has neither save points nor an append-only file; absent: it has */
  readonly saves?: false;
  /** the folder of its data files, if its pod mounts a PVC and the folder is not on it */
  readonly savesOutsideVolume?: string;
  /** how long its last snapshot took; absent: less than a second, or it has made none */
  readonly lastSaveSeconds?: number;
  /** how long its last full copy took, with the load; absent: these handlers have seen none */
  readonly lastCopySeconds?: number;
  /** bytes behind the confirmed master; absent: no master is confirmed, or it does not list this replica as online */
  readonly lagBytes?: number;
  /** seconds since its last acknowledgement, as the master reports */
  readonly lagSeconds?: number;
}

/** The memory of a server against its limits, in bytes. A limit that is not set is absent. */
export interface MemoryStatus {
  readonly usedBytes: number;
  /** the container's limit */
  readonly limitBytes?: number;
  readonly maxmemoryBytes?: number;
}

export interface SentinelStatus {
  readonly state: "up";
  /** TILT mode: its clock has jumped or it was blocked, so it starts no failover; it still votes */
  readonly tilt: boolean;
  /** the pod name (or else the address) of the master that it monitors; absent: it monitors no master */
  readonly names?: string;
  /** it reports the master as down */
  readonly suspects: boolean;
  /** it has a failover in progress */
  readonly electing: boolean;
}

/** A server that a person can promote while the group has no master. */
export interface Candidate {
  readonly pod: string;
  readonly keys: number;
  readonly offset: number;
  /** its replication ID: only offsets with the same ID can be compared */
  readonly replid: string;
  /** the modification time of the data files that the server found at its start; absent: it found none */
  readonly filesAt?: number;
  /** it is the last master's pod, or has its volume */
  readonly lastMaster: boolean;
}

/** Only a recorder knows what the store contains, so those fields are absent without one. */
export interface ArchiveStatus extends Partial<ArchiveSummary>, Pick<Recording, "progress" | "error"> {
  /** `s3://BUCKET/PATH` */
  readonly location: string;
  /** the pod that has the order to record */
  readonly recorder?: string | undefined;
  readonly stage?: Recording["stage"] | undefined;
}

/** The alert RedisHaArchiveBehind has the same limit. */
export const ARCHIVE_BEHIND_MS = 60_000;

export const isBehind = ({ restorableUntil }: ArchiveStatus, now: number): boolean =>
  restorableUntil === undefined || now - restorableUntil > ARCHIVE_BEHIND_MS;

export interface RestoreStatus
  extends Pick<Restoration, "id" | "step" | "source" | "time" | "pod" | "since" | "message">,
    Pick<Replay, "progress" | "error"> {
  /** of the step "playing" */
  readonly phase?: Phase | undefined;
  /** the URL of the source; absent for a file */
  readonly location?: string | undefined;
  /** the time of the last write that it will play, or as a follower has played */
  readonly lastWriteAt?: number | undefined;
}
