/**
 * Adds up the stalls of a master. One reply restarts the time limits of Sentinel and of the guard, so they never replace a
 * master that answers now and then. The policies `handover` and `failover` act on the sum. Pure.
 */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { lastAnswer, majority, type RedisMember, sameAddress, votingSentinels } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { type Silence, withHelp } from "../../../model/status/causes.ts";
import { failingRoute } from "../../../model/status/failed-writes.ts";
import { FAILOVER, GUARD } from "../../../model/timing.ts";
import type { Context, Policy } from "../policy.ts";

const { windowMs, mostMs, switchoverMs, againMs } = FAILOVER.stalls;

/** For how long the master has been silent. Most sentinels must miss it too, or only these handlers may be cut off from it. */
function silentForMs({ facts, found, memory }: Context): number {
  if (found.kind !== "named" || found.member === undefined) return 0;
  const { redis } = found.member;
  if (redis?.state !== "timeout" && redis?.state !== "unknown") return 0;
  const waitsMs = votingSentinels(facts, found.address)
    .map(({ master }) => (sameAddress(master.address, found.address) ? (master.unansweredMs ?? 0) : 0))
    .filter((ms) => ms >= GUARD.unansweredMs);
  const isLastMaster = memory.master !== undefined && lastAnswer(found.member)?.runId === memory.master.runId;
  return isLastMaster && waitsMs.length >= majority(facts) ? Math.min(redis.missedMs ?? redis.forMs, Math.max(...waitsMs)) : 0;
}

function addUp(context: Context): Silence {
  const { at } = context.facts;
  const { silence: before, master } = context.memory;
  if (before === undefined || before.runId !== master?.runId) {
    const movedAt = before?.tooLongSince !== undefined && mayMove(before) ? at : before?.movedAt;
    return { runId: master?.runId, at, spans: [], tooLongSince: undefined, movedAt };
  }
  const silentMs = silentForMs(context);
  const last = before.spans.at(-1);
  const from = last !== undefined && last.to >= at - silentMs ? last.from : at - silentMs;
  const all = silentMs === 0 ? before.spans : [...before.spans.filter((span) => span.from < from), { from, to: at }];
  const spans = all.filter(({ to }) => to > at - windowMs);
  const sumMs = spans.reduce((sum, span) => sum + span.to - Math.max(span.from, at - windowMs), 0);
  // One stall alone is a matter of down-after, which the user may have raised for a long script.
  const isTooLong = sumMs > mostMs && spans.length > 1;
  return { ...before, at, spans, tooLongSince: isTooLong ? (before.tooLongSince ?? at) : undefined };
}

const mayMove = ({ at, movedAt }: Silence): boolean => movedAt === undefined || at - movedAt >= againMs;

/** Since when the master should lose its role for its stalls; undefined: it should not. */
export function stallingSince({ memory: { silence, master } }: Context): number | undefined {
  if (silence?.tooLongSince === undefined || silence.runId !== master?.runId || !mayMove(silence)) return undefined;
  return Math.max(silence.tooLongSince, (silence.movedAt ?? Number.NEGATIVE_INFINITY) + againMs);
}

/** The reason for a failover, if the master has not answered for long enough to allow a switchover. */
export function stallsTooMuch(context: Context, successor: RedisMember | undefined): string | undefined {
  const { facts, memory } = context;
  const hasWaited = facts.at - (stallingSince(context) ?? facts.at) >= switchoverMs;
  const hasWrites = successor !== undefined && successor.redis.offset >= (memory.master?.writesEndAt ?? 0);
  const mayFailOver = hasWaited && hasWrites && silentForMs(context) > 0 && failingRoute(facts.failedWrites) === undefined;
  return mayFailOver ? "it was silent for most of the last minute" : undefined;
}

export const stalling: Policy = (context) => {
  const { found } = context;
  const silence = addUp(context);
  const name = found.kind === "none" ? undefined : found.member?.pod.name;
  if (silence.tooLongSince === undefined || name === undefined) return { actions: [], memory: { silence } };
  const outcome = mayMove(silence)
    ? "so redis-ha moves its role to a replica"
    : `like the master before it. It keeps its role for up to ${againMs / 60_000} minutes, because a client's slow command would follow`;
  const message = withHelp(
    `master ${name} was silent for most of the last minute, ${outcome}`,
    `look for slow commands with SLOWLOG GET, and ${ADVICE.checkDiskAndCpu().text}`,
  );
  return { actions: [], notices: [{ reason: REASON.MasterStalling, message }], state: "degraded", memory: { silence } };
};
