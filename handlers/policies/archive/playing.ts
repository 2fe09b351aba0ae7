/** The step "playing": stops the writes, has the last of them stored, and loads the replay into one pod. */
import { PLAYER, type Replay } from "../../../model/archive.ts";
import { follows } from "../../../model/archive-settings.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { hasReplid, isRecording, type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import { LABEL } from "../../../model/names.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { NO_MASTER, RESTORE_WORD, type Restoration } from "../../../model/restore.ts";
import { ARCHIVING, CAUSES } from "../../../model/timing.ts";
import type { Context, Step } from "../policy.ts";
import { end, removeMaster, replicate } from "./held.ts";
import { choosePlayer, hasAllOf, play, playedBy, playerOf, refusalOf, replayOf } from "./player.ts";
import { giveUp, whoIsSilent } from "./request.ts";
import { mark, order, subjectOf, timed, timeText, toRequest, toSeeLog, waiting } from "./steps.ts";

/** The instance label of no pod. */
const NO_INSTANCE = "restoring";

const restoring = (facts: GroupFacts, restoration: Restoration, actions: readonly Action[]): Step =>
  waiting(
    REASON.Restoring,
    `${restoration.pod} loads ${subjectOf(facts, restoration)}. The group takes no writes meanwhile`,
    actions,
  );

export function playing(context: Context, restoration: Restoration): Step {
  const { facts } = context;
  const doing = (...actions: Action[]): Step => restoring(facts, restoration, actions);
  const member = playerOf(facts, restoration);
  const player = redisUp(facts).find((one) => one.member === member);
  const replay = replayOf(member, restoration.id);
  // The former leader has promoted the player, and has not moved the Service.
  if (player?.redis.role === "master" && replay?.stage === "done" && player.redis.replid2 === replay.replid)
    return done(context, restoration, player, replay);
  const refusal = refusalOf(replay);
  if (refusal !== undefined) return doing(giveUp(facts, restoration, refusal));
  const removal = removeMaster(facts);
  if (removal.length > 0) return doing(...removal);
  const hasBegun = player === undefined ? !facts.members.some(isRecording) : sameAddress(player.redis.master, PLAYER);
  const silent = canGoBack(restoration) && !hasBegun ? whoIsSilent(facts) : undefined;
  if (silent !== undefined)
    return timed(context, `${restoration.id} silent`, (waitedMs) =>
      waitedMs < ARCHIVING.giveUpMs ? doing() : doing(giveUp(facts, restoration, silent)),
    );
  const storing = storeLastWrites(context, restoration);
  if (storing !== undefined) return storing;
  if (player?.member.archiver === undefined) return withoutPlayer(context, restoration);
  const isFollower = restoration.source === "from" && follows(player.member.pod.settings);
  if (isFollower && (replay?.stage === "following" || replay?.stage === "done"))
    return doing(mark({ ...restoration, step: "following", kept: undefined }));
  if (replay !== undefined && hasAllOf(player, replay)) return done(context, restoration, player, replay);
  return load(context, restoration, player, hide(facts, player));
}

function done(context: Context, restoration: Restoration, player: RedisMember, { last, warning }: Replay): Step {
  const until = last === undefined || restoration.source === "file" ? "" : `, last write at ${timeText(last.at)}`;
  const message = `${subjectOf(context.facts, restoration)} is restored (${player.redis.keys} keys${until})${warning ? `. ${warning}` : ""}`;
  return end(context, player, { ...restoration, step: "done", message });
}

/** Keeps the state before a restore restorable. Undefined when that is done, and no archiver records any more. */
function storeLastWrites(context: Context, restoration: Restoration): Step | undefined {
  const { facts, memory } = context;
  // A process that has just started may not have heard from the recorder yet.
  if (canGoBack(restoration) && facts.at - memory.firstSeenAt < ARCHIVING.answerMs) return restoring(facts, restoration, []);
  const recorders = facts.members.filter(isRecording);
  const { kept, mustFlush } = restoration;
  if (recorders.length === 0 && !mustFlush) return undefined;
  // The master can change between the check and the end of the writes.
  const keepers = redisUp(facts).filter(({ redis }) => hasReplid(redis, kept));
  const offset = Math.max(0, ...keepers.map(({ redis }) => redis.offset));
  const isStored =
    restoration.request === undefined || recorders.some(({ archiver }) => (archiver?.recording?.storedOffset ?? 0) >= offset);
  const before = Math.max(...recorders.map(({ archiver }) => archiver?.archive?.restorableUntil ?? 0));
  if (isStored && canGoBack(restoration) && (mustFlush || (before > 0 && restoration.before === undefined)))
    return restoring(facts, restoration, [mark({ ...restoration, before: before || undefined, mustFlush: undefined })]);
  return timed(context, `${restoration.id} flush`, (waitedMs) =>
    restoring(
      facts,
      restoration,
      isStored || waitedMs < ARCHIVING.flushMs
        ? recorders.map((member) => order(member, { kind: isStored ? "stop" : "flush" }))
        : [giveUp(facts, restoration, "the last writes did not reach the archive")],
    ),
  );
}

