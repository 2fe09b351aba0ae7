/**
 * Recovers a group in which all servers were down and no election can choose a master. Promotes the server with the
 * freshest data, or waits and reports what is missing (law 5 in docs/principles.md).
 */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { isRestartingToLoad } from "../../model/deferred-load.ts";
import type { GroupFacts, MasterRecord, MemberFact } from "../../model/facts.ts";
import {
  couldChooseForMs,
  highestEpoch,
  lastAnswer,
  livingMajority,
  livingSentinels,
  lostForMs,
  majority,
  majorityAnswers,
  monitoring,
  nameOf,
  type RedisMember,
  redisMembers,
  redisUp,
  sentinelElecting,
  sentinelsUp,
  silentSentinels,
  votingSentinels,
} from "../../model/members.ts";
import type { Memory } from "../../model/memory.ts";
import type { Action } from "../../model/plan.ts";
import { isClaim, REASON } from "../../model/reasons.ts";
import { listed } from "../../model/short.ts";
import { BOOTSTRAP, RECOVERY } from "../../model/timing.ts";
import { CHECKS_OUTSIDERS, mayBeOutside } from "./adopt.ts";
import { saying, start } from "./archive/start.ts";
import { startCandidateOf } from "./archive/start-sources.ts";
import { passedOverForRepair, repairableData } from "./damaged-files.ts";
import { awaitedClaim, plainPodIsCurrent, withoutOldClaims } from "./newest-claim.ts";
import { unstartedMessage } from "./other-controllers.ts";
import { type Context, halted, NOTHING, type Policy, type Step, waiting } from "./policy.ts";
import { toChoose } from "./promote-on-request.ts";
import {
  fileTime,
  hasLastMastersFiles,
  hasUnloadedFiles,
  isFurther,
  isLastMaster,
  isLateWithKeys,
  isRepaired,
  mayHoldKeys,
  rankForRecovery,
  unlessReplaced,
  unloadedFilesMessage,
  whyChosen,
} from "./rank-for-recovery.ts";
import { readyWhileWaiting } from "./ready-while-waiting.ts";
import { isRestoreDisputed } from "./replaced-claims.ts";
import { watchAll } from "./sentinels.ts";
import { hasStartedOver } from "./start-over.ts";
import { electable, resignedMaster } from "./stepped-down.ts";
import { hasMastersData, lostHistory } from "./successor.ts";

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
  const { facts, found, memory } = context;
  const record = facts.masterService?.record;
  if (!facts.leading || record === undefined || isClaim(record) || found.kind === "confirmed") return NOTHING;
  const up = redisUp(facts).filter(({ member }) => !member.pod.orphan);
  if (sentinelElecting(facts) || facts.hint !== undefined || resignedMaster(context) !== undefined) return NOTHING;
  const silent = silentMaster(context, record);
  if (silent !== undefined) return waitForSilentMaster(context, silent);
  // If a replica stayed connected until the master was lost, leave the choice to `failover`. That policy needs a
  // sentinel that can vote.
  const replid = lostHistory(memory, record);
  if (replid !== "" && electable(context, record).length > 0) {
    if (monitoring(facts).length > 0) return NOTHING;
    const voters = configureSentinelsToVote(context);
    if (voters.length > 0) return { actions: voters, state: "masterless", stop: true };
  }
  if (up.length === 0) return waiting(REASON.WaitingForPods, "no redis of the group answers");
  if (!majorityAnswers(facts))
    return waiting(
      REASON.WaitingForPods,
      `fewer than ${livingMajority(facts)} of ${livingSentinels(facts).length} sentinels answer. redis-ha chooses a master when ${livingMajority(facts)} answer`,
    );
  return (
    waitForSilentLoad(facts, up, record) ??
    waitForClaim(context, up) ??
    waitForRestart(context, up, record) ??
    choose(context, up, record)
  );
};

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
function waitForSilentLoad(facts: GroupFacts, up: readonly RedisMember[], record: MasterRecord): Step | undefined {
  if (up.some((one) => one.redis.keys > 0 && hasLastMastersFiles(one, record))) return undefined;
  const loading = redisMembers(facts).filter(({ pod, redis }) => {
    const mayRun = !pod.terminating && !pod.containerEnded && (redis?.state === "timeout" || redis?.state === "unknown");
    return mayRun && redis.last?.loading === true && (redis.missedMs ?? redis.forMs) < facts.settings.recoveryWaitMs;
  });
  return loading.length === 0 ? undefined : waiting(REASON.WaitingForPods, `${listed(loading.map(nameOf))} is loading its data`);
}

