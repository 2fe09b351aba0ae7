/**
 * Defines the group status that the metrics, the dashboard and the command line show. `handlers/status/` computes it,
 * and the admin port serves it at `/groups`. It contains no passwords, and no Redis keys or values. Unless stated
 * otherwise, times are in ms since 1970, by the clock of the handlers pod that read the facts.
 */

import * as v from "valibot";
import { AMOUNT, type ArchiveSummary, type Recording, type Replay } from "../archive/archiver.ts";
import type { Phase, Restoration } from "../archive/restore.ts";
import { fields, list, type Read, validItems } from "../limits/schema.ts";
import { MAX_NAME_LENGTH } from "../names.ts";
import type { Plan } from "../plan.ts";
import type { Level } from "../reasons.ts";
import type { Announcement } from "../servers/announcement.ts";
import type { DataState } from "../servers/data-state.ts";
import type { GuardReport } from "../servers/guard.ts";
import type { Work } from "../servers/work.ts";
import type { Survival } from "../workloads/survival.ts";
import { LOSS, MAX_LOSSES } from "./master-record.ts";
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

export type GuardStatus = Omit<GuardReport, "state"> & { readonly state: GuardReport["state"] | "disabled" };

/** Only a recorder knows what the store contains, so those fields are absent without one. */
export interface ArchiveStatus extends Partial<ArchiveSummary>, Pick<Recording, "progress" | "error"> {
  /** `s3://BUCKET/PATH` */
  readonly location: string;
  /** the pod that has the order to record */
  readonly recorder?: string | undefined;
  readonly stage?: Recording["stage"] | undefined;
}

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

const TEXT = v.string();
const FLAG = v.boolean();
/** The length is limited, because one very long name would widen every row of a printed table. */
const NAME = v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH));
/** One of a few words. Any name passes, because newer handlers may know more of them. */
const word = <Word extends string>(): v.GenericSchema<unknown, Word> => v.custom<Word>((value) => v.is(NAME, value));
/** Null passes, because JSON.stringify turns NaN and Infinity into null. */
const NUMBER = v.custom<number>((value) => value === null || Number.isFinite(value));

/** A part whose type another file defines. Only the fields that commands read for every group are checked. */
function part<Type>(checked: v.ObjectEntries, optional: v.ObjectEntries = {}): v.GenericSchema<unknown, Type> {
  const schema = fields({ ...checked, ...v.partial(v.object(optional)).entries });
  return v.custom<Type>((value) => v.is(schema, value));
}

const RISK = part({ kind: NAME, level: NAME, message: TEXT, help: TEXT }, { name: NAME });
const SURVIVAL = part<Survival>({ risks: list(RISK) });
const WRITES = part<Writes>({ accepted: FLAG }, { cause: NAME, message: TEXT, help: TEXT });
const INTENDED = part<Intended>({ condition: NAME, progress: TEXT });
const UNREACHED = part<Unreached>({ pod: NAME }, { mesh: NAME });
const WORK = part<Work>({ pod: NAME, phase: NAME }, { percent: NUMBER, secondsLeft: NUMBER });
const ANNOUNCEMENT = part<Announcement>({ by: NAME, why: TEXT });
const GUARD = part<GuardStatus>({ state: NAME, connected: NUMBER, peers: NUMBER, pauses: NUMBER });
const steps = list(fields({ step: TEXT, ms: NUMBER }));
const TIMELINE = part<Timeline>({ kind: NAME, cause: TEXT, startedAt: TEXT, from: TEXT, to: TEXT, outcome: TEXT, steps });
const OF_ARCHIVER = { progress: part({ done: NUMBER }, { total: NUMBER }), error: TEXT };
const ARCHIVE = part<ArchiveStatus>(
  { location: TEXT },
  { recorder: NAME, stage: NAME, restorableUntil: AMOUNT, bytes: NUMBER, gaps: list(v.unknown()), ...OF_ARCHIVER },
);
const RESTORE = part<RestoreStatus>(
  { step: NAME, source: NAME, pod: TEXT, since: AMOUNT },
  { location: TEXT, time: AMOUNT, lastWriteAt: AMOUNT, message: TEXT, ...OF_ARCHIVER },
);

