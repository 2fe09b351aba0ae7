/** Reports and counts the pauses of the guards (docs/guard.md). This policy plans no actions. */
import { ownRedis } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import type { Policy } from "../policy.ts";

/**
 * A guard counts its pauses, so one that happened while its pod was cut off is reported when the pod answers again.
 * The first answer of a server reports nothing: an earlier handlers process has reported those pauses.
 */
export const guardPauses: Policy = ({ facts, memory }) => {
  const seen = new Map<string, { runId: string; pauses: number }>();
  const paused: string[] = [];
  let total = memory.guardPauses?.total ?? 0;
  for (const member of facts.members) {
    const before = memory.guardPauses?.seen.get(member.pod.uid);
    const redis = ownRedis(member);
    if (redis === undefined) {
      if (before !== undefined) seen.set(member.pod.uid, before);
      continue;
    }
    const { runId, guard } = redis;
    const known = before?.runId === runId ? before.pauses : undefined;
    const pauses = Math.max(known ?? 0, guard?.pauses ?? 0);
    seen.set(member.pod.uid, { runId, pauses });
    if (known === undefined || pauses === known) continue;
    total += pauses - known;
    paused.push(`${member.pod.name} (${pauses === known + 1 ? "pause" : `pauses ${known + 1} to`} ${pauses} of this server)`);
  }
  const message =
    `the guard paused the writes of ${listed(paused)}, because that master was cut off from its replicas, or stopped. ` +
    "The log of the pod's Redis container has the time";
  const notices = paused.length === 0 ? [] : [{ reason: REASON.GuardPaused, message }];
  return { actions: [], notices, memory: { guardPauses: { total, seen } } };
};
