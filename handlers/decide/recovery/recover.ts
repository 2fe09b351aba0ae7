/**
 * Recovers a group in which all servers were down and no election can choose a master. Promotes the server with the
 * freshest data, or waits and reports what is missing (law 5 in docs/architecture.md).
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import {
  couldChooseForMs,
  hasNeverReplicated,
  lastAnswer,
  livingMajority,
  livingSentinels,
  lostForMs,
  majority,
  majorityAnswers,
  missedAnswer,
  monitoring,
  nameOf,
  type RedisMember,
  redisMembers,
  redisUp,
  silentSentinels,
  votingSentinels,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { BOOTSTRAP, CAUSES, RECOVERY } from "../../../model/timing.ts";
import { CHECKS_OUTSIDERS, mayBeOutside, outsiderCouldWin } from "../adoption/adopt.ts";
import { hasUnloadedFiles, isEmptied, isLateWithData, isRepaired, mayHoldKeys } from "../data/files.ts";
import { hasLastMastersFiles, unlessReplaced, winsByAppendOnlyFile } from "../data/last-master.ts";
import { whyChosen } from "../data/rank.ts";
import { type Context, halted, NOTHING, type Policy, type Step, waiting } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { promotion } from "../promotion/plan.ts";
import { hasMastersData } from "../promotion/successor.ts";
import { isRestartingToLoad } from "../rules/deferred-load.ts";
import { watchAll } from "../sentinels/sentinels.ts";
import { unstartedMessage } from "../workloads/other-controllers.ts";
import { saying, withFirstData } from "./first-data.ts";
import { startCandidateOf } from "./first-data-sources.ts";
import { haltForLastVolume, needsLastVolume } from "./last-volume.ts";
import { awaitedClaim, plainPodIsCurrent } from "./newest-claim.ts";
import { lastVolume, perhapsEmptied, type RankedOutage, rankOutage, type TotalOutage } from "./outage.ts";
import { readyWhileWaiting, withReadyPods } from "./ready-while-waiting.ts";
import { isRestoreDisputed } from "./replaced-claims.ts";
import { howStartedOver } from "./start-over.ts";

/**
 * Whether an unreachable pod may have data files because its Redis has run before. Even an emptyDir survives a
 * container restart. An earlier answer also proves that Redis has run, in case the kubelet reports the restart late.
 */
const mayHaveFiles = (member: MemberFact): boolean =>
  !member.pod.terminating && (member.pod.restarts > 0 || member.pod.containerEnded || lastAnswer(member) !== undefined);

/**
 * Acts only if the group has lost its master and the policy `failover` cannot replace it. A majority of the sentinels
 * must answer, so that redis-ha never acts from the minority side of a partition.
 */
export const recover: Policy = (context): Step => {
  const { facts } = context;
  const lost = facts.leading ? lostMasterOf(context) : undefined;
  if (lost === undefined || lost.steppedDown !== undefined || lost.way === "election") return NOTHING;
  const { record } = lost;
  const silent = silentMaster(context, record);
  if (silent !== undefined) return waitForSilentMaster(context, silent);
  // A failover needs a sentinel that can vote.
  if (lost.way === "failover") {
    if (monitoring(facts).length > 0) return NOTHING;
    const voters = configureSentinelsToVote(context);
    if (voters.length > 0) return { actions: voters, state: "masterless", stop: true };
  }
  const up = redisUp(facts).filter(({ member }) => !member.pod.orphan);
  if (up.length === 0) return waiting(REASON.WaitingForPods, "no redis of the group answers");
  return majorityAnswers(facts) ? choose({ ...context, record, up }) : waitForSentinels(context);
};

function waitForSentinels({ facts, memory }: Context): Step {
  const needed = livingMajority(facts);
  const message = `fewer than ${needed} of ${Math.max(needed, livingSentinels(facts).length)} sentinels answer. redis-ha chooses a master when ${needed} answer`;
  if (lostForMs(facts, memory.lostAt) < facts.settings.recoveryWaitMs) return waiting(REASON.WaitingForPods, message);
  return waiting(
    REASON.WaitingForPods,
    `${message}. ${toPreview(facts)}. To give up what only the missing pods have: ${toChoose(facts)}`,
  );
}