/** A state that has lasted no longer than it does in an ordinary roll-out, scaling or failover. */
const PASSING = fields({
  /** words that can follow "wait for" */
  waitsFor: TEXT,
  /** the master, if it has only missed an answer */
  lateMaster: v.optional(NAME),
});
export type Passing = Read<typeof PASSING>;

/** The part of the status that is shown for all groups at once. */
const SUMMARY = {
  namespace: NAME,
  cluster: NAME,
  state: word<GroupState>(),
  /** when the facts were read; absent: not yet */
  readAt: v.optional(NUMBER),
  /** the master's pod, according to Sentinel or the master record; set only if the server's ROLE reply agrees */
  master: v.optional(NAME),
  /** since when that pod is the master, as ISO time, from the master record */
  since: v.optional(TEXT),
  /** `up`: servers that answer. `attached`: replicas whose link to their master is up */
  redis: fields({ up: NUMBER, all: NUMBER, attached: NUMBER }),
  /**
   * `watching`: sentinels that answer, monitor the group, and are not in TILT mode.
   * `up`: those in `watching`, plus sentinels that answer but monitor no master yet.
   * `needed`: the number of votes that elect a master, which is a majority of all voters.
   */
  sentinels: fields({ up: NUMBER, all: NUMBER, watching: NUMBER, needed: NUMBER }),
  /** the largest lag among the replicas; absent if no master is confirmed or no replica is connected to the master */
  lagBytes: v.optional(NUMBER),
  lagSeconds: v.optional(NUMBER),
  /** set while the group has no master on purpose: it loads a restore, or is a read-only copy of its source */
  mode: v.optional(word<"restoring" | "following">()),
  /** absent: no master is confirmed */
  survival: v.optional(SURVIVAL),
  /** whether a write works now; absent: redis-ha cannot read the server that gets the writes */
  writes: v.optional(WRITES),
  /** absent: the group is in no condition that a user has asked for */
  intended: v.optional(INTENDED),
  /** the master, if redis-ha cannot reach it and knows of no fault. The state is "degraded" then */
  unreached: v.optional(UNREACHED),
  /** in a halted adoption: the plain Redis that the clients still use */
  stillServing: v.optional(NAME),
  /** absent: the group is calm, or its state does not pass by itself */
  passing: v.optional(PASSING),
  /** the saves, copies, loads and rewrites that run; absent: there are none */
  work: v.optional(list(WORK)),
  /** the reasons of the Warnings that stand; absent: there are none */
  warnings: v.optional(list(NAME)),
};
export type GroupSummary = Read<ReturnType<typeof fields<typeof SUMMARY>>>;

/** What the servers have only in memory. */
const RUN_TIME = fields({
  /** the settings that an adoption has carried over, as lines of a configuration file */
  settings: list(TEXT),
  /** the names of the users that were made with ACL SETUSER */
  users: list(TEXT),
});
export type RunTimeStatus = Read<typeof RUN_TIME>;

/** A notice about the group. Events, log lines and metrics use the same `reason`. */
const NOTE = fields({
  reason: TEXT,
  message: TEXT,
  level: word<Level>(),
});
export type Note = Read<typeof NOTE>;

/** A master record from the master Service. It says which pod became the master, when and why. */
const MASTER_PERIOD = fields({
  pod: TEXT,
  /** the PersistentVolumeClaim with its data, if it had one */
  volume: v.optional(NAME),
  /** ISO time */
  since: TEXT,
  /** a reason of model/reasons.ts */
  reason: NAME,
  epoch: NUMBER,
  /** the group had lost all its data when this pod became the master */
  isEmpty: v.optional(v.literal(true)),
  losses: v.optional(validItems(LOSS, 0, MAX_LOSSES)),
});
export type MasterPeriod = Read<typeof MASTER_PERIOD>;

