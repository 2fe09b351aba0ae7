/**
 * Performs the usual hand-over. redis-ha wins the sentinels' votes for a new epoch, and promotes the successor with
 * REPLICAOF NO ONE. Then it announces the new master to all sentinels with a Sentinel hello message.
 */
import type { Address, MemberFact } from "../../model/facts.ts";
import type { HandoverAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { TRANSFER } from "../../model/timing.ts";
import { announceMaster } from "./announce.ts";
import { type ActContext, serverOf, serversOf } from "./context.ts";
import { agrees } from "./hello.ts";
import { firstEqual } from "./offsets.ts";
import { makeMaster, othersThan, pointTo } from "./promote.ts";
import type { NotPromoted, Paused, Promoted } from "./transfer.ts";
import { winVotes } from "./votes.ts";

export async function byVotes(
  context: ActContext,
  action: HandoverAction,
  { old, stopwatch, objection, extend }: Paused,
): Promise<Promoted | NotPromoted> {
  const successor = await firstEqual(context, old, action.candidates);
  if (successor === undefined)
    return { done: false, why: `redis-ha could not confirm within ${TRANSFER.catchUpMs} ms that a replica has every write` };
  stopwatch.mark("equal");

  const election = await winVotes(context, action.sentinels, action.votes, action.epoch);
  if (!election.won) {
    return {
      done: false,
      why: election.electing
        ? "a sentinel voted for another candidate"
        : `redis-ha got ${election.granted} of the ${action.votes} votes that a promotion needs`,
    };
  }
  stopwatch.mark("voted");
  // Hold the writes and compare the offsets again. The pause may have expired, or a new leader of redis-ha may
  // have lifted it. The old master could then have writes that the successor lacks.
  const why = await extend([successor]);
  if (why !== undefined) return { done: false, why };
  const master = serverOf(context, successor);
  // After an error, the promotion may still have succeeded, so `changed` tells the caller to roll the successor back.
  // The rollback loses no writes, because neither the Service nor a sentinel has sent clients to the successor.
  const problem = await makeMaster(master);
  if (problem !== undefined) return { done: false, why: problem, changed: [master] };
  stopwatch.mark("promoted");
  const tooLate = objection();
  if (tooLate !== undefined) return { done: false, why: tooLate, changed: [master] };

  const { address } = master;
  const { epoch } = election;
  const followers = othersThan(successor, action);
  const others = serversOf(context, followers);
  const following = pointTo(others, address);
  const agreed = await announceMaster(context, action.sentinels, address, epoch, action.votes);
  stopwatch.mark("agreed");
  if (agreed === 0 && (await allDisagree(context, action.sentinels, address, epoch))) {
    // No sentinel accepted the successor, so roll back. The successor has no new writes: other redis-ha processes point
    // the Service only to a master that a sentinel reports.
    await following;
    return { done: false, why: `no sentinel accepted the new master ${master.name}`, changed: [master, ...others] };
  }
  const record = { pod: successor.pod, epoch, reason: REASON.HandedOver };
  return { done: true, master, isUnconfirmed: agreed < action.votes, record, following, followers };
}

/**
 * Whether every sentinel confirms that it has not accepted the new master. Returns false if a sentinel does not answer.
 * That sentinel may have accepted the new master, and a rollback could then lose writes.
 */
async function allDisagree(
  context: ActContext,
  sentinels: readonly MemberFact[],
  master: Address,
  epoch: number,
): Promise<boolean> {
  const answers = await Promise.all(sentinels.map((member) => agrees(context, member, master, epoch)));
  return answers.every((answer) => answer === false);
}
