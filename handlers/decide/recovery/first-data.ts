/** Before `adopt`, `bootstrap` or `recover` makes a master: looks up which data the group starts with (first-data-table.ts). */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { isRunning } from "../../../model/archive/states.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { isRecording } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { play, playedBy, replayRefusalOf } from "../archive/player.ts";
import { giveUpRestore, needsMaster } from "../archive/request.ts";
import { mark, order, sourceName, timed, toRequest } from "../archive/steps.ts";
import { type Context, halted, type Step, waiting } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { hasKeys, inArchive, isChecked, type Reading, readingOf, type StartCandidate } from "./first-data-sources.ts";
import { differenceOf, type InArchive, type Sources, startRowOf } from "./first-data-table.ts";
import { passedOver, putBackQuestion, question, restoreQuestion, whyUnread } from "./first-data-words.ts";
import { disputeOf } from "./put-back.ts";
import { awaitReplacedClaims, isRestoreDisputed, restoredOf } from "./replaced-claims.ts";
import { awaitUnreadVolumes, keepAsking, passedOverVolumes } from "./unread-volumes.ts";

/** @param withPods the step to take if the table chooses the candidate */
export function withFirstData(context: Context, candidate: StartCandidate, withPods: Step): Step {
  const { facts } = context;
  // `promoteOnRequest` leaves a request that names a plain Redis.
  if (candidate.member === undefined && facts.masterService?.requests.promote === candidate.pod)
    return {
      ...withPods,
      actions: [...withPods.actions, { kind: "mark-service", halted: undefined, clearRequests: ["promote"] }],
    };
  const requested = candidate.has === "running" ? undefined : awaitRequest(facts);
  if (requested !== undefined) return requested;
  // An adoption starts with the data of a plain pod, whatever the claims have.
  const isOfGroup = candidate.member !== undefined;
  const claimsAwaited = isOfGroup ? (awaitReplacedClaims(context) ?? awaitUnreadVolumes(context)) : undefined;
  if (claimsAwaited !== undefined) return claimsAwaited;
  const restored = isOfGroup ? restoredOf(facts) : undefined;
  // Beside a replaced PVC all servers have only loaded their files, so the end of a pod with a volume loses nothing.
  const isOnlyLoaded = candidate.has === "running" && candidate.member?.pod.volume !== undefined && isRestoreDisputed(facts);
  const readings = { archive: readingOf(facts, "archive"), from: readingOf(facts, "from") };
  const progress = Object.values(readings).map(({ id, replay }) => `${id} ${replay?.progress?.done ?? 0}`);
  return timed(context, progress.join(), (waitedMs) => {
    const archive = inArchive(facts, candidate, waitedMs);
    const sources: Sources = {
      pods: isOnlyLoaded ? "saved" : candidate.has,
      archive,
      from: facts.settings.from !== undefined,
      restored: restored !== undefined && (archive === "ahead" || isRestoreDisputed(facts)),
    };
    const { outcome } = startRowOf(sources);
    if (outcome === "ask") {
      const why = differenceOf(sources) ?? "";
      const message =
        sources.restored && restored ? restoreQuestion(facts, restored, archive, why) : question(facts, candidate, archive, why);
      return halted(facts, REASON.HaltedSourcesDiffer, message);
    }
    if (outcome === "halt" && candidate.has === "partial")
      return halted(
        facts,
        REASON.HaltedArchiveRefused,
        `${candidate.pod} has the data of a restore that did not end. Restore again. ${toPreview(facts)}. To give up the rest of the restore, choose a master: ${toChoose(facts)}`,
      );
    const asking = askAboutVolumes(facts, candidate, archive);
    if (asking !== undefined) return asking;
    const notices = [...passedOver(facts, candidate, archive, outcome), ...(isOfGroup ? passedOverVolumes(facts) : [])];
    // For a missing volume, `withPods` is the halt.
    if (outcome === "pods" || outcome === "halt") return saying(notices, withPods);
    const { id, player, replay } = readings[outcome];
    if (player === undefined || !isChecked(replay)) return awaitCheck(facts, candidate, readings[outcome], waitedMs);
    const begin = mark({ id, step: "playing", phase: "unmonitor", source: outcome, ...playedBy(player), since: facts.wallTime });
    return { actions: [begin], notices, state: "waiting", stop: true };
  });
}

/** It also applies to a terminating pod, because that has only loaded its files. */
function askAboutVolumes(facts: GroupFacts, { member, redis }: StartCandidate, archive: InArchive): Step | undefined {
  if (member === undefined) return undefined;
  const dispute = disputeOf(facts, { member, redis }, archive === "ahead");
  return dispute ? halted(facts, REASON.HaltedSourcesDiffer, putBackQuestion(facts, dispute, archive)) : keepAsking(facts);
}

export const saying = (notices: readonly Notice[], step: Step): Step => ({
  ...step,
  notices: [...notices, ...(step.notices ?? [])],
});

/** A user's request comes before the table. One that waits for this start must end. */
function awaitRequest(facts: GroupFacts): Step | undefined {
  const { restoration, requests } = facts.masterService ?? {};
  if (!isRunning(restoration) && requests?.restore === undefined) return undefined;
  const why = needsMaster(facts);
  const ends = restoration?.step === "checking" && why !== undefined;
  return {
    actions: ends ? [giveUpRestore(facts, restoration, `${why}. Ask again when it has one`)] : [],
    state: "waiting",
    stop: true,
  };
}

function awaitCheck(
  facts: GroupFacts,
  candidate: StartCandidate,
  { id, source, player, replay }: Reading,
  waitedMs: number,
): Step {
  const name = sourceName(facts.settings, source);
  const toLook = ADVICE.seePodsFirst(facts.group).text;
  const without = `To start without that data: ${toChoose(facts, candidate.member === undefined ? candidate.pod : undefined)}`;
  const refusal = replayRefusalOf(replay);
  if (refusal !== undefined) {
    const help =
      source === "archive"
        ? `To restore a good time, and give up the later writes: ${toRequest(facts, "TIME")}`
        : `Correct ${ANNOTATION.from} or the source, then delete the pods`;
    return halted(facts, REASON.HaltedArchiveRefused, `${name} cannot be restored: ${refusal}. ${toLook}. ${help}. ${without}`);
  }
  // A recorder that has outlived its Redis may still have the last writes.
  const recorders = facts.members.filter(({ archiver }) => archiver?.recording !== undefined);
  const actions: Action[] = recorders.filter(isRecording).map((member) => order(member, { kind: "stop" }));
  if (player !== undefined && replay === undefined && recorders.length === 0) actions.push(play(facts, player, { id, source }));
  if (candidate.has === "saved" || (replay?.stage !== "unreachable" && waitedMs < ARCHIVING.reportMs))
    return waiting(REASON.CheckingArchive, `redis-ha reads ${name} before it chooses a master`, actions);
  const who = hasKeys(candidate) ? `the adoption of ${candidate.pod}` : "the group has no data, and";
  const why = whyUnread(facts, replay, player?.pod.name ?? candidate.pod);
  return waiting(
    REASON.ArchiveUnreachable,
    `${who} waits for ${name} (${ANNOTATION[source]}): ${why}. ${toLook}. ${without}`,
    actions,
  );
}
