/**
 * Promotes a replica as soon as the master's process is proven dead, instead of waiting for down-after. A timeout alone
 * is no proof. `freshest` in act/promote.ts makes the final choice among the candidates.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Address, MemberFact } from "../../../model/facts.ts";
import {
  addressOf,
  highestEpoch,
  lostForMs,
  majority,
  missedAnswer,
  monitoring,
  nameOf,
  ownRedis,
  type RedisMember,
  redisUp,
  sameAddress,
  sentinelElecting,
  sentinelLeadsFailover,
  sentinelsThatRan,
  votingSentinels,
} from "../../../model/members.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { usesHello } from "../../../model/servers/announcement.ts";
import { listed } from "../../../model/text/short.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step, waitingForFailover } from "../policy.ts";
import { toChoose } from "../promotion/choice.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { promotion } from "../promotion/plan.ts";
import { rank, silentCandidates } from "../promotion/successor.ts";
import { awaitedBeforeVoting, idleSentinels } from "../sentinels/new-voters.ts";
import { wayOf } from "./attempts.ts";
import { hasWaitedForVoters, tooFewVoters, votesNeeded } from "./missing-voters.ts";
import { followsStranger, reasonToReplace } from "./proof.ts";
import { waitForLastHistory } from "./stepped-down.ts";

export const failover: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const lost = lostMasterOf(context);
  if (found.kind !== "named" || lost === undefined) return NOTHING;
  const watching = votingSentinels(facts, found.address);
  if (watching.length === 0) return NOTHING;

  const { replid, begun } = lost;
  const candidates = rank(facts, begun.length > 0 ? begun : lost.electable, true);
  const why = reasonToReplace(facts, found.member, found.address, begun);
  const elected = electedBySentinel(context);
  if (elected !== undefined) return elected;
  const partitioned = waitForOtherSide(context, found.address);
  if (partitioned !== undefined) return partitioned;
  const [chosen] = candidates;
  // The policy `resume` has said why a master that has stepped down waits.
  if (why === undefined) return lost.steppedDown !== undefined ? NOTHING : unproven(context, found.member, found.address, chosen);
  if (!facts.leading) return { actions: [], state: "masterless" };
  if (chosen === undefined) return waitForLastHistory(facts, found.member); // or `recover` decides
  const votes = votesNeeded(context, found.address, chosen);
  if (watching.length < votes) return tooFewVoters(context, unavailable(found, why), found.address, chosen, votes);
  if (mustAwaitElection(context))
    return waitingForFailover(REASON.WaitingForSentinel, "a sentinel runs an election. redis-ha waits for its result");
  if (facts.at < memory.promoteNotBefore) {
    return waitingForFailover(
      REASON.WaitingForSentinel,
      "no promotion has succeeded yet. redis-ha waits for a failover by Sentinel, then tries again",
    );
  }
  const silent = begun.length > 0 ? [] : silentCandidates(facts, replid, memory, found.member);
  if (silent.length > 0) return waitForSilent(silent, unavailable(found, why));
  const message = unavailable(found, why);
  const byAnnotation = facts.settings.promotion === "sentinel";
  // Avoid SENTINEL FAILOVER while too many sentinels are in TILT mode: they can vote, but cannot lead a failover. With
  // `promotion: sentinel`, use that command anyway.
  const canLead = byAnnotation || monitoring(facts).length >= majority(facts);
  const way = canLead ? wayOf(memory.promotionsTried, facts.settings) : "votes";
  // If a replica is already promoted, do not ask Sentinel: SENTINEL FAILOVER could pick another replica.
  if (way === "ask" && begun.length === 0) return askSentinel(context, message);
  const allSentinelsWatch = sentinelsThatRan(facts).every((one) => watching.some(({ member }) => member === one));
  if (byAnnotation && !allSentinelsWatch)
    return waitingForFailover(
      REASON.WaitingForSentinel,
      `${message}; ${listed(begun.map(({ member }) => nameOf(member)))} was promoted, but redis-ha cannot configure every sentinel now. redis-ha waits until Sentinel names the new master`,
    );
  const step = promotion(context, {
    cause: "failover",
    isUrgent: true,
    candidates,
    votes: byAnnotation ? 0 : votes,
    sentinels: watching.map(({ member }) => member),
    // A hello message normally announces the new master. Use SENTINEL MONITOR instead after failed tries, or with
    // `promotion: sentinel`. MONITOR must reach every sentinel, because a sentinel that misses it would restore the
    // old master.
    ...(allSentinelsWatch && way === "ask" ? { byMonitor: true } : {}),
    reason: REASON.FailedOver,
    message,
  });
  return { ...step, notices: [{ reason: REASON.MasterDead, message }] };
};

/**
 * An election that nobody wins, as after a split vote, lasts until its timeout. Votes in a higher epoch end it, and
 * `promote` checks afterwards that no sentinel has won meanwhile. SENTINEL FAILOVER is refused during an election, so
 * every way that needs that command waits.
 */
function mustAwaitElection({ facts, memory }: Context): boolean {
  const needsOnlyVotes = usesHello(facts) && wayOf(memory.promotionsTried, facts.settings) === "votes";
  return needsOnlyVotes ? sentinelLeadsFailover(facts) : sentinelElecting(facts);
}

/** Builds the message that says which master is unavailable, and why. */
const unavailable = (
  { member, address }: { readonly member: MemberFact | undefined; readonly address: Address },
  why: string,
): string => `master ${member?.pod.name ?? address.ip} is not available: ${why}`;

