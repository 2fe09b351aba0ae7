/** Refuses the adoption of a Redis whose master something else chooses. Each side would undo the other's choice. */
import type { WorkloadChange } from "./transition.ts";

/** The resources of Spotahome's and OT-Container-Kit's operators. Their sentinels run in another workload. */
const OPERATOR_KINDS = ["RedisFailover", "RedisReplication", "RedisSentinel"];

const ADVICE =
  "so it cannot become a group in place: two systems would choose its master, and writes could be lost. Import it into a new group instead: docs/from-sentinel.md";

/** The old template counts, because its sentinels run until the roll-out has ended. */
export function ownFailoverRefusal({ transition, old, settings }: WorkloadChange): string | undefined {
  if (transition !== "adopt" || old === undefined) return undefined;
  const owner = old.ownerKinds.find((kind) => OPERATOR_KINDS.includes(kind));
  if (owner !== undefined) return `an operator manages this Redis (${owner}), ${ADVICE}`;
  const { ownSentinel } = old.template;
  if (ownSentinel === undefined || settings.role === "sentinel") return undefined;
  return `this Redis has its own Sentinel (container "${ownSentinel}"), ${ADVICE}`;
}
