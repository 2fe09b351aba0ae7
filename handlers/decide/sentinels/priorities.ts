/** Computes the replica-priority of each replica from named reasons, each of which ends by itself (docs/design/failover.md). Pure. */

import type { MemberFact } from "../../../model/facts.ts";
import { isKeptOut, masterMayBeChanging, type RedisMember, redisUp, sentinelElecting } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { ConfigureRedisAction, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { LAST_PRIORITY } from "../../../model/servers/announcement.ts";
import { hasCaughtUp } from "../../../model/servers/caught-up.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import { type Context, NOTHING, type Policy } from "../policy.ts";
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
export function priorityChanges(context: Context): ConfigureRedisAction[] {
  if (!context.facts.leading) return [];
  const electable = new Set(lostMasterOf(context)?.electable.map(({ member }) => member));
  return redisUp(context.facts).flatMap((one): ConfigureRedisAction[] => {
    const { priority } = one.redis;
    const isLowered = priority === 0 || (priority ?? 0) >= LAST_PRIORITY;
    // A priority that a user has set at run time stays, unless it is one of redis-ha's own.
    if (!isLowered && context.memory.awaitsRestart !== true) return [];
    const reason = reasonOf(context, one, electable.has(one.member));
    const wanted = reason === "awaited-master" ? 0 : reason === undefined && isLowered ? priorityOf(one.member) : priority;
    return wanted === priority
      ? []
      : [{ kind: "configure-redis", member: one.member, parameters: { "replica-priority": String(wanted) } }];
  });
}

/** Without a master, only the end of the wait for its restart gives a priority back. */
export const priorities: Policy = (context) => {
  const { facts, found, memory } = context;
  if (found.kind !== "confirmed") return NOTHING;
  const actions = priorityChanges(context);
  const [before, up] = [memory.electable ?? [], facts.leading ? redisUp(facts) : []];
  const zeroed = up.filter(({ redis }) => redis.priority === 0 && before.includes(redis.runId) && !isKeptOut(redis));
  const undone = zeroed.filter((one) => actions.some(({ member }) => member === one.member));
  const electable = up.filter((one) => one.redis.priority !== 0 || (zeroed.includes(one) && !undone.includes(one)));
  return {
    actions,
    notices: undone.map(({ member }) => priorityUndone(member)),
    memory: { electable: electable.map(({ redis }) => redis.runId) },
  };
};

const priorityUndone = (member: MemberFact): Notice => ({
  reason: REASON.SettingRefused,
  message:
    `redis-ha sets the replica-priority of ${member.pod.name} from 0 back to ${priorityOf(member)}, because it uses 0 itself. ` +
    `To keep this pod out of elections, annotate it with ${ANNOTATION.priority}=0, and then repeat CONFIG SET`,
});

/** Whether a replica has priority 0, and neither its user nor its guard wants that. */
export const isWithdrawn = ({ member, redis }: RedisMember): boolean =>
  redis.priority === 0 && priorityOf(member) !== 0 && !isKeptOut(redis);