/**
 * Announces a master that a sentinel has just promoted (docs/design/failover.md). That sentinel needs up to 1 s to tell its peers, and
 * could die before it does.
 * Does nothing while the old master may still take writes. The policies `route` and `fence` handle that case.
 */
function electedBySentinel(context: Context): Step | undefined {
  const { facts, found, memory } = context;
  if (found.kind !== "named" || facts.hint === undefined || mayServe(found.member)) return undefined;
  const { hint } = facts;
  const elected = redisUp(facts).find(
    ({ member, redis }) => redis.role === "master" && sameAddress(addressOf(member), hint.address),
  );
  if (elected === undefined || elected.redis.loading || elected.member.pod.orphan) return undefined;
  const epoch = Math.max(facts.epochHeard, found.epoch + 1);
  const message = `Sentinel elected ${nameOf(elected.member)} in epoch ${epoch}`;
  const reason = REASON.FailoverBySentinel;
  const sentinels = monitoring(facts).map(({ member }) => member);
  if (facts.leading && usesHello(facts))
    return promotion(context, { cause: "failover", isUrgent: true, candidates: [elected], epoch, sentinels, reason, message });
  // The handlers may not announce a master without the Lease, or without the hello. Only update the Service.
  const { pod } = elected.member;
  const route: Action = {
    kind: "route",
    pod,
    epoch,
    reason,
    replid: elected.redis.replid,
    recordOnly: false,
    previous: found.address,
    cause: message,
    // If the leader was on the master's node, nobody else reports this change.
    message: `${message}, and the master Service leads to it`,
    ...(memory.lostAt !== undefined && { since: memory.lostAt }),
  };
  const isRouted = facts.masterService?.selector[LABEL.instance] === pod.instance;
  return { actions: isRouted ? [] : [route], state: "masterless", stop: true };
}

/**
 * Whether the old master may still take writes: it answers as a master, or it is loading and its role is not known yet.
 */
function mayServe(member: MemberFact | undefined): boolean {
  const redis = member && ownRedis(member);
  return redis !== undefined && (redis.role === "master" || redis.loading);
}

function unproven(context: Context, member: MemberFact | undefined, lost: Address, chosen: RedisMember | undefined): Step {
  const { facts, memory } = context;
  // Do not report a short silence: a reconnect may still succeed.
  if (lostForMs(facts, memory.lostAt) < FAILOVER.reportMs) return { actions: [], state: "masterless" };
  const name = member === undefined ? lost.ip : nameOf(member);
  const command = followsStranger(facts, member);
  const problem = command === undefined ? `master ${name} does not answer, but may still run` : `master ${name}: ${command}`;
  const needed = Math.max(majority(facts), facts.settings.quorum ?? 0);
  const lacksVotes = votingSentinels(facts, lost).length < needed;
  // A person may also choose a server that no failover would take.
  const best = chosen ?? (mayServe(member) ? undefined : rank(facts, redisUp(facts), true)[0]);
  if (lacksVotes && best !== undefined && hasWaitedForVoters(context)) return tooFewVoters(context, problem, lost, best, needed);
  const message = `${problem}. redis-ha waits until Sentinel declares it down`;
  return { actions: [], notices: [{ reason: REASON.WaitingForSentinel, message }], state: "masterless" };
}

/** Reports that only the votes of new sentinels could replace the master, and which pods those sentinels wait for. */
function waitForOtherSide({ facts }: Context, lost: Address): Step | undefined {
  const awaited = awaitedBeforeVoting(facts, lost).filter(({ redis }) => !missedAnswer(redis));
  const couldVote = votingSentinels(facts, lost).length + idleSentinels(facts).length;
  if (couldVote < majority(facts) || awaited.length === 0) return undefined;
  const message =
    `redis-ha promotes no replica until it reaches ${listed(awaited.map(nameOf))}, which may have newer writes behind a network partition. ` +
    `${ADVICE.forceDeletePod(facts.group.namespace, awaited[0]?.pod.name ?? "").text}. ` +
    `Or give up these writes, and choose a master: ${toChoose(facts)}`;
  return { actions: [], notices: [{ reason: REASON.WaitingForLastMaster, message }], state: "masterless" };
}

/** Waits a short time for silent replicas, because they may have newer data than the replicas that answer. */
function waitForSilent(silent: readonly MemberFact[], problem: string): Step {
  const names = listed(silent.map(nameOf));
  const message = `${problem}. redis-ha waits up to ${FAILOVER.silentReplicaMs} ms for an answer from ${names}, which may have newer writes than the other replicas`;
  return waitingForFailover(REASON.WaitingForReplica, message);
}

/** Requests SENTINEL FAILOVER. Each try asks a different sentinel, because one sentinel may keep refusing. */
function askSentinel({ facts, memory }: Context, problem: string): Step {
  const watching = monitoring(facts);
  const chosen = watching[memory.promotionsTried % watching.length];
  if (chosen === undefined) return NOTHING;
  const byAnnotation = facts.settings.promotion === "sentinel";
  const others = watching.filter((one) => one !== chosen).map(({ member }) => member);
  const message = byAnnotation
    ? `${problem}; the annotation ${ANNOTATION.promotion} leaves the promotion to Sentinel`
    : `${problem}; the promotion by redis-ha failed, so redis-ha requests a failover by Sentinel`;
  return {
    actions: [
      {
        kind: "sentinel-failover",
        sentinel: chosen.member,
        voters: byAnnotation ? [] : others,
        epoch: highestEpoch(facts) + 1,
        message,
      },
    ],
    notices: [{ reason: REASON.MasterDead, message }],
    state: "masterless",
    stop: true,
  };
}