/** A rule returns the step to take, or undefined if it does not apply. In each list, the first rule that applies decides. */
type Rule<Known> = (known: Known) => Step | undefined;

/** The data of the servers cannot be compared yet. */
const BEFORE_RANKING: readonly Rule<TotalOutage>[] = [
  waitForSilentLoad,
  waitForClaim,
  waitForRestart,
  waitForLoad,
  waitForAnswer,
];

/** The server with the best data is known, but may not simply become the master. */
const AFTER_RANKING: readonly Rule<RankedOutage>[] = [
  // What the user has chosen or done comes before any wait.
  haltIfManual,
  startAnew,
  haltIfScaledDown,
  // Fresher data may yet arrive. These waits end with `recovery-wait`.
  waitForVolumes,
  waitForPodOfVolume,
  waitForPods,
  // Nothing more has arrived.
  haltForLastVolume,
  haltIfDataIsMissing,
  haltIfPerhapsEmptied,
  waitForIntactFiles,
];

function choose(outage: TotalOutage): Step {
  const wait = firstStep(BEFORE_RANKING, outage);
  if (wait !== undefined) return wait;
  const ranked = rankOutage(outage);
  if (ranked === undefined) return NOTHING;
  return firstStep(AFTER_RANKING, ranked) ?? promoteBest(ranked);
}

function firstStep<Known>(rules: readonly Rule<Known>[], known: Known): Step | undefined {
  for (const rule of rules) {
    const step = rule(known);
    if (step !== undefined) return step;
  }
  return undefined;
}

/**
 * Makes unconfigured sentinels monitor the last master, so that they can vote. This is needed only while another
 * sentinel is unreachable, because that sentinel may be running its own election. `failover` then promotes with a
 * majority of the votes, which prevents a second master.
 */
function configureSentinelsToVote({ facts, found }: Context): Action[] {
  if (silentSentinels(facts).length === 0 || found.kind !== "named" || found.member === undefined) return [];
  return watchAll(facts, found.address);
}

/**
 * A server answers nothing while it loads one large value. A long load has used up `recovery-wait` by then, so that wait
 * begins again with the server's silence. Otherwise an older volume would win, or the group would halt.
 */
function waitForSilentLoad({ facts, up, record }: TotalOutage): Step | undefined {
  if (up.some((one) => one.redis.keys > 0 && hasLastMastersFiles(one, record))) return undefined;
  const loading = redisMembers(facts).filter(({ pod, redis }) => {
    const mayRun = !pod.terminating && !pod.containerEnded && (redis?.state === "timeout" || redis?.state === "unknown");
    return mayRun && redis.last?.loading === true && (redis.missedMs ?? redis.forMs) < facts.settings.recoveryWaitMs;
  });
  return loading.length === 0 ? undefined : waiting(REASON.WaitingForPods, `${listed(loading.map(nameOf))} is loading its data`);
}

/** Unlike the wait for other volumes, this one never ends by itself: a pool has claims that no pod has used for long. */
function waitForClaim({ facts, memory, up }: TotalOutage): Step | undefined {
  const message = awaitedClaim(facts, redisUp(facts));
  if (message === undefined) return undefined;
  // A Ready pod would let the roll-out end a plain pod that is yet to be copied.
  if (facts.pool === "unread" || plainPodIsCurrent(facts)) return waiting(REASON.WaitingForPods, message);
  if (couldChooseForMs(facts, memory) >= facts.settings.recoveryWaitMs) return halted(facts, REASON.HaltedDataMissing, message);
  return waiting(REASON.WaitingForLastMaster, message, up.flatMap(readyWhileWaiting));
}

/**
 * A server that restarts to load its files counts like one that loads them: they may be newer than the last master's snapshot.
 * It gets `recovery-wait` from its own end too, because the long load of another server may have used up that of the group.
 */
function waitForRestart({ facts, memory, up, record }: TotalOutage): Step | undefined {
  const waitedMs = ({ redis }: MemberFact): number =>
    Math.min(couldChooseForMs(facts, memory), redis?.state === "refused" ? redis.forMs : 0);
  const restarting = redisMembers(facts).filter(
    (one) => isRestartingToLoad(one) && waitedMs(one) < facts.settings.recoveryWaitMs,
  );
  if (restarting.length === 0) return undefined;
  if (up.some((one) => winsByAppendOnlyFile(one, unlessReplaced(facts, record)))) return undefined;
  return waiting(REASON.WaitingForPods, `${listed(restarting.map(nameOf))} restarts to load its data`);
}

