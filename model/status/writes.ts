/** The types that say whether a group takes writes, and which intended condition it is in. handlers/status computes them. */

/** Why a write fails although nobody wants that. The metric `redis_ha_group_writes_refused` has these words. */
export type Fault =
  | "no-master"
  | "loading"
  | "cannot-save"
  | "maxmemory"
  | "too-few-replicas"
  | "paused"
  | "maxclients"
  | "not-routed";

/** Why a group is meant to take no writes. */
export type Purpose = "standby" | "restoring" | "stopped" | "adopting";

export type Writes =
  | { readonly accepted: true }
  | { readonly accepted: false; readonly intended: true; readonly cause: Purpose; readonly message: string }
  | Refusal;

export interface Refusal {
  readonly accepted: false;
  readonly intended: false;
  readonly cause: Fault;
  readonly message: string;
  /** the change that helps; absent: redis-ha works on it, or another message says what to do */
  readonly help?: string;
}

export const refusalOf = (writes: Writes | undefined): Refusal | undefined =>
  writes?.accepted === false && !writes.intended ? writes : undefined;

/** The answer in a few words. */
export function writesText(writes: Writes): string {
  if (writes.accepted) return "takes writes";
  return `${writes.intended ? "takes no writes" : "writes fail"}: ${writes.message}`;
}

/**
 * A condition that a user has asked for. It needs no repair, although the group may have no master.
 * - "adopting": the group takes over from a plain Redis, or starts its first replicas after that.
 * - "stopped": its workloads are scaled to 0 or deleted.
 * - "leaving", "left": the annotation was removed, and a plain Redis takes over or has taken over.
 */
export interface Intended {
  readonly condition: "adopting" | "stopped" | "leaving" | "left";
  /** how far it is, as a clause */
  readonly progress: string;
}

/** What the workloads of a group without pods ask for. "pods": they want pods of the group, and get none. */
export type WorkloadsWant = "pods" | "plain-pods" | "nothing";

export const LEFT: Intended = { condition: "left", progress: "the workload runs without redis-ha again" };
