/** Defines the state that decide() keeps between the rounds of a group's loop. Losing this state does no harm. */

import type { ServicesMemory } from "./adoption/services.ts";
import type { Address } from "./facts.ts";
import type { RecentOffsets } from "./servers/caught-up.ts";
import type { ClientErrors, Disconnections } from "./servers/client-errors.ts";
import type { CopiesMemory } from "./servers/full-syncs.ts";
import type { LossMemory } from "./servers/loss-memory.ts";
import type { CausesMemory } from "./status/causes.ts";
import type { PasswordMemory } from "./users/passwords.ts";
import type { Users } from "./users/separate-users.ts";
import type { Move, SpreadMemory, Survival } from "./workloads/survival.ts";
import type { PlannedWrites } from "./workloads/workloads.ts";

export interface Memory extends CausesMemory, CopiesMemory {
  /** the answer of the last round; absent without a confirmed master */
  readonly survival?: Survival | undefined;
  readonly spread?: SpreadMemory | undefined;
  /** the moves to the PVC in the manifest that the loop must check; the same array until its content changes */
  readonly returnMoves?: readonly Move[] | undefined;
  readonly offsets?: RecentOffsets;
  readonly losses?: LossMemory;
  /** the last confirmed master */
  readonly master:
    | {
        readonly uid: string;
        readonly address: Address;
        readonly epoch: number;
        readonly replid: string;
        readonly runId?: string;
        /** its replication offset at `seenAt` */
        readonly offset?: number;
        /** no write of a client that it had taken by then lies beyond this offset */
        readonly writesEndAt?: number;
        /** absent: it had no complete append-only file that outlasts its container */
        readonly appendfsync?: string | undefined;
        readonly seenAt: number;
        /** the most replicas that have had a link to it at one time */
        readonly mostReplicas?: number;
        /** when the master before it was lost; absent: this process saw no master before it */
        readonly changeBeganAt?: number | undefined;
      }
    | undefined;
  /** whether the master with this run ID has ever needed a replica for a write, and since when it takes writes without one */
  readonly protection?:
    | { readonly runId: string; readonly wasStrict: boolean; readonly aloneSince: number | undefined }
    | undefined;
  /** since when there is no confirmed master; undefined while there is one */
  readonly lostAt: number | undefined;
  /**
   * Set only while there is no confirmed master (decide/failover/await-restart.ts).
   * - "copied": a replica has the lost master's writes, or that master had no append-only file.
   * - "unsure": a replica has all writes that are known, but `appendfsync always` promises the very last one too.
   * - "ahead": no replica is known to have them.
   */
  readonly lostFile?: "copied" | "unsure" | "ahead" | undefined;
  /** the replicas have priority 0, because the group waits for the lost master's restart */
  readonly awaitsRestart?: boolean;
  /** the run IDs of the servers to which redis-ha has not given priority 0. If one of them has it, a client has set it */
  readonly electable?: readonly string[] | undefined;
  readonly crashes?: Crashes | undefined;
  /** a master that was "unsure", and has taken no write since it got its role back with this run ID and `lastWrite.count` */
  readonly restart?:
    | (Pick<Memory, "lostAt"> & {
        readonly master: NonNullable<Memory["master"]>;
        readonly runId: string;
        readonly count: string;
      })
    | undefined;
  /** since when every round has had a confirmed master; absent: the last round had none */
  readonly confirmedSince?: number | undefined;
  /**
   * Set only while no master is confirmed. Choosing a master needs answers from one Redis and a sentinel majority.
   * `since`: when enough servers began to answer. The timeouts for missing data start at this time.
   * `missingSince`: since when too few servers have answered; undefined: enough servers answer.
   */
  readonly ableToChoose: { readonly since: number; readonly missingSince: number | undefined } | undefined;
  /** when the group was first seen */
  readonly firstSeenAt: number;
  /** since when this handlers process has held the Lease; undefined: it is not the leader */
  readonly leadingSince: number | undefined;
  /** since when a sentinel has listed each dead peer; the keys come from `deadEntries` (sentinels.ts) */
  readonly deadSince: ReadonlyMap<string, number>;
  /** by pod UID: when its sentinel was reset, if that was a moment ago */
  readonly sentinelResets: ReadonlyMap<string, number>;
  /** by IP address: the run ID of the group's last server there, while a sentinel may list that address */
  readonly serversSeen: ReadonlyMap<string, string>;
  /** the epoch that the sentinels must reach before `writeOff` writes off several of them */
  readonly raisedEpoch?: number | undefined;
  /** the loss of the quorum was reported, and the quorum has not come back yet */
  readonly quorumLost: boolean;
  /** since when the master's min-replicas-to-write has been too high for the size of the group; otherwise undefined */
  readonly smallerSince: number | undefined;
  /** the volumes that a recovery waits for, and when a pod last had each of them */
  readonly awaitedVolumes: readonly { readonly volume: string; readonly seenAt: number }[];
  /** when a sentinel was last restarted */
  readonly sentinelRestartedAt: number;
  /** a failed hand-over, adoption or release is not tried again before this time */
  readonly handoverNotBefore: number;
  /** why a planned change of master is wanted, and since when; undefined: none is wanted */
  readonly handoverWanted: WantedChange | undefined;
  /** recently assigned sentinel slots, by pod UID; prevents assigning a slot twice while the watch cache is stale */
  readonly slotsGiven: ReadonlyMap<string, { readonly slot: number; readonly at: number }>;
  /** the master before the present one */
  readonly previous: Address | undefined;
  /** the value of `leadingSince` when the policy `unfinished` last took up the work of the previous leader */
  readonly inheritedFor: number | undefined;
  /** a refused or failed promotion is not tried again before this time */
  readonly promoteNotBefore: number;
  /** promotions tried since the group last had a master */
  readonly promotionsTried: number;
  /** since when the selected master (`uid`) has been missing from the EndpointSlices; undefined: it is not missing */
  readonly endpointsLate: { readonly uid: string; readonly since: number } | undefined;
  /** since when a Service has not led to the confirmed master (`uid`), and how; undefined: all do, or there is no master */
  readonly unrouted?: { readonly uid: string; readonly since: number; readonly how: string } | undefined;
  /** the server that copies a plain Redis, and from when its readiness says that it has passed its probes */
  readonly adopter?: { readonly runId: string; readonly judgedAt: number } | undefined;
  /** the run ID of the present master, if it was made to give its role to the pod which the master Service selects */
  readonly roleReturnedBy?: string | undefined;
  /**
   * Counts how often redis-ha has pointed the Service's selector at the current master. `at` is the time of the last
   * change. A `count` above 1 means that another program overwrites the selector.
   */
  readonly moved:
    | {
        readonly uid: string;
        readonly epoch: number;
        /** the resourceVersion of the Service just before the last change */
        readonly version: string;
        readonly count: number;
        readonly at: number;
      }
    | undefined;
  /**
   * Detects replicas whose full synchronization fails repeatedly. `master` is the run ID of the master. When a
   * replica's link goes down, `baseline` stores the master's `fullSyncs` counter under the replica's pod UID.
   */
  readonly fullSyncCounts: { readonly master: string; readonly baseline: ReadonlyMap<string, number> } | undefined;
  /** how many pauses of the guards this process has noticed, and the last count of each server, by pod UID */
  readonly guardPauses?: {
    readonly total: number;
    readonly seen: ReadonlyMap<string, { readonly runId: string; readonly pauses: number }>;
  };
  /** detects stuck replicas: since when each connecting replica (by pod UID) has been missing from the master's INFO */
  readonly unlistedSince?: ReadonlyMap<string, number> | undefined;
  /** absent: this process leads no change of the password, or has not asked the servers yet */
  readonly password?: PasswordMemory | undefined;
  /** the users that this leader has last seen on every server of a group with separate users */
  readonly usersOfAll?: Users | undefined;
  readonly services?: ServicesMemory;
  readonly clientErrors?: ClientErrors;
  /** by pod UID */
  readonly disconnections?: ReadonlyMap<string, Disconnections>;
  /** since when no archiver records, in a group with an archive and a master */
  readonly unrecordedSince?: number | undefined;
  /** what a restore has waited for in the last round, and since when */
  readonly restoreWait?: { readonly what: string; readonly since: number } | undefined;
  readonly plannedGrowth?: PlannedWrites | undefined;
  readonly plannedRenewals?: PlannedWrites | undefined;
}

