/** Reports the full syncs that a guard has aborted just before its container's memory limit. This policy plans no actions. */
import { withHelp } from "../../model/causes.ts";
import { redisUp } from "../../model/members.ts";
import { REASON } from "../../model/reasons.ts";
import { toMakeRoom } from "./copies/advice.ts";
import { memberSource } from "./copies/source.ts";
import { NOTHING, type Policy } from "./policy.ts";

/** The first answer of a server reports nothing: an earlier handlers process has reported those aborts. */
export const guardAborts: Policy = ({ facts, found, memory }) => {
  const master = found.kind === "confirmed" ? memberSource(found, []) : undefined;
  if (master === undefined) return NOTHING;
  const servers = redisUp(facts).map(({ member, redis }) => ({
    pod: member.pod,
    runId: redis.runId,
    aborts: redis.guard?.aborts ?? 0,
  }));
  const sender = servers.find(({ runId, aborts }) => aborts > (memory.guardAborts?.get(runId) ?? aborts));
  const seen = { guardAborts: new Map(servers.map(({ runId, aborts }) => [runId, aborts])) };
  if (sender === undefined) return { actions: [], memory: seen };
  // A replica that sends a backup ignores maxmemory, and gets its master's evictions.
  const message = withHelp(
    `the guard has aborted a full sync or a backup from ${sender.pod.name}, because that server was about to be killed (OOMKilled)`,
    toMakeRoom(facts, master, sender.pod.name === master.server.name ? undefined : sender.pod),
  );
  return { actions: [], notices: [{ reason: REASON.CopyBrokenOff, message }], memory: seen };
};
