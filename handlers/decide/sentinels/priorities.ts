/** Computes the replica-priority of each replica from named reasons, each of which ends by itself (docs/design/failover.md). Pure. */
import { isKeptOut, masterMayBeChanging, type RedisMember, redisUp, sentinelElecting } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { LAST_PRIORITY } from "../../../model/servers/announcement.ts";
import { hasCaughtUp } from "../../../model/servers/caught-up.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import type { Context, Policy } from "../policy.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { priorityOf } from "../promotion/successor.ts";

/**
 * Why a replica does not have the priority that its user has given it.
 * - "awaited-master": a crashed master may return with more writes (failover/await-restart.ts).
 * - "guard": its guard keeps it out of elections.
 * - "behind": it is not known to have the master's writes. Each server starts like that.
 * - "announcement": a sentinel must choose another replica (act/announce-by-failover.ts).
 */
type Reason = "awaited-master" | "guard" | "behind" | "announcement";

function reasonOf({ facts, found, memory }: Context, { redis }: RedisMember, isElectable: boolean): Reason | undefined {
  if (memory.awaitsRestart === true && isElectable) return "awaited-master";
  if ((redis.priority ?? 0) >= LAST_PRIORITY)
    return found.kind !== "confirmed" || sentinelElecting(facts) ? "announcement" : undefined;
  if (isKeptOut(redis)) return "guard";
  if (found.kind !== "confirmed") return isElectable ? undefined : "behind";
  const hasWrites = hasCopy(redis, found.address) && hasCaughtUp(memory.offsets, redis, found.redis) === true;
  return hasWrites && !masterMayBeChanging(facts) && !sentinelElecting(facts) ? undefined : "behind";
}

/** The other reasons have lowered the priority where they arose, because no round would be quick enough. */
export function priorityChanges(context: Context): Action[] {
  if (!context.facts.leading) return [];
  const electable = new Set(lostMasterOf(context)?.electable.map(({ member }) => member));
  return redisUp(context.facts).flatMap((one): Action[] => {
    const { priority } = one.redis;
    const isLowered = priority === 0 || (priority ?? 0) >= LAST_PRIORITY;
    // A priority that a user has set at run time stays.
    if (!isLowered && context.memory.awaitsRestart !== true) return [];
    const reason = reasonOf(context, one, electable.has(one.member));
    const wanted = reason === "awaited-master" ? 0 : reason === undefined && isLowered ? priorityOf(one.member) : priority;
    return wanted === priority
      ? []
      : [{ kind: "configure-redis", member: one.member, parameters: { "replica-priority": String(wanted) } }];
  });
}

/** Without a master, only the end of the wait for its restart gives a priority back. */
export const priorities: Policy = (context) => ({ actions: context.found.kind === "confirmed" ? priorityChanges(context) : [] });

/** Whether a replica has priority 0, and neither its user nor its guard wants that. */
export const isWithdrawn = ({ member, redis }: RedisMember): boolean =>
  redis.priority === 0 && priorityOf(member) !== 0 && !isKeptOut(redis);
