/** Checks the invariants for one group in one episode (a series of faults and the recovery from them). Pure. */
import { DEATH_MS, FENCE_MS, hadOneAddress } from "../matrix/judge.ts";
import type { Span } from "../matrix/spans.ts";
import type { Cost } from "./fault.ts";

export interface CausedFault {
  /** ms since 1970 */
  readonly at: number;
  readonly what: string;
  /** the name of the affected group (`Kind.name` in groups.ts); "" if the fault affects all groups */
  readonly group: string;
  readonly cost: Cost;
}

export interface Measured {
  readonly kind: string;
  readonly acked: number;
  readonly lost: number;
  /** acknowledged writes per second without a fault */
  readonly rate: number;
  readonly gapMs: number;
  readonly errors: Readonly<Record<string, number>>;
  /** the maximum number of addresses that the master Service had at the same time */
  readonly addresses: number;
  /** the periods in which each Redis server accepted writes, in ms */
  readonly writable: Readonly<Record<string, readonly Span[]>>;
  /** the time from the end of the last fault until the group was whole; undefined if the wait timed out */
  readonly convergedMs: number | undefined;
  /** why the group was not fully healthy at the timeout; undefined if it recovered in time */
  readonly missing: string | undefined;
  /** the faults that affected this group */
  readonly faults: readonly CausedFault[];
}

export interface GroupVerdict extends Omit<Measured, "faults" | "writable"> {
  readonly allowedLoss: number;
  /** the longest period in which two Redis servers accepted writes at the same time, in ms */
  readonly twoWritableMs: number;
  /** whether the invariants INV1, INV2 and INV3 of bench/README.md were kept */
  readonly inv1: boolean;
  readonly inv2: boolean;
  readonly inv3: boolean;
}

/**
 * The allowed replication lag in an episode with lost or delayed packets, in ms. Other episodes use DEATH_MS. When a
 * master dies, the writes within this lag may be lost.
 */
const LATE_MS = 2000;

export function judgeGroup({ faults, writable, ...measured }: Measured): GroupVerdict {
  const count = (cost: Cost): number => faults.filter((one) => one.cost === cost).length;
  const death = count("late") > 0 ? LATE_MS : DEATH_MS;
  const windowMs = count("death") * death + count("isolated") * FENCE_MS;
  const allowedLoss = Math.ceil((measured.rate * windowMs) / 1000);
  const twoWritableMs = longestOverlapMs(Object.values(writable));
  return {
    ...measured,
    allowedLoss,
    twoWritableMs,
    inv1: hadOneAddress({ ...measured, writable }) && twoWritableMs <= FENCE_MS,
    inv2: measured.lost <= allowedLoss,
    inv3: measured.convergedMs !== undefined,
  };
}

/**
 * Returns the length of the longest continuous period that at least two of the lists cover. The spans within one list
 * must not overlap each other.
 */
export function longestOverlapMs(lists: readonly (readonly Span[])[]): number {
  const edges = lists.flatMap((spans) => spans.flatMap(({ from, to }) => [edge(from, 1), edge(to, -1)]));
  edges.sort((one, other) => one.at - other.at || one.step - other.step);
  let on = 0;
  let since: number | undefined;
  let longest = 0;
  for (const { at, step } of edges) {
    on += step;
    if (on >= 2) since ??= at;
    else if (since !== undefined) {
      longest = Math.max(longest, at - since);
      since = undefined;
    }
  }
  return longest;
}

const edge = (at: number, step: 1 | -1): { at: number; step: 1 | -1 } => ({ at, step });
