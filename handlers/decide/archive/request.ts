import {
  type Checking,
  type Playing,
  parseRestoreRequest,
  RESTORE_WORD,
  type Restoration,
} from "../../../model/archive/restore.ts";
import { isRunning, keepsMasterless } from "../../../model/archive/states.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  isRecording,
  majorityAnswers,
  nameOf,
  ownRedis,
  type RedisMember,
  redisMembers,
  redisUp,
  sentinelElecting,
  silentSentinels,
} from "../../../model/members.ts";
import { ANNOTATION, REQUEST } from "../../../model/names.ts";
import type { Action, MarkRestorationAction } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { plural } from "../../../model/text/plural.ts";
import { listed } from "../../../model/text/short.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import type { Context, Step } from "../policy.ts";
import { contentOf } from "./content.ts";
import { choosePlayer, play, playedBy, playerOf, replayOf, replayRefusalOf } from "./player.ts";
import { mark, order, subjectOf, timed } from "./steps.ts";

/** Returns the one action that removes the request. */
export function takeRequest(facts: GroupFacts, request: string): Action {
  return { ...answer(facts, request), takesRequest: true };
}

function answer(facts: GroupFacts, request: string): MarkRestorationAction {
  const before = facts.masterService?.restoration;
  const running = isRunning(before) ? before : undefined;
  const asked = parseRestoreRequest(request);
  const begun = {
    id: `request-${Math.floor(facts.wallTime)}`,
    request,
    source: "archive",
    ...asked,
    since: facts.wallTime,
  } as const;
  const refuse = (why: string): MarkRestorationAction => {
    const message = `${REQUEST.restore}=${request}: ${why}`;
    // The outcome of the last restore stays if a cancel comes too late.
    const stays = request === RESTORE_WORD.cancel ? before : running;
    return mark(stays ?? { ...begun, step: "failed", pod: "", uid: "", message }, { reason: REASON.RequestRefused, message });
  };
  if (running?.step === "following") return refuse("the group follows its source. End that with redis-ha promote");
  if (request === RESTORE_WORD.cancel)
    return running === undefined ? refuse("no restore runs") : giveUpRestore(facts, running, "a user cancelled it");
  const isHalted = running?.step === "undoing" && facts.masterService?.halted !== undefined;
  if (running !== undefined && !isHalted) return refuse(`another restore runs. Wait for it, or request ${RESTORE_WORD.cancel}`);
  if (asked === undefined)
    return refuse("the value must be a time such as 2026-03-01T12:00:00Z, latest, history:NAME, from, file:POD or cancel");
  if (asked.source !== "file" && facts.settings[asked.source] === undefined)
    return refuse(`the group has no ${ANNOTATION[asked.source]}`);
  const player =
    asked.source === "file"
      ? redisMembers(facts).find(({ pod }) => pod.name === asked.pod)
      : choosePlayer(facts, asked.source)?.member;
  if (player === undefined) return refuse(asked.source === "file" ? "the group has no such Redis pod" : "no archiver answers");
  // After a failed replay the group must stay without a master.
  const taken: Checking = { ...begun, ...playedBy(player), step: "checking" };
  return isHalted ? begin(facts, taken) : mark(taken);
}

/** Enters the step "playing". If data may be lost by that, the Warning comes before any server is changed. */
function begin(facts: GroupFacts, checked: Omit<Playing, "step" | "phase">): MarkRestorationAction {
  const restoration: Playing = { ...checked, step: "playing", phase: "unmonitor" };
  const withKeys = redisUp(facts).filter((one) => hasOwnKeys(facts, one));
  if (restoration.mustFlush || withKeys.length === 0) return mark(restoration);
  const pods = listed(withKeys.map(({ member, redis }) => `${member.pod.name} (${plural(redis.keys, "key")})`));
  const message = `${subjectOf(facts, restoration)} will replace the data of ${pods}, which may be in no archive`;
  return mark(restoration, { reason: REASON.ReplacingData, message });
}

/** Ends a restore that has changed nothing, or begins to undo it. */
export function giveUpRestore(facts: GroupFacts, restoration: Restoration, why: string): MarkRestorationAction {
  const failure = `${subjectOf(facts, restoration)} was not restored: ${why}`;
  if (keepsMasterless(restoration)) return mark({ ...restoration, step: "undoing", message: failure });
  const message = `${failure}. The data is unchanged`;
  return mark({ ...restoration, step: "failed", message }, { reason: REASON.RestoreFailed, message });
}

