/**
 * Restarts a sentinel whose own failover cannot end. Sentinel does not end a failover while the promoted replica is down,
 * not even after its timeout (sentinel.c, sentinelFailoverDetectEnd). Meanwhile it neither votes on that server nor starts
 * another election. Its file already names the promoted replica with the new epoch, so a restart only ends the failover. Pure.
 */

import type { Monitored } from "../../../model/facts.ts";
import { monitoring, nameAt, sameAddress } from "../../../model/members.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { restartSentinel } from "./sentinels.ts";

export const endlessFailover: Policy = ({ facts, memory }): Step => {
  if (!facts.leading || facts.at - memory.sentinelRestartedAt < SENTINELS.restartMs) return NOTHING;
  const stuck = monitoring(facts).find(({ master }) => hasLostPromotedReplica(master));
  if (stuck === undefined) return NOTHING;
  const message = `sentinel ${stuck.member.pod.name} has promoted ${nameAt(facts, stuck.master.address)}, which is down now, so it cannot end its failover. redis-ha restarts that sentinel`;
  return restartSentinel(facts, stuck.member, message);
};

/** From the promotion to the end of its failover, a sentinel names the new master and still lists it as a replica. */
export const hasLostPromotedReplica = ({ address, flags, replicas }: Monitored): boolean =>
  flags.includes("failover_in_progress") &&
  replicas.some((replica) => sameAddress(replica, address) && replica.flags.includes("s_down"));
