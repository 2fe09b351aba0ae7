/** Restores the replica-priority that an announcement without a hello has changed (act/announce-by-failover.ts). */

import { redisUp, sentinelElecting } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { LAST_PRIORITY } from "../../../model/servers/announcement.ts";
import { priorityOf } from "../failover/successor.ts";
import { NOTHING, type Policy } from "../policy.ts";

export const priorities: Policy = ({ facts, found }) => {
  if (found.kind !== "confirmed" || !facts.leading || sentinelElecting(facts)) return NOTHING;
  const actions = redisUp(facts)
    .filter(({ member, redis: { priority = 0 } }) => priority >= LAST_PRIORITY && priority !== priorityOf(member))
    .map(
      ({ member }): Action => ({
        kind: "configure-redis",
        member,
        parameters: { "replica-priority": String(priorityOf(member)) },
      }),
    );
  return { actions };
};
