/** Checks the invariants INV1 to INV3 of bench/README.md for one run. Pure. */
import { DOWN_AFTER_DEFAULT_MS } from "../../model/settings/annotation-table.ts";
import { MAX_LAG_OVERRUN_MS, maxLagDefaultS } from "../../model/settings/settings.ts";
import type { Allowed } from "./fault.ts";
import type { Span } from "./spans.ts";

/** The measurements of a run. */
export interface Measured {
  readonly acked: number;
  readonly lost: number;
  /** acknowledged writes per second before the fault */
  readonly rate: number;
  /** how long two or more Redis servers accepted writes at the same time, in ms */
  readonly twoWritableMs: number;
  /** the highest number of addresses that the master Service had at the same time */
  readonly addresses: number;
  /** the periods in which each Redis server accepted writes */
  readonly writable: Readonly<Record<string, readonly Span[]>>;
  /** the time from the end of the fault until the group was whole, in ms; undefined: the wait timed out */
  readonly convergedMs: number | undefined;
}

export interface Verdict {
  /**
   * There was no split brain. The master Service never had two addresses. Two servers accepted writes at the same time
   * for at most FENCE_MS (FENCE_REPLICATED_MS with `durability: replicated`).
   */
  readonly inv1: boolean;
  /** no acknowledged write was lost, except where asynchronous replication makes it unavoidable */
  readonly inv2: boolean;
  /** the group became whole again by itself in time */
  readonly inv3: boolean;
  /** the maximum number of acknowledged writes that the fault is allowed to lose */
  readonly allowedLoss: number;
}

/** How long a cut-off master takes writes with the default min-replicas-max-lag, in ms. */
export const FENCE_MS = maxLagDefaultS(DOWN_AFTER_DEFAULT_MS) * 1000 + MAX_LAG_OVERRUN_MS;
/** How long it takes to demote the old master after Sentinel's down-after timeout has expired, in ms. */
const DEMOTED_MS = 700;
/** How long a master still accepts writes while its packets to the replicas are dropped, in ms. */
export const MUTE_MS = DOWN_AFTER_DEFAULT_MS + DEMOTED_MS;
/**
 * Replaces FENCE_MS for a group with `durability: replicated`. docs/promise.md promises this value, which was
 * measured (docs/design/failover.md) and not computed from the timers.
 */
export const FENCE_REPLICATED_MS = 2500;
/**
 * The allowed replication lag, in ms. When a master dies, the writes within this lag may be lost. The limit is
 * generous: Redis sends the reply and the replication data in the same pass of its event loop.
 */
export const DEATH_MS = 50;
/** The time limit for a group to become fully healthy after a fault (INV3). */
export const CONVERGED_MS = 60_000;

/** @param durable the group has `durability: replicated` and the clients use WAIT: no fault may lose a write */
export function judge(measured: Measured, allowed: Allowed, durable = false): Verdict {
  const windowMs = durable ? 0 : { none: 0, death: DEATH_MS, isolated: FENCE_MS, mute: MUTE_MS }[allowed];
  const fenceMs = durable ? FENCE_REPLICATED_MS : FENCE_MS;
  const allowedLoss = Math.ceil((measured.rate * windowMs) / 1000);
  return {
    inv1: hadOneAddress(measured) && measured.twoWritableMs <= fenceMs,
    inv2: measured.lost <= allowedLoss,
    inv3: measured.convergedMs !== undefined && measured.convergedMs <= CONVERGED_MS,
    allowedLoss,
  };
}

/**
 * Whether the Service never had more than one address, and the probers (prober.ts) saw a writable Redis. Without the
 * second check, a run with broken probers would pass.
 */
export function hadOneAddress({ addresses, writable }: Pick<Measured, "addresses" | "writable">): boolean {
  return addresses === 1 && Object.values(writable).some((spans) => spans.length > 0);
}
