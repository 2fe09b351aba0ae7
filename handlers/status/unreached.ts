/** Tells a master that only the handlers cannot reach from one that is lost. Pure. */
import type { GroupFacts } from "../../model/facts.ts";
import { majorityAnswers, monitoring, redisUp } from "../../model/members.ts";
import type { Unreached } from "../../model/status/unreached.ts";
import { isNearLimit } from "../decide/diagnosis/limits.ts";
import type { FoundMaster } from "../decide/find-master.ts";

/** Returns the master if it gives no answer, and neither Kubernetes, a sentinel nor the replicas find a fault. */
export function unreachedMaster(facts: GroupFacts, found: FoundMaster): Unreached | undefined {
  const { pod, redis } = (found.kind === "named" ? found.member : undefined) ?? {};
  if (pod?.isReady !== true || pod.orphan || pod.nodeLost !== undefined || redis?.state === "up") return undefined;
  // A server at maxclients keeps out new clients as it does the handlers.
  const { clients = 0, maxclients = 0 } = redis?.last?.usage ?? {};
  if (maxclients > 0 && isNearLimit(clients, maxclients)) return undefined;
  const watching = monitoring(facts);
  if (watching.some(({ master }) => master.flags.includes("s_down"))) return undefined;
  const replicas = redisUp(facts);
  if (replicas.length > 0 && replicas.every((replica) => !replica.redis.linkUp)) return undefined;
  // If too few sentinels answer, the alert RedisHaQuorumLost fires. Otherwise they must be able to report a loss.
  const wouldHideOutage = majorityAnswers(facts) && watching.length === 0;
  return wouldHideOutage ? undefined : { pod: pod.name, mesh: pod.mesh };
}