export function checking(context: Context, restoration: Checking): Step {
  const { facts, found } = context;
  const player = playerOf(facts, restoration);
  const replay = replayOf(player, restoration.id);
  const refusal = replayRefusalOf(replay);
  if (player === undefined || refusal !== undefined)
    return { actions: [giveUpRestore(facts, restoration, refusal ?? `pod ${restoration.pod} was deleted`)] };
  const isSilent = player.archiver === undefined || ownRedis(player) === undefined;
  const unready = replay?.stage === "ready" ? obstacle(context) : (replay?.error ?? "the archiver has not ended its check");
  const why = isSilent ? `the archiver or the Redis of ${player.pod.name} does not answer` : unready;
  if (why === undefined) {
    const recorded = redisUp(facts).some(({ redis }) => redis.keys > 0) ? facts.masterService?.record?.replid : undefined;
    const kept = found.kind === "confirmed" ? found.redis.replid : recorded;
    const mustFlush = (found.kind === "confirmed" && isArchived(facts)) || undefined;
    return { actions: [begin(facts, { ...restoration, kept, mustFlush })] };
  }
  const base = facts.members.find(isRecording)?.archiver?.recording;
  const progress = [restoration.id, replay?.progress?.done, base?.error === undefined ? base?.progress?.done : undefined];
  return timed(context, progress.join(), (waitedMs) => {
    if (waitedMs >= ARCHIVING.giveUpMs) return { actions: [giveUpRestore(facts, restoration, why)] };
    return {
      actions: replay === undefined && !isSilent ? beginCheck(facts, player, restoration, waitedMs) : [],
      notices: [{ reason: REASON.CheckingArchive, message: `the restore of ${subjectOf(facts, restoration)} waits: ${why}` }],
    };
  });
}

/** The check would refuse a recent time whose writes are still on their way to the store. */
function beginCheck(facts: GroupFacts, player: MemberFact, restoration: Restoration, waitedMs: number): Action[] {
  const { source, since, time = since } = restoration;
  const behind = facts.members.filter(
    (member) => isRecording(member) && (member.archiver?.archive?.restorableUntil ?? 0) < Math.min(time, since),
  );
  const waits = source === "archive" && behind.length > 0 && waitedMs < ARCHIVING.flushMs;
  return waits ? behind.map((member) => order(member, { kind: "flush" })) : [play(facts, player, restoration)];
}

/** A single pod whose archiver cannot record, as one of version 0.1, must still be able to restore. */
function isArchived(facts: GroupFacts): boolean {
  const [first, second] = redisMembers(facts);
  const { stage, error } = first?.archiver?.recording ?? {};
  return facts.settings.archive !== undefined && (second !== undefined || stage !== "waiting" || error === undefined);
}

const hasOwnKeys = (facts: GroupFacts, server: RedisMember): boolean => ["former", "unknown"].includes(contentOf(facts, server));

/** Why a group without a master must get one before a restore. A halted group gets none by itself. */
export function needsMaster(facts: GroupFacts): string | undefined {
  if (!isArchived(facts) || facts.masterService?.halted !== undefined) return undefined;
  const hasData = redisUp(facts).some((one) => hasOwnKeys(facts, one));
  return hasData ? "the group needs a master first, because its pods may have writes that are not in the archive" : undefined;
}

/** Why the writes of the group cannot be stopped safely now. */
function obstacle({ facts, found }: Context): string | undefined {
  const silent = whoIsSilent(facts);
  if (silent !== undefined) return silent;
  if (!majorityAnswers(facts)) return "too few sentinels answer";
  if (sentinelElecting(facts)) return "the sentinels are electing a master";
  if (found.kind !== "confirmed") return needsMaster(facts);
  if (!isArchived(facts)) return undefined;
  if (found.member.pod.terminating) return "the master's pod is being deleted";
  const recordings = facts.members.flatMap(({ archiver }) => archiver?.recording ?? []);
  if (
    recordings.some(({ stage, error, replid }) => stage === "streaming" && error === undefined && replid === found.redis.replid)
  )
    return undefined;
  const error = recordings[0]?.error;
  return `the present data is not in the archive yet${error === undefined ? "" : ` (${error})`}`;
}

/** A server or sentinel that does not answer may still take writes, or elect a master. */
export function whoIsSilent(facts: GroupFacts): string | undefined {
  const [silent] = [
    ...silentSentinels(facts),
    ...redisMembers(facts).filter(({ redis }) => redis !== undefined && redis.state !== "up" && redis.state !== "refused"),
  ];
  return silent && `${nameOf(silent)} does not answer, and could bring the former data back. Repair or delete that pod`;
}
