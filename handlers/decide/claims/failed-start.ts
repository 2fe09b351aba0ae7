/** Notices a pod that cannot start on the original PVC. Beside a running master, a sibling serves the group as well. Pure. */

import { SPREAD } from "../../../model/timing.ts";
import { awaitedInLostZone } from "./lost-nodes.ts";
import { hasMaster, type PoolPod, type PoolState } from "./state.ts";

/** The member that may use the original, and does not start. Crashes that come long after the grant are not the PVC's doing. */
export function stalledOnOriginal({ pool, poolPods, master, now }: PoolState): PoolPod | undefined {
  const pod = poolPods.find(({ kind, phase, claim }) => kind === "member" && phase === "granted" && claim === pool.original);
  if (pod?.stall === undefined || pod.uid === master?.uid) return undefined;
  return pod.stall !== "crash" || now - (pool.record.grantedAt ?? 0) < SPREAD.startMs ? pod : undefined;
}

/** That member, once it has had its time. The time counts from the grant, because the PVC's former pod can take long to end. */
export function failedOnOriginal(state: PoolState): PoolPod | undefined {
  const { pool, now } = state;
  const pod = stalledOnOriginal(state);
  if (pod?.stall === undefined || !hasMaster(state) || awaitedInLostZone(state).includes(pool.original)) return undefined;
  if (pod.stall === "crash") return pod;
  const waitMs = pod.stall === "node" && mayGetNewNode(state) ? SPREAD.startMs : SPREAD.giveUpMs[pod.stall];
  return now - (pool.record.grantedAt ?? 0) >= waitMs ? pod : undefined;
}

/** Whether a node that an autoscaler adds could mount the original. A pod on a sibling would wait for that node too. */
const mayGetNewNode = ({ pool, reach, volumes }: PoolState): boolean =>
  !reach.has(pool.original) || volumes?.get(pool.original)?.isZonal === true;

/** Since when new pods avoid the original, in ms since 1970; undefined: they do not. */
export function avoidedSince(state: PoolState): number | undefined {
  const { failedAt } = state.pool.record;
  if (failedAt !== undefined && Math.abs(state.now - failedAt) < SPREAD.avoidMs) return failedAt;
  return failedOnOriginal(state) && state.now;
}