/** The memory of a handlers process that sees this group for the first time. */
export function freshMemory(at: number): Memory {
  return {
    master: undefined,
    lostAt: undefined,
    ableToChoose: undefined,
    firstSeenAt: at,
    leadingSince: undefined,
    deadSince: new Map(),
    sentinelResets: new Map(),
    serversSeen: new Map(),
    sentinelRestartedAt: 0,
    quorumLost: false,
    smallerSince: undefined,
    awaitedVolumes: [],
    handoverNotBefore: 0,
    handoverWanted: undefined,
    slotsGiven: new Map(),
    previous: undefined,
    inheritedFor: undefined,
    promoteNotBefore: 0,
    promotionsTried: 0,
    endpointsLate: undefined,
    moved: undefined,
    fullSyncCounts: undefined,
  };
}

/** The recent crashes of the master's pod (decide/failover/crash-loop.ts). */
export interface Crashes {
  readonly uid: string;
  /** of the last process that has answered */
  readonly runId: string;
  /** when each process ended, by run ID */
  readonly ends: ReadonlyMap<string, number>;
}

export interface WantedChange {
  readonly cause: string;
  /** when the change was first wanted */
  readonly since: number;
  /** when a round last held the change back, because no dry run of its patch had passed */
  readonly heldBackAt?: number;
  /** when job workers were made to leave for this try of the change */
  readonly dismissedAt?: readonly number[];
}