/** Unlike the wait for other volumes, this one never ends by itself: a pool has claims that no pod has used for long. */
function waitForClaim({ facts, memory }: Context, up: readonly RedisMember[]): Step | undefined {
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
function waitForRestart({ facts, memory }: Context, up: readonly RedisMember[], record: MasterRecord): Step | undefined {
  const waitedMs = ({ redis }: MemberFact): number =>
    Math.min(couldChooseForMs(facts, memory), redis?.state === "refused" ? redis.forMs : 0);
  const restarting = redisMembers(facts).filter(
    (one) => isRestartingToLoad(one) && waitedMs(one) < facts.settings.recoveryWaitMs,
  );
  if (restarting.length === 0) return undefined;
  const winsAnyway = (one: RedisMember): boolean =>
    one.redis.keys > 0 && one.redis.report?.appendonly === true && hasLastMastersFiles(one, unlessReplaced(facts, record));
  if (up.some(winsAnyway)) return undefined;
  return waiting(REASON.WaitingForPods, `${listed(restarting.map(nameOf))} restarts to load its data`);
}

/** Halts if the workload was scaled so far down that no pod will start on the last master's volume. No wait would help. */
function waitForScaling({ facts, memory }: Context, up: readonly RedisMember[]): Step | undefined {
  const unstarted = facts.scale?.unstarted;
  if (unstarted === undefined) return undefined;
  if (unstarted === "unread") {
    const isWaitOver = couldChooseForMs(facts, memory) >= facts.settings.recoveryWaitMs;
    return isWaitOver ? waiting(REASON.WaitingForPods, "redis-ha reads whether the last master's pod will come back") : undefined;
  }
  const step = halted(facts, REASON.HaltedScaledDown, unstartedMessage(facts, unstarted));
  return {
    ...step,
    actions: [...step.actions, ...up.flatMap(readyWhileWaiting)],
    // The wait for that volume begins when the workload is scaled up. Otherwise it would be over before the pod starts.
    memory: { ableToChoose: { since: facts.at, missingSince: undefined } },
  };
}

/** About a replaced claim the table of sources asks instead, because it names both choices. */
const isManual = (facts: GroupFacts): boolean => facts.settings.recovery === "manual" && !isRestoreDisputed(facts);

function choose(context: Context, up: readonly RedisMember[], record: MasterRecord): Step {
  const { facts, memory } = context;
  const waitedMs = couldChooseForMs(facts, memory);
  const loading = up.filter(({ redis }) => redis.loading);
  if (loading.length > 0)
    return waiting(REASON.WaitingForPods, `${listed(loading.map(({ member }) => nameOf(member)))} is loading its data`);
  const connecting = redisMembers(facts).filter((one) => one.redis?.state === "unknown" || isLateWithKeys(one));
  if (connecting.length > 0) return waiting(REASON.WaitingForPods, `${listed(connecting.map(nameOf))} has not answered yet`);
  const damaged = passedOverForRepair(facts);
  const missing = redisMembers(facts).filter(
    (member) => !member.pod.orphan && !damaged.includes(member.pod) && !up.some((one) => one.member === member),
  );
  const lasts = up.filter((one) => isLastMaster(one, record));
  const newest = unlessReplaced(facts, record);
  const last = lasts.find((one) => isLastMaster(one, newest) && one.redis.keys > 0 && hasLastMastersFiles(one, record));
  const volumeAbsent = record.volume !== undefined && lasts.length === 0 && damaged.length === 0;
  const best = rankForRecovery(withoutOldClaims(facts, [...up, ...orphansWithMoreData(facts, up, newest)]), newest)[0];
  if (best === undefined) return NOTHING;

  if (isManual(facts)) {
    return halted(
      facts,
      REASON.HaltedManualRecovery,
      `recovery is manual. ${nameOf(best.member)} is the best choice for the master (${whyChosen(best, newest)}). ` +
        `To promote this pod: ${toChoose(facts, best.member.pod.name)}`,
    );
  }
  if (hasStartedOver(facts)) {
    const message = `the workload is new, and the claims of the former one were deleted, also ${lastVolume(record)}. The group starts without their data`;
    return saying([{ reason: REASON.StartedAnew, message }], recoverWith(context, best, record));
  }
  const unstarted = waitForScaling(context, up);
  if (unstarted !== undefined) return unstarted;
  const lacking = best.redis.keys === 0 ? lackingData(facts, { up, lasts, missing, record }) : undefined;
  if (last === undefined && waitedMs < facts.settings.recoveryWaitMs) {
    const withVolume = missing.filter(({ pod, redis }) => pod.volume !== undefined || redis?.state === "timeout");
    if (volumeAbsent || withVolume.length > 0 || lacking !== undefined) {
      const pods = withVolume.map(({ pod }) => `${pod.volume === undefined ? "" : `volume ${pod.volume} of `}pod ${pod.name}`);
      const what = volumeAbsent ? lastVolume(record) : listed(pods) || `a volume with data (${lacking})`;
      const remainingS = (facts.settings.recoveryWaitMs - waitedMs) / 1000;
      const message = `redis-ha waits up to ${Math.ceil(remainingS / 30) * 30} s for ${what}, which may have fresher data`;
      return {
        ...waiting(REASON.WaitingForLastMaster, message, up.flatMap(readyWhileWaiting)),
        memory: awaitVolumes(facts, memory, withVolume),
      };
    }
    const between = volumesBetweenPods(facts, memory);
    if (between.length > 0)
      return waiting(REASON.WaitingForPods, `no pod has the volume ${listed(between)} yet`, up.flatMap(readyWhileWaiting));
    // A missing pod may have better data in its files if `best` is empty or persistence is on. Do not wait for those
    // files if `best` has keys and is terminating: its data could be lost during the wait.
    const filesMatter = best.redis.keys === 0 || (best.redis.saves && !best.member.pod.terminating);
    const pending = missing.filter((one) => waitedMs < RECOVERY.pendingMs || (filesMatter && mayHaveFiles(one)));
    if (pending.length > 0) return waiting(REASON.WaitingForPods, `not up yet: ${listed(pending.map(({ pod }) => pod.name))}`);
  }
  if (lacking !== undefined) return withoutData(context, best, { up, missing }, lacking);
  return waitForIntactFiles(context, best, up) ?? recoverWith(context, best, record);
}

/** A StatefulSet could not create its next pod while this one did not start. That pod's files may be intact. */
function waitForIntactFiles({ facts, memory }: Context, best: RedisMember, up: readonly RedisMember[]): Step | undefined {
  const nextMayCome = best.member.pod.ofStatefulSet === true && up.length === redisMembers(facts).length;
  if (!isRepaired(best) || !nextMayCome || couldChooseForMs(facts, memory) >= BOOTSTRAP.nextPodMs) return undefined;
  const message = `${best.member.pod.name} is repaired. redis-ha waits for pods that are not created yet, whose files may be intact`;
  return waiting(REASON.WaitingForPods, message, up.flatMap(readyWhileWaiting));
}

function recoverWith(context: Context, best: RedisMember, record: MasterRecord): Step {
  const { facts } = context;
  if (best.redis.keys === 0 && facts.furtherOutsiders === "unread" && mayBeOutside(redisMembers(facts), record))
    return waiting(REASON.WaitingForPods, CHECKS_OUTSIDERS);
  // Sentinels that cannot log in would replace the new master. But the data of a terminating pod cannot wait.
  if (facts.loginsPending === true && !best.member.pod.terminating)
    return waiting(REASON.WaitingForSentinel, "the password has changed, so the sentinels first log in to the restarted servers");
  const message = `${nameOf(best.member)} becomes master after a total outage: ${whyChosen(best, unlessReplaced(facts, record))}`;
  return start(context, startCandidateOf(facts, best), {
    actions: [
      {
        kind: "promote",
        cause: "recovery",
        candidates: [best.member],
        old: undefined,
        votes: votesFor(facts, best, record),
        epoch: highestEpoch(facts) + 1,
        others: redisUp(facts).flatMap(({ member }) => (member === best.member ? [] : [member])),
        sentinels: sentinelsUp(facts).map(({ member }) => member),
        reason: REASON.Recovered,
        message,
      },
    ],
    state: "waiting",
    stop: true,
  });
}

function withoutData(context: Context, best: RedisMember, { up, missing }: Pick<Found, "up" | "missing">, lacking: string): Step {
  const { facts } = context;
  const haltStep = halted(
    facts,
    REASON.HaltedDataMissing,
    `no pod has data, and ${lacking}. Bring the data back, or start with an empty master: ${toChoose(facts, best.member.pod.name)}`,
  );
  // A StatefulSet may create the pod with the data only after these pods are Ready.
  const step = { ...haltStep, actions: [...haltStep.actions, ...up.flatMap(readyWhileWaiting)] };
  // A restore would overwrite data that is still there, and that may be newer than the archive.
  return missing.some(mayHoldKeys) || up.some(hasUnloadedFiles)
    ? step
    : start(context, startCandidateOf(facts, best, true), step);
}

/**
 * Returns how many votes the promotion needs. If Sentinel could fail over at the same time, a majority is needed to
 * prevent two masters. Otherwise no votes are needed.
 */
function votesFor(facts: GroupFacts, best: RedisMember, record: MasterRecord): number {
  // Sentinel can fail over to `best` only if `best` has connected to the last master since it started.
  const neverFollowed = best.redis.linkDownMs === Number.MAX_SAFE_INTEGER;
  const needed = majority(facts);
  return !neverFollowed && hasMastersData(best, record.replid ?? "") && monitoring(facts).length >= needed ? needed : 0;
}

const lastVolume = ({ volume = "", pod }: MasterRecord): string => `volume ${volume} of the last master ${pod}`;

/** The members after an outage. */
interface Found {
  /** members whose Redis answers; an answer from another pod at the same address does not count */
  readonly up: readonly RedisMember[];
  /** members of `up` that are the last master's pod or have its volume */
  readonly lasts: readonly RedisMember[];
  /** the other Redis members, except orphans */
  readonly missing: readonly MemberFact[];
  readonly record: MasterRecord;
}

/**
 * Checks whether the group may start with an empty master. Returns undefined if it may. Otherwise returns a message
 * about the missing data, such as an unreachable server that had keys, or a missing volume.
 */
function lackingData(facts: GroupFacts, { up, lasts, missing, record }: Found): string | undefined {
  const { masterService } = facts;
  const repair = repairableData(facts);
  if (repair !== undefined) return `some files are damaged. ${repair}`;
  const silent = missing.find(mayHoldKeys);
  if (silent !== undefined) return `${nameOf(silent)}, which had keys, does not answer`;
  const unread = up.find(hasUnloadedFiles);
  if (unread !== undefined) return unloadedFilesMessage(unread.member.pod.name);
  if (record.volume !== undefined && lasts.length === 0) return `${lastVolume(record)} is not there`;
  if (lasts.some(({ member }) => member.pod.uid === record.uid && member.pod.volume !== undefined)) return undefined;
  // No volume can have data that the servers do not save there. A plain Redis would start empty too.
  if (up.every(({ redis }) => !redis.saves || redis.report?.outsideVolume !== undefined)) return undefined;
  // If the last master has data files but no keys, the group really was empty. Do not conclude this during a halt: an
  // empty server may have written the files since, when it shut down.
  const isHalted = masterService?.halted?.startsWith(REASON.HaltedDataMissing) === true;
  if (!isHalted && lasts.some((one) => fileTime(one) > 0)) return undefined;
  const absent = missing.find(({ pod }) => pod.volume !== undefined);
  if (absent !== undefined) return `volume ${absent.pod.volume} of pod ${nameOf(absent)} is not there`;
  const volumes = up.flatMap(({ member }) => member.pod.volume ?? []);
  if (volumes.length === 0) return undefined;
  if (isHalted) return `the files on ${listed(volumes)} were written after the outage`;
  return up.some((one) => fileTime(one) > 0) ? undefined : `no data file from before the outage is on ${listed(volumes)}`;
}

/**
 * Returns the orphans (running servers whose pods were force-deleted) that have more data than all servers in `up`. An
 * orphan is master only briefly: the replicas copy its data, and `handover` then promotes one of them.
 */
function orphansWithMoreData(facts: GroupFacts, up: readonly RedisMember[], record: MasterRecord): RedisMember[] {
  const hasMore = (orphan: RedisMember): boolean => up.every((one) => one.redis.keys === 0 || isFurther(orphan, one, record));
  return redisUp(facts).filter((one) => one.member.pod.orphan && one.redis.keys > 0 && !one.redis.loading && hasMore(one));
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
  const { name } = silent.pod;
  const message =
    `the last master ${nameOf(silent)} does not answer, but may still accept writes, so redis-ha promotes no other pod. ` +
    `If ${name} is gone for good, run: ${ADVICE.forceDeletePod(facts.group.namespace, name).text}. Or choose a master: ${toChoose(facts)}`;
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
