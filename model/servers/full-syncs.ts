/** The types with which redis-ha watches what a full copy costs the server that sends it (docs/design/data.md). */
import * as v from "valibot";
import { fields, matching, type Read } from "../limits/schema.ts";

/** The part of INFO that says what a copy costs. A value is 0 if the server does not report it. */
export interface CopyLoad {
  /** absent: no snapshot is being made */
  readonly fork?: {
    readonly seconds: number;
    /** the memory that exists twice (copy-on-write), by the child's last report */
    readonly cowBytes: number;
    readonly cowAgeS: number;
  };
  /** the last snapshot; absent: there was none, or its copy-on-write is unknown */
  readonly lastFork?: { readonly cowBytes: number; readonly ageS: number };
  /** counts the changes of data, and falls after each save */
  readonly changes: number;
  /** counts the bytes that clients have sent */
  readonly inputBytes: number;
  /** the memory of the backlog */
  readonly backlogBytes: number;
  /** the writes that wait for replicas, beyond the backlog */
  readonly bufferBytes: number;
  readonly nodeBytes: number;
  /** the keys of the last snapshot that it has loaded; absent before Redis 7 */
  readonly loadedKeys?: number;
}

/** How the memory limit of a running container can be raised without a restart. */
export interface Resize {
  readonly container: string;
  /** its request equals its limit, and must rise with it: a resize may not change the pod's QoS class */
  readonly withRequest: boolean;
}

export interface ServerMemory {
  /** the memory limit of the Redis container, or else of the pod, in bytes */
  readonly memoryLimit?: number;
  /** absent: the limit cannot be raised in place */
  readonly resize?: Resize;
}

/** Writes in a second. */
export interface WriteRate {
  readonly changes: number;
  readonly bytes: number;
}

/** What the earlier rounds have seen of the server that sends copies. */
export interface SourceHistory {
  readonly runId: string;
  readonly sample: { readonly at: number; readonly changes: number; readonly inputBytes: number; readonly offset: number };
  /** of the last seconds, the newest first */
  readonly rates: readonly WriteRate[];
  /** the bytes that one change duplicates, as the last long fork has shown */
  readonly cowPerChange?: number | undefined;
  readonly fullSyncs: number;
  /** the largest buffer since the last copy began */
  readonly peakBufferBytes: number;
  /** a replica has asked for another full sync in this round, because its buffer ran over */
  readonly hasOverflowed?: boolean;
  /** the copy-on-write and the buffer, and how much they have grown since the round before */
  readonly syncBytes: number;
  readonly growthBytes: number;
  /** how many copies in a row were given up */
  readonly failures: number;
  readonly postponed?: Postponement | undefined;
}

export interface Postponement {
  /** stays the same, because each new text causes another Event */
  readonly message: string;
  readonly at: number;
  readonly pauseS: number;
  /** the limits and the writes at that time. The wait ends early if a limit changes, or if the writes fall */
  readonly limits: string;
  readonly changes: number;
}

export type Settings = Readonly<Record<string, string>>;

const WORDS = matching(/^[\w -]{0,100}$/);

/** A setting that redis-ha has changed on the server with this run ID. `was` is the user's value. `sets` counts the CONFIG SETs. */
export const TUNED = fields({ setting: WORDS, runId: WORDS, was: WORDS, is: WORDS, sets: v.pipe(v.number(), v.safeInteger()) });
export type Tuned = Read<typeof TUNED>;

/** The annotation MARK.tuning, by which a new leader tells redis-ha's values from the user's. */
export type Tuning = readonly Tuned[];

/** The plain Redis of an adoption, as it last answered. */
export interface AdoptionSource {
  readonly uid: string;
  readonly runId: string;
  readonly keys: number;
  /** the UIDs of the pods whose data is only a copy of it */
  readonly copies: readonly string[];
}

export interface CopiesMemory {
  /** `GuardReport.aborts` of the last round, by pod UID */
  readonly guardAborts?: ReadonlyMap<string, number>;
  /** the record, while the master Service has an older one */
  readonly unrecordedTuning?: Tuning | undefined;
  readonly sourceHistory?: SourceHistory | undefined;
  readonly adoptionSource?: AdoptionSource | undefined;
}