/**
 * A server that gives no usable answer. `state` has one of these values:
 * - "refused": the connection was refused.
 * - "timeout": the server does not answer.
 * - "denied": the password or the certificate is wrong.
 * - "invalid": the server sent an invalid reply.
 * - "unknown": the handlers have not connected yet, or another pod now has the server's address.
 */
const DOWN = fields({
  state: v.pipe(
    word<"refused" | "timeout" | "denied" | "invalid" | "unknown">(),
    v.check((state) => String(state) !== "up"),
  ),
  /** when the handlers pod first saw this state */
  since: NUMBER,
});
export type Down = Read<typeof DOWN>;

/** The memory of a server against its limits, in bytes. A limit that is not set is absent. */
const MEMORY = fields({
  usedBytes: NUMBER,
  /** the container's limit */
  limitBytes: v.optional(NUMBER),
  maxmemoryBytes: v.optional(NUMBER),
});
export type MemoryStatus = Read<typeof MEMORY>;

const REDIS = fields({
  state: v.literal("up"),
  role: word<"master" | "replica">(),
  /** the pod name (or else the address) of its master; absent for a master, and for a server that waits for a master */
  of: v.optional(TEXT),
  linkUp: FLAG,
  /** how long its link has been down; absent for a master, and if the link is up or was never up since the start */
  linkDownMs: v.optional(NUMBER),
  syncing: FLAG,
  loading: FLAG,
  /** how much of its own data the server has */
  data: word<DataState>(),
  /** the replication offset, in bytes */
  offset: NUMBER,
  keys: NUMBER,
  memory: v.optional(MEMORY),
  /** the product and its version, such as `valkey 8.1.4` */
  version: NAME,
  /** the maxmemory with which it has started; 0: none; absent: not known */
  configuredMaxmemoryBytes: v.optional(NUMBER),
  /** whether a client must log in, by the server's own list of users; absent: not read */
  hasPassword: v.optional(FLAG),
  /** the setting `appendonly`; absent: not read yet */
  appendOnly: v.optional(FLAG),
  /** false: it has neither save points nor an append-only file; absent: it has */
  saves: v.optional(v.literal(false)),
  /** the folder of its data files, if its pod mounts a PVC and the folder is not on it */
  savesOutsideVolume: v.optional(NAME),
  /** how long its last snapshot took; absent: less than a second, or it has made none */
  lastSaveSeconds: v.optional(NUMBER),
  /** how long its last full copy took, with the load; absent: these handlers have seen none */
  lastCopySeconds: v.optional(NUMBER),
  /** bytes behind the confirmed master; absent: no master is confirmed, or it does not list this replica as online */
  lagBytes: v.optional(NUMBER),
  /** seconds since its last acknowledgement, as the master reports */
  lagSeconds: v.optional(NUMBER),
});
export type RedisStatus = Read<typeof REDIS>;

const SENTINEL = fields({
  state: v.literal("up"),
  /** TILT mode: its clock has jumped or it was blocked, so it starts no failover; it still votes */
  tilt: FLAG,
  /** the pod name (or else the address) of the master that it monitors; absent: it monitors no master */
  names: v.optional(TEXT),
  /** it reports the master as down */
  suspects: FLAG,
  /** it has a failover in progress */
  electing: FLAG,
});
export type SentinelStatus = Read<typeof SENTINEL>;

