/** The step "playing", with one function for each of its phases (model/archive/restore.ts). */
import { PLAYER } from "../../../model/archive/archiver.ts";
import { NO_MASTER, PHASES, type Phase, type Playing, RESTORE_WORD, type Restoration } from "../../../model/archive/restore.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { hasReplid, isRecording, type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import { LABEL } from "../../../model/names.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { follows } from "../../../model/settings/archive-settings.ts";
import { plural } from "../../../model/text/plural.ts";
import { ARCHIVING, CAUSES } from "../../../model/timing.ts";
import { type Context, type Step, waiting } from "../policy.ts";
import { contentOf } from "./content.ts";
import { end, removeMaster, replicate, unmonitor } from "./masterless.ts";
import { choosePlayer, play, playedBy, playerOf, replayOf, replayRefusalOf } from "./player.ts";
import { giveUpRestore, whoIsSilent } from "./request.ts";
import { mark, order, subjectOf, timed, timeText, toRequest, toSeeLog } from "./steps.ts";

/** The instance label of no pod. */
const NO_INSTANCE = "restoring";

const restoring = (facts: GroupFacts, restoration: Restoration, actions: readonly Action[]): Step =>
  waiting(
    REASON.Restoring,
    `${restoration.pod} loads ${subjectOf(facts, restoration)}. The group takes no writes meanwhile`,
    actions,
  );

/** Returns undefined when its phase is over. */
type Work = (context: Context, restoration: Playing, player: RedisMember | undefined) => Step | undefined;

const WORK: Readonly<Record<Phase, Work>> = {
  unmonitor: ({ facts }, restoration) => unlessDone(facts, restoration, unmonitor(facts)),
  "stop-writes": masterless(awaitSilent),
  flush: masterless((context, restoration) => awaitSilent(context, restoration) ?? storeLastWrites(context, restoration)),
  load: masterless(loadReplay),
  promote,
};

/** A phase is recorded before it acts. One that has nothing to do is skipped. */
export function playing(context: Context, restoration: Playing): Step {
  const { facts } = context;
  const member = playerOf(facts, restoration);
  const player = redisUp(facts).find((one) => one.member === member);
  const replay = replayOf(member, restoration.id);
  const enter = (phase: Phase): Step =>
    restoring(facts, restoration, [mark({ ...restoration, phase, played: phase === "promote" ? replay?.replid : undefined })]);
  const refusal = replayRefusalOf(replay);
  if (refusal !== undefined) return restoring(facts, restoration, [giveUpRestore(facts, restoration, refusal)]);
  for (const phase of PHASES.slice(PHASES.indexOf(restoration.phase ?? reachedPhase(facts, player)))) {
    const step = WORK[phase](context, restoration, player);
    if (step !== undefined) return phase === restoration.phase ? step : enter(phase);
  }
  // The player has lost the replay before its promotion.
  return enter("load");
}

/** Where a record without a phase goes on. The phases before "load" can be repeated. */
function reachedPhase(facts: GroupFacts, player: RedisMember | undefined): Phase {
  if (player?.redis.role === "master" && contentOf(facts, player) === "complete") return "promote";
  return sameAddress(player?.redis.master, PLAYER) ? "load" : "unmonitor";
}

const unlessDone = (facts: GroupFacts, restoration: Playing, actions: readonly Action[]): Step | undefined =>
  actions.length === 0 ? undefined : restoring(facts, restoration, actions);

/** A sentinel or a master that was away can return in any phase. */
function masterless(work: Work): Work {
  return (context, restoration, player) =>
    unlessDone(context.facts, restoration, removeMaster(context.facts)) ?? work(context, restoration, player);
}

function awaitSilent(context: Context, restoration: Playing): Step | undefined {
  const { facts } = context;
  const silent = canGoBack(restoration) ? whoIsSilent(facts) : undefined;
  if (silent === undefined) return undefined;
  return timed(context, `${restoration.id} silent`, (waitedMs) =>
    restoring(facts, restoration, waitedMs < ARCHIVING.giveUpMs ? [] : [giveUpRestore(facts, restoration, silent)]),
  );
}

function loadReplay(context: Context, restoration: Playing, player: RedisMember | undefined): Step | undefined {
  const { facts } = context;
  if (player?.member.archiver === undefined) return withoutPlayer(context, restoration);
  const replay = replayOf(player.member, restoration.id);
  const isFollower = restoration.source === "from" && follows(player.member.pod.settings);
  if (isFollower && (replay?.stage === "following" || replay?.stage === "done"))
    return restoring(facts, restoration, [mark({ ...restoration, step: "following", played: replay.replid })]);
  return contentOf(facts, player) === "complete" ? undefined : load(context, restoration, player, hide(facts, player));
}

function promote(context: Context, restoration: Playing, player: RedisMember | undefined): Step | undefined {
  const { facts } = context;
  const isComplete = player !== undefined && contentOf(facts, player) === "complete";
  // The former leader may have promoted the player, and not have moved the Service.
  const removal = isComplete && player.redis.role === "master" ? [] : removeMaster(facts);
  if (removal.length > 0) return restoring(facts, restoration, removal);
  if (!isComplete) return player?.member.archiver === undefined ? withoutPlayer(context, restoration) : undefined;
  const { last, warning } = replayOf(player.member, restoration.id) ?? {};
  const until = last === undefined || restoration.source === "file" ? "" : `, last write at ${timeText(last.at)}`;
  const message = `${subjectOf(facts, restoration)} is restored (${plural(player.redis.keys, "key")}${until})${warning ? `. ${warning}` : ""}`;
  return end(context, player, { ...restoration, step: "done", message });
}

/** Keeps the state before a restore restorable. Undefined when that is done, and no archiver records any more. */
function storeLastWrites(context: Context, restoration: Playing): Step | undefined {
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
        : [giveUpRestore(facts, restoration, "the last writes did not reach the archive")],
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
      return restoring(facts, restoration, [giveUpRestore(facts, restoration, why)]);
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
const canGoBack = (restoration: Restoration): boolean =>
  restoration.step === "playing" && restoration.request !== undefined && restoration.kept !== undefined;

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
      return restoring(
        facts,
        restoration,
        isGone || waitedMs >= ARCHIVING.giveUpMs ? [giveUpRestore(facts, restoration, why)] : [],
      );
    const next = isGone || waitedMs >= ARCHIVING.moveMs ? choosePlayer(facts, source) : undefined;
    if (next !== undefined) return restoring(facts, restoration, [mark({ ...restoration, ...playedBy(next.member) })]);
    return waitedMs < ARCHIVING.reportMs
      ? restoring(facts, restoration, [])
      : stuck(facts, restoration, `${why}, and no other archiver answers`);
  });
}
