/**
 * Says what the loss of a node means for the disks of a pool (docs/design/data.md). The times are kept in the pool's
 * record, so that a new leader does not wait again. Pure.
 */

import { DETACH_MS, ZONE_WAIT_MS } from "../../../model/timing.ts";
import { type Attachment, byClaim } from "../../../model/volumes/pool.ts";
import { nodeLossOf, OUT_OF_SERVICE } from "../../../model/workloads/nodes.ts";
import { hasMaster, type PoolState } from "./state.ts";

/** By claim: the node of its pod, or the lost node to which its disk may still be attached. */
export function attachments({ pool, poolPods, nodes, now }: PoolState): Record<string, Attachment> {
  const attachmentOf = (claim: string): Attachment | undefined => {
    const node = poolPods.find((pod) => pod.claim === claim && pod.node !== undefined)?.node;
    if (node !== undefined) return { node };
    const last = pool.record.attached?.[claim];
    if (last === undefined || nodes === undefined) return undefined;
    const lastNode = nodes.get(last.node);
    // A node that runs unmounts the disk itself. With this taint, Kubernetes detaches the disk at once.
    if (nodeLossOf(lastNode) === undefined || lastNode?.taints.some(({ key }) => key === OUT_OF_SERVICE)) return undefined;
    const freedAt = last.freedAt ?? now;
    return now - freedAt < DETACH_MS ? { node: last.node, freedAt } : undefined;
  };
  return byClaim(pool.claims.keys(), attachmentOf);
}

/** The free claims whose new pod would wait with a Multi-Attach error. */
export function stillAttached(state: PoolState): string[] {
  return Object.entries(attachments(state))
    .filter(([claim, { freedAt }]) => freedAt !== undefined && state.volumes?.get(claim)?.isAttached !== false)
    .map(([claim]) => claim);
}

/** By claim: since when the zone of its disk has had no living node. */
export function lostZones({ pool, poolPods, volumes, reach, now }: PoolState): Record<string, number> {
  const lostSince = (claim: string): number | undefined => {
    const recorded = pool.record.zoneLostAt?.[claim];
    const isMounted = poolPods.some((pod) => pod.claim === claim && pod.node !== undefined);
    if (isMounted) return undefined;
    // The volumes are read only while a pod waits.
    if (volumes === undefined) return recorded;
    const isLost = volumes.get(claim)?.isZonal === true && reach.get(claim)?.every(nodeLossOf) === true;
    return isLost ? (recorded ?? now) : undefined;
  };
  return byClaim(pool.claims.keys(), lostSince);
}

/**
 * The claims that are worth a wait although no node can mount them. An autoscaler restores a zone only for a Pending pod
 * that needs it. A group waits only if it can afford to: with a master, and a majority of its pods running.
 */
export function awaitedInLostZone(state: PoolState): string[] {
  const members = state.poolPods.filter(({ kind, phase }) => kind === "member" && (phase === "waiting" || phase === "granted"));
  const running = members.filter(
    ({ phase, node }) => phase === "granted" && node !== undefined && !nodeLossOf(state.nodes?.get(node)),
  );
  if (!state.spreads || !hasMaster(state) || 2 * running.length <= members.length) return [];
  return Object.entries(lostZones(state)).flatMap(([claim, since]) => (state.now - since < ZONE_WAIT_MS ? [claim] : []));
}
