/**
 * Disconnects clients that write to a replica, so that they resolve their name and connect again. Many libraries do that only
 * when their connection closes. The rule looks at the state alone, so it holds after each kind of change of master.
 */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { redisUp } from "../../../model/members.ts";
import type { AnsweredErrors } from "../../../model/memory.ts";
import type { DisconnectWritersAction } from "../../../model/plan.ts";
import { NAMES } from "../../../model/timing.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";

export const strayWriters: Policy = ({ facts, found, memory }): Step => {
  // Until the Service leads to a master, clients have no better place. Their errors are answered afterwards.
  const isServing = found.kind === "confirmed" && facts.endpoints.includes(found.member.pod.uid);
  if (!isServing) return NOTHING;
  const actions: DisconnectWritersAction[] = [];
  const answeredErrors = new Map<string, AnsweredErrors>();
  for (const { member, redis } of redisUp(facts)) {
    const count = redis.usage?.readOnlyErrors ?? 0;
    if (count === 0) continue;
    const before = memory.answeredErrors?.get(redis.runId);
    const hasRisen = count !== before?.count;
    if (!hasRisen || redis.role !== "replica" || !facts.leading) answeredErrors.set(redis.runId, { ...before, count });
    else if (before !== undefined && !isDue(before, facts.at)) answeredErrors.set(redis.runId, before);
    else {
      const since = seriesStart(before, facts.at);
      answeredErrors.set(redis.runId, { count, series: { since, last: facts.at } });
      actions.push({
        kind: "disconnect-writers",
        member,
        clients: redis.usage?.clients ?? 0,
        isFirst: since === facts.at,
        ...staleAgeOf(member, facts),
      });
    }
  }
  return { actions, memory: { answeredErrors } };
};

/** A client that still comes back after all caches of DNS have expired has the wrong address, so it is disconnected less often. */
function isDue({ series }: AnsweredErrors, now: number): boolean {
  if (series === undefined) return true;
  const isLasting = series.last - series.since >= NAMES.allCachesMs;
  return now - series.last >= (isLasting ? NAMES.disconnectLastingMs : NAMES.disconnectMs);
}

function seriesStart(before: AnsweredErrors | undefined, now: number): number {
  const series = before?.series;
  return series !== undefined && now - series.last < NAMES.strayQuietMs ? series.since : now;
}

/**
 * A client that reads after each write never shows a write as its last command. If errors go on at a former master after the
 * others have moved, the connections that can stem from its time as master are closed. Later ones stay, so this ends by itself.
 */
function staleAgeOf({ pod }: MemberFact, { masterService, wallTime }: GroupFacts): Pick<DisconnectWritersAction, "staleAgeMs"> {
  const { record, history = [] } = masterService ?? {};
  if (record === undefined || !history.some(({ uid }) => uid === pod.uid)) return {};
  const sinceChangeMs = wallTime - Date.parse(record.since);
  return sinceChangeMs >= NAMES.movedMs ? { staleAgeMs: Math.max(0, sinceChangeMs - NAMES.allCachesMs) } : {};
}
