/** Says why a pool gets no sibling, and what a person can do. Pure. */

import type { Pod } from "../../../kube/types.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { POOL } from "../../../model/names.ts";
import { isInline, siblingsOf } from "../../../model/volumes/pool.ts";
import { currentClaims, deploymentName, type PoolState } from "./state.ts";
import { folderConflicts } from "./volumes.ts";

export function poolObstacleOf(state: PoolState): string | undefined {
  const { pool, poolPods } = state;
  if (pool.claims.size === 0 && !isInline(pool.original)) return `the PVC ${pool.original} does not exist`;
  const [conflict] = folderConflicts(state, currentClaims(state));
  if (conflict !== undefined)
    return (
      `the PVCs ${conflict.claim} and ${conflict.other} lead to one folder, ${conflict.path}. Let the storage class give each PVC its own ` +
      `(for example with the PVC's name in pathPattern). Then set the reclaim policy of the volume of ${conflict.claim} to Retain, and delete that PVC`
    );
  // A program that comes later, such as a backup, must not keep a group from healing.
  const other = siblingsOf(pool).length === 0 ? poolPods.find(({ kind }) => kind === "foreign") : undefined;
  return other && `pod ${other.name} uses ${pool.original} too, and would no longer see the server's files`;
}

/** @param member any pod of the pool */
export function noClaimMessage({ poolPods }: PoolState, member: Pod, why: string): string {
  const { namespace = "", annotations = {} } = member.metadata ?? {};
  const volume = member.spec?.volumes?.find((one) => one.persistentVolumeClaim?.claimName === annotations[POOL.claim]);
  const workload = { namespace, kind: "deployment", name: deploymentName(member) } as const;
  const servers = poolPods.filter(({ kind }) => kind !== "foreign");
  const replacesOnlyPod = servers.length === 2 && servers[0]?.owner !== servers[1]?.owner;
  const restart = `${ADVICE.stayOnePod(workload).text} ; `;
  return (
    `a new pod waits for a PVC of its own: ${why}. Running pods keep serving, and redis-ha goes on once that is solved. ` +
    `${replacesOnlyPod ? restart : ""}${ADVICE.doWithoutClaims(workload, volume?.name ?? "VOLUME").text}`
  );
}
