/**
 * Performs the usual hand-over. redis-ha wins the sentinels' votes for a new epoch, and promotes the successor with
 * REPLICAOF NO ONE. Then it announces the new master to the sentinels (announce.ts).
 */
import type { Address, MemberFact } from "../../model/facts.ts";
import type { HandoverAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { TRANSFER } from "../../model/timing.ts";
import { announceByCommands, announceMaster } from "./announce.ts";
import { prepareAnnouncement } from "./announce-by-failover.ts";
import { type ActContext, knownAddressOf, serverOf, serversOf } from "./context.ts";
import { agrees, maySayHello } from "./hello.ts";
import { firstEqual } from "./offsets.ts";
import { makeMaster, othersThan, pointTo } from "./promote.ts";
import type { NotPromoted, Paused, Promoted } from "./transfer.ts";
import { winVotes } from "./votes.ts";

/**
 * Runs before the pause of writes. If a sentinel refuses the hello, settles on the best candidate, and makes a sentinel
 * prefer it. Returns the action to carry out, or why there is none.
 */
export async function prepareVotes(context: ActContext, action: HandoverAction): Promise<HandoverAction | string> {
  const { sentinels, epoch } = action;
  const [successor] = action.candidates;
  if (successor === undefined || maySayHello(context, sentinels)) return action;
  const problem = await prepareAnnouncement(context, { sentinels, master: knownAddressOf(successor), epoch });
  if (problem !== undefined) return `${successor.pod.name} cannot take over yet: ${problem}`;
  return { ...action, candidates: [successor], others: othersThan(successor, action) };
}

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
  // Hold the writes and compare the offsets again. A new leader of redis-ha may have lifted the hold, and the old
  // master could then have writes that the successor lacks.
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
  const { sentinels, votes } = action;
  const record = { pod: successor.pod, epoch, reason: REASON.HandedOver };
  const agreed = maySayHello(context, sentinels) ? await announceMaster(context, sentinels, address, epoch, votes) : 0;
  if (agreed === 0 && !maySayHello(context, sentinels)) {
    const unannounced = await announceByCommands(context, { sentinels, master: address, epoch }, "handover");
    stopwatch.mark("agreed");
    if (unannounced === undefined) return { done: true, master, record, following, followers };
    await following;
    // The old master stays held if a sentinel's failover goes on (`whyPauseStays`).
    return { done: false, why: `the new master ${master.name} was not announced: ${unannounced}`, changed: [master, ...others] };
  }
  stopwatch.mark("agreed");
  if (agreed === 0 && (await allDisagree(context, sentinels, address, epoch))) {
    // No sentinel accepted the successor, so roll back. The successor has no new writes: other redis-ha processes point
    // the Service only to a master that a sentinel reports.
    await following;
    return { done: false, why: `no sentinel accepted the new master ${master.name}`, changed: [master, ...others] };
  }
  return { done: true, master, isUnconfirmed: agreed < votes, record, following, followers };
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