function waitForLoad({ facts, up, record }: TotalOutage): Step | undefined {
  const loading = up.filter(({ redis }) => redis.loading);
  if (loading.length === 0 || up.some((one) => winsByAppendOnlyFile(one, unlessReplaced(facts, record)))) return undefined;
  return waiting(REASON.WaitingForPods, `${listed(loading.map(({ member }) => nameOf(member)))} is loading its data`);
}

function waitForAnswer({ facts }: TotalOutage): Step | undefined {
  const connecting = redisMembers(facts).filter((one) => one.redis?.state === "unknown" || isLateWithData(one));
  if (connecting.length === 0) return undefined;
  return waiting(REASON.WaitingForPods, `${listed(connecting.map(nameOf))} has not answered yet`);
}

function haltIfManual({ facts, best, record }: RankedOutage): Step | undefined {
  // If a replaced claim may have restored data, `start` halts instead. Its message offers both that data and the group's own.
  if (facts.settings.recovery !== "manual" || isRestoreDisputed(facts)) return undefined;
  return halted(
    facts,
    REASON.HaltedManualRecovery,
    `recovery is manual. ${nameOf(best.member)} is the best choice for the master (${whyChosen(best, unlessReplaced(facts, record))}). ` +
      `${toPreview(facts, best.member.pod.name)}. To promote this pod, and give up what only other pods have: ${toChoose(facts, best.member.pod.name)}`,
  );
}

function startAnew(ranked: RankedOutage): Step | undefined {
  const how = howStartedOver(ranked.facts);
  if (how === undefined) return undefined;
  const message = `${how}, also ${lastVolume(ranked.record)}. The group starts without their data`;
  return saying([{ reason: REASON.StartedAnew, message }], promoteBest(ranked));
}

/** Halts if the workload was scaled so far down that no pod will start on the last master's volume. No wait would help. */
function haltIfScaledDown({ facts, memory, up }: RankedOutage): Step | undefined {
  const unstarted = facts.scale?.unstarted;
  if (unstarted === undefined) return undefined;
  if (unstarted === "unread") {
    const isWaitOver = couldChooseForMs(facts, memory) >= facts.settings.recoveryWaitMs;
    return isWaitOver ? waiting(REASON.WaitingForPods, "redis-ha reads whether the last master's pod will come back") : undefined;
  }
  const step = halted(facts, REASON.HaltedScaledDown, unstartedMessage(facts, unstarted));
  return {
    ...withReadyPods(step, up),
    // The wait for that volume begins when the workload is scaled up. Otherwise it would be over before the pod starts.
    memory: { ableToChoose: { since: facts.at, missingSince: undefined } },
  };
}

function waitForVolumes(ranked: RankedOutage): Step | undefined {
  const { facts, memory, up, record, missing, mayWait, isLastVolumeMissing, missingData } = ranked;
  const withVolume = missing.filter(({ pod, redis }) => pod.volume !== undefined || redis?.state === "timeout");
  if (!mayWait || (!isLastVolumeMissing && withVolume.length === 0 && missingData === undefined)) return undefined;
  const pods = withVolume.map(({ pod }) => `${pod.volume === undefined ? "" : `volume ${pod.volume} of `}pod ${pod.name}`);
  const what = isLastVolumeMissing ? lastVolume(record) : listed(pods) || `a volume with data (${missingData})`;
  const remainingS = (facts.settings.recoveryWaitMs - couldChooseForMs(facts, memory)) / 1000;
  const limit = needsLastVolume(ranked) ? "" : ` up to ${Math.ceil(remainingS / 30) * 30} s`;
  const message = `redis-ha waits${limit} for ${what}, which may have fresher data`;
  return {
    ...waiting(REASON.WaitingForLastMaster, message, up.flatMap(readyWhileWaiting)),
    memory: awaitVolumes(facts, memory, withVolume),
  };
}