const MEMBER = fields({
  mesh: v.optional(word<NonNullable<Reach["mesh"]>>()),
  pod: NAME,
  node: v.optional(NAME),
  zone: v.optional(NAME),
  ip: v.optional(TEXT),
  createdAt: NUMBER,
  restarts: NUMBER,
  terminating: FLAG,
  /** its pod object is deleted, but its process still answers */
  orphan: FLAG,
  /** its processes have ended and will not restart */
  ended: FLAG,
  /** neither its Redis nor its sentinel has run yet */
  isUnstarted: v.optional(FLAG),
  /** its node is cordoned or deleted */
  nodeGoing: FLAG,
  volume: v.optional(NAME),
  /** the value of the readiness gate IN_SYNC_GATE (names.ts); absent: the pod has no such condition, or none yet */
  inSync: v.optional(FLAG),
  /** the group name in the pod's annotation; set only if the pod actually runs in a different group */
  otherGroup: v.optional(TEXT),
  /** the kubelet's word for what keeps the pod from being ready, such as ImagePullBackOff */
  obstacle: v.optional(NAME),
  /** the kubelet's word for the last kill or the eviction, such as OOMKilled */
  killed: v.optional(NAME),
  /** absent: this pod runs no Redis server */
  redis: v.optional(v.union([REDIS, DOWN])),
  /** absent: this pod runs no sentinel */
  sentinel: v.optional(v.union([SENTINEL, DOWN])),
  /** absent: the pod's Redis does not answer, or its guard has not reported, as those of older pods never do */
  guard: v.optional(GUARD),
});
export type MemberStatus = Read<typeof MEMBER>;

/** A server that a person can promote while the group has no master. */
const CANDIDATE = fields({
  pod: NAME,
  keys: NUMBER,
  offset: NUMBER,
  /** its replication ID: only offsets with the same ID can be compared */
  replid: TEXT,
  /** the modification time of the data files that the server found at its start; absent: it found none */
  filesAt: v.optional(NUMBER),
  /** it is the last master's pod, or has its volume */
  lastMaster: FLAG,
});
export type Candidate = Read<typeof CANDIDATE>;

/** Everything about one group. */
const GROUP = fields({
  ...SUMMARY,
  /** whether this status comes from the redis-ha pod that holds the Lease; only that pod's `notes` are authoritative */
  leading: FLAG,
  /** it was read from the conditions of the master Service (conditions.ts), so nothing is known about the single servers */
  isStored: v.optional(v.literal(true)),
  /** it is stored, and nothing shows whether the handlers still keep it current */
  isUnconfirmed: v.optional(FLAG),
  /** why the group is halted, as `REASON: message`; absent if it is not */
  halted: v.optional(TEXT),
  /** redis-ha cannot manage the group at all, for example because its Secret is missing; requests have no effect */
  blocked: FLAG,
  notes: list(NOTE),
  service: fields({
    name: NAME,
    exists: FLAG,
    /** the pod that its selector names; absent: no running pod */
    leadsTo: v.optional(NAME),
    /** the address for clients outside the cluster; absent: the group is not exposed */
    outside: v.optional(TEXT),
  }),
  /** since when the handlers pod has seen no confirmed master; absent while a master is confirmed */
  lostAt: v.optional(NUMBER),
  /** the master as recorded on the master Service; absent: no record, or the first master is not confirmed yet */
  record: v.optional(MASTER_PERIOD),
  /** the earlier master records, newest first */
  history: list(MASTER_PERIOD),
  requests: v.objectWithRest(
    { handover: v.optional(TEXT), promote: v.optional(TEXT), restore: v.optional(TEXT) },
    v.optional(TEXT),
  ),
  /** absent: the group has no archive */
  archive: v.optional(ARCHIVE),
  /** the restore that runs, or the last one */
  restore: v.optional(RESTORE),
  settings: fields({ downAfterMs: NUMBER, recovery: TEXT, port: NUMBER }),
  /** absent: the master has nothing that the manifest lacks, as far as redis-ha knows */
  runTime: v.optional(RUN_TIME),
  /** how the sentinels learn of a new master; absent: not checked yet */
  announcement: v.optional(ANNOUNCEMENT),
  members: list(MEMBER),
  /** Redis pods without redis-ha; the group copies its data from them (adoption) or back to them (release) */
  outsiders: list(TEXT),
  /** the timelines of the recent changes of master, newest first */
  changes: list(TIMELINE),
  /** the replicas that can take over in a hand-over, best first */
  successors: list(NAME),
  /** the running servers, freshest data first; empty while there is a confirmed master */
  candidates: list(CANDIDATE),
});
export type GroupStatus = Read<typeof GROUP>;

/** A compromised handlers pod can send any JSON. */
export const isWellFormed = (group: GroupStatus): boolean => v.is(GROUP, group);
