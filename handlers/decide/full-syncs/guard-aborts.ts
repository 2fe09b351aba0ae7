/** Reports the full syncs that a guard has aborted just before its container's memory limit. This policy plans no actions. */

import { ownRedis, type RedisMember, redisUp } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import type { CopiesMemory } from "../../../model/servers/full-syncs.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { toMakeRoom } from "./advice.ts";
import { memberSource } from "./source.ts";

/** Whether the guard's count has risen since the last round. An earlier handlers process has reported the first count. */
export const hasNewAbort = ({ member, redis }: RedisMember, { guardAborts: before }: CopiesMemory): boolean =>
  (redis.guard?.aborts ?? 0) > (before?.get(member.pod.uid) ?? Number.POSITIVE_INFINITY);

/** Runs after `fullCopies`, which needs the counts of the last round too. */
export const guardAborts: Policy = ({ facts, found, memory }) => {
  const master = found.kind === "confirmed" ? memberSource(found, []) : undefined;
  if (master === undefined) return NOTHING;
  const sender = redisUp(facts).find((one) => hasNewAbort(one, memory))?.member;
  // A server near its limit often misses a round, and keeps its count meanwhile.
  const counts = facts.members.flatMap((member): [string, number][] => {
    const aborts = ownRedis(member)?.guard?.aborts ?? memory.guardAborts?.get(member.pod.uid);
    return aborts === undefined ? [] : [[member.pod.uid, aborts]];
  });
  const seen = { guardAborts: new Map(counts) };
  if (sender === undefined) return { actions: [], memory: seen };
  // A replica that sends a backup ignores maxmemory, and gets its master's evictions.
  const message = withHelp(
    `the guard has aborted a full sync or a backup from ${sender.pod.name}, because that server was about to be killed (OOMKilled)`,
    toMakeRoom(facts, master, sender.pod.name === master.server.name ? undefined : sender.pod),
  );
  return { actions: [], notices: [{ reason: REASON.CopyBrokenOff, message }], memory: seen };
};
