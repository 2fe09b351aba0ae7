/**
 * Runs a planned change of master within the group (transfer.ts). If this process loses the Lease midway, the next
 * leader continues with its policies `unfinished`, `fence` and `failover`.
 */
import { ownRedis } from "../../model/members.ts";
import type { HandoverAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { listed } from "../../model/text/short.ts";
import {
  type ActContext,
  type ActResult,
  DONE,
  failed,
  NOT_LEADING,
  refused,
  type Server,
  serverOf,
  serversOf,
} from "./context.ts";
import { copyLateUsers } from "./copy-users.ts";
import { bySentinel } from "./handover-by-sentinel.ts";
import { byVotes, prepareVotes } from "./handover-by-votes.ts";
import { Stopwatch } from "./keep-timeline.ts";
import { untilAttached } from "./redis.ts";
import { transfer } from "./transfer.ts";

export async function handover(context: ActContext, planned: HandoverAction): Promise<ActResult> {
  const action = planned.by === "votes" ? await prepareVotes(context, planned) : planned;
  if (typeof action === "string") return refused(action);
  const { cause, sentinels, votes } = action;
  const { link, ...from } = serverOf(context, action.from);
  if (link === undefined) return refused(`redis-ha is not connected to the master ${from.name}`);
  if (!context.leading()) return refused(NOT_LEADING);
  const old = { ...from, link };
  // The round may have read the users a second ago.
  const read = ownRedis(action.from)?.users;
  const users =
    typeof read === "object" ? await copyLateUsers(context, old, read.rules, serversOf(context, action.candidates)) : undefined;
  const stopwatch = new Stopwatch("handover", cause, from.name);
  const names = listed(action.candidates.map(({ pod }) => pod.name));
  context.say(REASON.HandoverStarted, `${cause}; the master role moves from ${from.name} to the best of ${names}`);
  const end = await transfer(context, {
    old,
    stopwatch,
    sentinels,
    majority: votes,
    promote: async (paused) =>
      action.by === "votes" ? await byVotes(context, action, paused) : await bySentinel(context, action, paused),
  });
  if (!end.done) {
    const { result } = end;
    if (result.outcome === "failed")
      context.say(REASON.HandoverAborted, `the switchover was aborted, and writes continue on the old master: ${result.why}`);
    return result;
  }
  const { master, routed, disconnected } = end;
  stopwatch.timeline.to = master.name;
  stopwatch.timeline.outcome = routed.outcome;
  context.background(settle(context, stopwatch, disconnected, master, serversOf(context, action.others)));
  await copyLateUsers(context, old, users, [master]);
  return routed.outcome === "failed"
    ? failed(`${master.name} is the new master, but the selector of the Service could not be changed yet: ${routed.why}`)
    : DONE;
}

/**
 * Reports the hand-over and stores its timeline. This function can wait for minutes, and its arguments stay in memory
 * meanwhile. So it must not take a MemberFact, which can be large.
 */
async function settle(
  context: ActContext,
  stopwatch: Stopwatch,
  disconnected: Promise<number>,
  master: Server,
  replicas: readonly Server[],
): Promise<void> {
  const count = await disconnected;
  const { timeline } = stopwatch;
  context.say(
    REASON.HandedOver,
    `${master.name} took over from ${timeline.from} (${timeline.cause}); ${count} connections cut; ${stopwatch.text()}`,
    { timeline },
  );
  if (await untilAttached(context, replicas, master.address)) stopwatch.mark("attached");
  context.recordTimeline(timeline);
}
