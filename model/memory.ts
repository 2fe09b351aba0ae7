/** What decide() keeps from one round of a group's loop to the next. Losing it does no harm. */
import type { Address } from "./facts.ts";

export interface Memory {
  /** the last confirmed master */
  readonly master:
    | {
        readonly uid: string;
        readonly address: Address;
        readonly epoch: number;
        readonly replid: string;
        readonly seenAt: number;
      }
    | undefined;
  /** since when there is no confirmed master; undefined while there is one */
  readonly lostAt: number | undefined;
  /** since when every round has had a confirmed master; absent: the last round had none */
  readonly confirmedSince?: number | undefined;
  /**
   * `since`: when a majority of the sentinels and at least one Redis began to answer, so that a master can be chosen.
   * Waits for missing data count from `since`. `missingSince`: when these answers stopped; undefined: they continue.
   * The field is set only while there is no confirmed master.
   */
  readonly ableToChoose: { readonly since: number; readonly missingSince: number | undefined } | undefined;
  /** when the group was first seen */
  readonly firstSeenAt: number;
  /** since when this process leads; undefined while it does not */
  readonly leadingSince: number | undefined;
  /** since when a sentinel has listed a peer or replica that is gone; by the key from `deadEntries` (sentinels.ts) */
  readonly deadSince: ReadonlyMap<string, number>;
  /** when a sentinel was last reset; only one is reset at a time */
  readonly sentinelResetAt: number;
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
  readonly handoverWanted: { readonly cause: string; readonly since: number } | undefined;
  /** sentinel slots that were given recently, by pod UID; the watch may not show them yet, and each must stay unique */
  readonly slotsGiven: ReadonlyMap<string, { readonly slot: number; readonly at: number }>;
  /** the master before the present one */
  readonly previous: Address | undefined;
  /**
   * the value of `leadingSince` when the policy `inherit` last completed the work of a previous leader; the policy runs
   * again when the two values differ
   */
  readonly inheritedFor: number | undefined;
  /** a refused or failed promotion is not tried again before this time */
  readonly promoteNotBefore: number;
  /** promotions tried since the group last had a master */
  readonly promotionsTried: number;
  /** since when the selected master (`uid`) has been missing from the EndpointSlices; undefined: it is not missing */
  readonly endpointsLate: { readonly uid: string; readonly since: number } | undefined;
  /**
   * how often redis-ha has set the Service's selector to the present master, and when it last did so; a count above 1
   * means that another program resets the selector
   */
  readonly moved:
    | {
        readonly uid: string;
        readonly epoch: number;
        /** the resourceVersion of the Service at the last repair */
        readonly version: string;
        readonly count: number;
        readonly at: number;
      }
    | undefined;
  /**
   * Detects replicas whose full synchronization fails repeatedly. `master` is the run ID of the master. `firstAt` maps
   * the pod UID of a replica to the master's `fullSyncs` count in the first round in which the replica's link was down.
   */
  readonly fullSyncCounts: { readonly master: string; readonly firstAt: ReadonlyMap<string, number> } | undefined;
  /** since when the master has not listed a replica that tries to connect to it, by pod UID; absent: there is none */
  readonly unlistedSince?: ReadonlyMap<string, number> | undefined;
}

/** The memory of a process that sees this group for the first time. */
export function freshMemory(at: number): Memory {
  return {
    master: undefined,
    lostAt: undefined,
    ableToChoose: undefined,
    firstSeenAt: at,
    leadingSince: undefined,
    deadSince: new Map(),
    sentinelResetAt: 0,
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