function waitForPodOfVolume({ facts, memory, up, mayWait }: RankedOutage): Step | undefined {
  const volumes = volumesBetweenPods(facts, memory);
  if (!mayWait || volumes.length === 0) return undefined;
  return waiting(REASON.WaitingForPods, `no pod has the volume ${listed(volumes)} yet`, up.flatMap(readyWhileWaiting));
}

/** Waits for pods without a volume: briefly for any of them, and longer for one that may have files. */
function waitForPods({ facts, memory, best, missing, mayWait }: RankedOutage): Step | undefined {
  // A missing pod may have better data in its files if `best` is empty or persistence is on. Do not wait for those
  // files if `best` has keys and is terminating: its data could be lost during the wait.
  const filesMatter = best.redis.keys === 0 || (best.redis.saves && !best.member.pod.terminating);
  const isEarly = couldChooseForMs(facts, memory) < RECOVERY.pendingMs;
  const pending = missing.filter((one) => isEarly || (filesMatter && mayHaveFiles(one)));
  if (!mayWait || pending.length === 0) return undefined;
  return waiting(REASON.WaitingForPods, `not up yet: ${listed(pending.map(({ pod }) => pod.name))}`);
}

function haltIfDataIsMissing(ranked: RankedOutage): Step | undefined {
  const { facts, best, up, missing, missingData } = ranked;
  if (missingData === undefined) return undefined;
  const found = up.some(({ redis }) => redis.keys > 0) ? "the newest data of the pods has no keys" : "no pod has data";
  const haltStep = halted(
    facts,
    REASON.HaltedDataMissing,
    `${found}, and ${missingData}. Bring the data back. ${toPreview(facts, best.member.pod.name)}. To give up that data, and start with an empty master: ${toChoose(facts, best.member.pod.name)}`,
  );
  const step = withReadyPods(haltStep, up);
  // A restore would overwrite data that is still there, and that may be newer than the archive.
  return missing.some(mayHoldKeys) || up.some(hasUnloadedFiles)
    ? step
    : withFirstData(ranked, startCandidateOf(facts, best, true), step);
}

function haltIfPerhapsEmptied(ranked: RankedOutage): Step | undefined {
  const { facts, best, up } = ranked;
  const empty = best.redis.keys > 0 && !isRestoreDisputed(facts) ? perhapsEmptied(ranked) : undefined;
  if (empty === undefined) return undefined;
  const [last, other] = [empty.member.pod.name, best.member.pod.name];
  const step = halted(
    facts,
    REASON.HaltedSourcesDiffer,
    `the last master's RDB file on ${last} has no keys, and ${other} has older data with keys. ` +
      `${toPreview(facts, last)}. If clients have deleted these keys, discard them and start empty: ${toChoose(facts, last)} ; or to bring them back: ${toChoose(facts, other)}`,
  );
  return withReadyPods(step, up);
}

/** A StatefulSet could not create its next pod while this one did not start. That pod's files may be intact. */
function waitForIntactFiles({ facts, memory, best, up }: RankedOutage): Step | undefined {
  const nextMayCome = best.member.pod.ofStatefulSet === true && up.length === redisMembers(facts).length;
  if (!isRepaired(best) || !nextMayCome || couldChooseForMs(facts, memory) >= BOOTSTRAP.nextPodMs) return undefined;
  const message = `${best.member.pod.name} is repaired. redis-ha waits for pods that are not created yet, whose files may be intact`;
  return waiting(REASON.WaitingForPods, message, up.flatMap(readyWhileWaiting));
}

function promoteBest(ranked: RankedOutage): Step {
  const { facts, memory, best, record } = ranked;
  if (
    best.redis.keys === 0 &&
    outsiderCouldWin(facts) &&
    facts.furtherOutsiders === "unread" &&
    mayBeOutside(redisMembers(facts), record)
  )
    return waiting(REASON.WaitingForPods, CHECKS_OUTSIDERS);
  // Sentinels that cannot log in would replace the new master. But the data of a terminating pod cannot wait.
  if (facts.loginsPending === true && !best.member.pod.terminating)
    return waiting(REASON.WaitingForSentinel, "the password has changed, so the sentinels first log in to the restarted servers");
  const hasLostKeys = best.redis.keys === 0 && !isEmptied(best) && memory.losses?.wasEmpty !== true;
  const message = `${nameOf(best.member)} becomes master after a total outage: ${whyChosen(best, unlessReplaced(facts, record))}`;
  const step = promotion(ranked, {
    cause: "recovery",
    candidates: [best],
    votes: votesFor(facts, best, record),
    ...(hasLostKeys && howStartedOver(facts) === undefined && { isEmpty: true }),
    reason: REASON.Recovered,
    message,
  });
  return withFirstData(ranked, startCandidateOf(facts, best), step);
}