/** Takes the player out of the Services, so that no client reads a part of the replay. */
function hide({ masterService }: GroupFacts, { member: { pod } }: RedisMember): Action[] {
  const actions: Action[] = pod.inSync === true ? [{ kind: "mark-pod", pod, role: undefined, inSync: false }] : [];
  if (masterService?.selector[LABEL.instance] !== pod.instance) return actions;
  const { epoch = 0, replid = "" } = masterService.record ?? {};
  const nobody = { ...pod, instance: NO_INSTANCE };
  return [
    ...actions,
    { kind: "route", pod: nobody, epoch, replid, reason: REASON.Restoring, recordOnly: false, previous: undefined },
  ];
}

/**
 * Brings the replay into the player's Redis.
 * @param first what must be done before that
 */
export function load(context: Context, restoration: Restoration, player: RedisMember, first: readonly Action[] = []): Step {
  const { facts } = context;
  const { member, redis } = player;
  const replay = replayOf(member, restoration.id);
  // The other servers keep their data. As replicas of the player they would lose it.
  const before = [
    ...first,
    ...replicate(
      redisUp(facts).filter((one) => one !== player),
      NO_MASTER,
    ),
  ];
  const actions = before.length > 0 ? before : nextOfPlayer(facts, restoration, player);
  const progress = [restoration.id, member.pod.uid, replay?.progress?.done, replay?.offset, redis.usage?.done.loaded];
  return timed(context, progress.join(), (waitedMs) => {
    if (replay?.stage !== "unreachable" && waitedMs < CAUSES.stallMs) return restoring(facts, restoration, actions);
    const why = replay?.error ?? `the replay has made no progress for a minute. ${toSeeLog(facts, member.pod.name)}`;
    if (canGoBack(restoration) && waitedMs >= ARCHIVING.giveUpMs)
      return restoring(facts, restoration, [giveUp(facts, restoration, why)]);
    return stuck(facts, restoration, why, actions);
  });
}

function nextOfPlayer(facts: GroupFacts, restoration: Restoration, player: RedisMember): Action[] {
  const { member, redis } = player;
  const stage = replayOf(member, restoration.id)?.stage;
  if (stage === undefined) return [play(facts, member, restoration)];
  if (stage === "ready") return replicate([player], PLAYER, true);
  // The Redis has restarted after the end of the replay.
  const isLost = (stage === "done" || stage === "following") && !sameAddress(redis.master, PLAYER);
  return isLost ? [order(member, { kind: "cancel", id: restoration.id })] : [];
}

/** Whether the group served before this restore. Then it is better to serve again than to wait. */
const canGoBack = ({ request, kept }: Restoration): boolean => request !== undefined && kept !== undefined;

function stuck(facts: GroupFacts, restoration: Restoration, why: string, actions: readonly Action[] = []): Step {
  const wayOut = restoration.step === "following" ? "" : `. To give up: ${toRequest(facts, RESTORE_WORD.cancel)}`;
  return waiting(REASON.ArchiveUnreachable, `the group waits for ${subjectOf(facts, restoration)}: ${why}${wayOut}`, actions);
}

/** The player is gone or silent. Another pod plays, unless that would cost one more copy of the former data. */
export function withoutPlayer(context: Context, restoration: Restoration): Step {
  const { facts } = context;
  const { source, pod, id } = restoration;
  const isGone = playerOf(facts, restoration) === undefined;
  const why = isGone ? `pod ${pod} was deleted` : `the archiver or the Redis of ${pod} does not answer`;
  return timed(context, `${id} without ${pod}`, (waitedMs) => {
    if (source === "file" || canGoBack(restoration))
      return restoring(facts, restoration, isGone || waitedMs >= ARCHIVING.giveUpMs ? [giveUp(facts, restoration, why)] : []);
    const next = isGone || waitedMs >= ARCHIVING.moveMs ? choosePlayer(facts, source) : undefined;
    if (next !== undefined) return restoring(facts, restoration, [mark({ ...restoration, ...playedBy(next.member) })]);
    return waitedMs < ARCHIVING.reportMs
      ? restoring(facts, restoration, [])
      : stuck(facts, restoration, `${why}, and no other archiver answers`);
  });
}
