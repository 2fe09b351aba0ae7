/**
 * The usual hand-over: win the sentinels' votes for a new epoch, promote the successor with REPLICAOF NO ONE, and
 * announce it to all sentinels by hello.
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
    return { done: false, why: `redis-ha could not confirm within ${TRANSFER.equalMs} ms that a replica has every write` };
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
  // The pause must still hold. A delay in this process, or a new leader that lifted the pause, would let writes through
  // that the successor does not get.
  const why = await extend([successor]);
  if (why !== undefined) return { done: false, why };
  const master = serverOf(context, successor);
  // After an error the successor may be a master all the same, if only its answer was lost. Going back to the old
  // master is safe: neither the Service nor a sentinel names the successor, so it has no new writes.
  const problem = await makeMaster(master);
  if (problem !== undefined) return { done: false, why: problem, changed: [master] };
  stopwatch.mark("promoted");
  const tooLate = objection();
  if (tooLate !== undefined) return { done: false, why: tooLate, changed: [master] };

  const { address } = master;
  const { epoch } = election;
  const others = serversOf(context, othersThan(successor, action));
  const following = pointTo(others, address);
  const agreed = await announceMaster(context, action.sentinels, address, epoch, action.votes);
  stopwatch.mark("agreed");
  if (agreed === 0 && (await allDisagree(context, action.sentinels, address, epoch))) {
    // Going back is safe: the old master is paused, and the other process of redis-ha moves the Service only to a
    // master that a sentinel names.
    await following;
    return { done: false, why: `no sentinel accepted the new master ${master.name}`, changed: [master, ...others] };
  }
  const record = { pod: successor.pod, epoch, reason: REASON.HandedOver };
  return { done: true, master, isFinal: true, isUnconfirmed: agreed < action.votes, record, following };
}

/**
 * Whether every sentinel answers, and none names `master` with at least this epoch. A silent sentinel might have
 * accepted the new master, and the Service might lead there already. Going back to the old master would then lose
 * writes.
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