/**
 * Returns how many votes the promotion needs. If Sentinel could fail over at the same time, a majority is needed to
 * prevent two masters. Otherwise no votes are needed.
 */
function votesFor(facts: GroupFacts, best: RedisMember, record: MasterRecord): number {
  // Sentinel can fail over to `best` only if `best` has connected to the last master since it started.
  const isCandidate = !hasNeverReplicated(best.redis) && hasMastersData(best, record.replid ?? "");
  const needed = majority(facts);
  return isCandidate && monitoring(facts).length >= needed ? needed : 0;
}

/**
 * Returns the last master if it does not answer but its process may still run. Checks the master in the record and the
 * master that the sentinels name. While there is such a master, `recover` promotes no other server.
 */
function silentMaster({ facts, found }: Context, record: MasterRecord): MemberFact | undefined {
  const recorded = facts.members.find(({ pod }) => pod.uid === record.uid);
  const named = found.kind === "named" ? found.member : undefined;
  return [recorded, named].find((member) => {
    if (member === undefined || member.pod.ended || member.pod.containerEnded) return false;
    // redis-ha has not tried to connect yet. Assume that the server runs, unless its pod has no address.
    if (member.redis === undefined) return member.pod.ip !== undefined;
    return member.redis.state !== "up" && member.redis.state !== "refused";
  });
}

/** Asks a person to confirm that the unreachable last master is gone. */
function waitForSilentMaster({ facts, found, memory }: Context, silent: MemberFact): Step {
  // Report nothing if too few sentinels answer, because this handlers pod may itself be cut off. Also report nothing if
  // sentinels watch the master, because the policy `failover` reports that case.
  if (!majorityAnswers(facts) || (found.kind === "named" && votingSentinels(facts, found.address).length > 0)) return NOTHING;
  if (lostForMs(facts, memory.lostAt) < RECOVERY.reportMs) return NOTHING;
  // The commands give up its writes. While Kubernetes finds no fault, the server may only be slow.
  const seemsSound = silent.pod.nodeLost === undefined && !silent.pod.terminating;
  if (seemsSound && missedAnswer(silent.redis, CAUSES.stallMs)) return NOTHING;
  const { name } = silent.pod;
  const message =
    `the last master ${nameOf(silent)} does not answer, but may still accept writes, so redis-ha promotes no other pod. ` +
    `${ADVICE.forceDeletePod(facts.group.namespace, name).text}. Or choose a master: ${toChoose(facts)}`;
  return { actions: [], notices: [{ reason: REASON.WaitingForLastMaster, message }], state: "masterless" };
}

/**
 * Returns the volumes that a recovery has waited for, and whose pod has just ended or been removed. A StatefulSet creates
 * the new pod only after the old pod is gone, so for a moment no pod has the volume.
 */
function volumesBetweenPods({ at, members }: GroupFacts, { awaitedVolumes }: Memory): string[] {
  const hasPod = (volume: string): boolean => members.some(({ pod }) => pod.volume === volume && !pod.orphan && !pod.ended);
  return awaitedVolumes
    .filter(({ volume, seenAt }) => at - seenAt < RECOVERY.volumeWithoutPodMs && !hasPod(volume))
    .map(({ volume }) => volume);
}

/** Returns a memory update that marks the volumes of the `missing` members as awaited. */
function awaitVolumes(facts: GroupFacts, memory: Memory, missing: readonly MemberFact[]): Partial<Memory> {
  const between = volumesBetweenPods(facts, memory);
  const present = missing.flatMap(({ pod }) => (pod.volume === undefined ? [] : [{ volume: pod.volume, seenAt: facts.at }]));
  return { awaitedVolumes: [...memory.awaitedVolumes.filter(({ volume }) => between.includes(volume)), ...present] };
}
