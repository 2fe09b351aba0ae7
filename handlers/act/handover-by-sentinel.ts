/**
 * The planned change of master for the setting `promotion: sentinel`. Uses only documented commands: sends SENTINEL
 * FAILOVER while writes are paused, then polls ROLE until a replica is master. Sentinel may choose any candidate, so
 * all candidates must be in sync first.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { MemberFact } from "../../model/facts.ts";
import type { HandoverAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { TRANSFER } from "../../model/timing.ts";
import { LinkError } from "../redis/calls.ts";
import { type ActContext, redisLink, sentinelLink, serverOf, serversOf } from "./context.ts";
import { allEqual } from "./offsets.ts";
import { othersThan, pointTo } from "./promote.ts";
import { isMaster } from "./redis.ts";
import type { NotPromoted, Paused, Promoted } from "./transfer.ts";

const POLL_MS = 5;

export async function bySentinel(
  context: ActContext,
  action: HandoverAction,
  { old, stopwatch, extend }: Paused,
): Promise<Promoted | NotPromoted> {
  const [sentinel] = action.sentinels;
  const link = sentinel === undefined ? undefined : sentinelLink(context, sentinel);
  if (link === undefined) return { done: false, why: "redis-ha is not connected to the sentinel that should start the failover" };
  if (!(await allEqual(context, old, action.candidates)))
    return {
      done: false,
      why: `redis-ha could not confirm within ${TRANSFER.catchUpMs} ms that every replica that Sentinel may choose has every write`,
    };
  stopwatch.mark("equal");
  const why = await extend(action.candidates);
  if (why !== undefined) return { done: false, why };

  let unanswered: string | undefined;
  try {
    await link.call(["SENTINEL", "FAILOVER", context.links.masterName], TRANSFER.bySentinelMs.answer);
  } catch (error) {
    // If Sentinel refused the command, nothing has changed. If Sentinel did not answer (LinkError), the failover may
    // have started, so continue and check whether a candidate becomes master.
    unanswered = messageOf(error);
    if (!(error instanceof LinkError)) return { done: false, why: unanswered };
  }
  stopwatch.mark("asked");
  let successor = await untilMaster(context, action.candidates, TRANSFER.bySentinelMs.promotion);
  if (successor === undefined) {
    // RESET aborts a running failover, so that Sentinel promotes no replica after writes resume.
    await link.call(["SENTINEL", "RESET", context.links.masterName], TRANSFER.bySentinelMs.answer).catch(() => undefined);
    successor = await untilMaster(context, action.candidates, 0);
  }
  if (successor === undefined)
    return {
      done: false,
      why: unanswered ?? `Sentinel promoted no replica within ${TRANSFER.bySentinelMs.promotion} ms`,
      asked: sentinel,
    };
  stopwatch.mark("promoted");
  const master = serverOf(context, successor);
  const followers = othersThan(successor, action);
  const others = serversOf(context, followers);
  const following = pointTo(others, master.address);
  const epoch = Math.max(action.epoch, context.facts.epochHeard);
  const record = { pod: successor.pod, epoch, reason: REASON.HandedOver };
  return { done: true, master, record, following, followers };
}

/** Polls the candidates at least once, and for up to `withinMs`. Returns the first one that is a master, if any. */
async function untilMaster(
  context: ActContext,
  candidates: readonly MemberFact[],
  withinMs: number,
): Promise<MemberFact | undefined> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const promoted = await Promise.all(candidates.map((member) => isMaster(redisLink(context, member))));
    const found = candidates.find((_, at) => promoted[at]);
    if (found !== undefined || performance.now() > deadline) return found;
    await sleep(POLL_MS);
  }
}
