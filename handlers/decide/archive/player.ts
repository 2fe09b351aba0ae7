/** Chooses and finds the player: the pod whose Redis loads a replay. */
import type { PlaySource, Replay } from "../../../model/archive/archiver.ts";
import type { Restoration } from "../../../model/archive/restore.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { type RedisMember, redisMembers, redisUp } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { newestRevision, priorityOf, willStay } from "../promotion/successor.ts";
import { bestBy, order } from "./steps.ts";

/** The player becomes the master. The newest revision comes first, because a user may have corrected the source in it. */
export function choosePlayer(facts: GroupFacts, source: Exclude<PlaySource, "file">): RedisMember | undefined {
  const newest = newestRevision(facts);
  return bestBy(
    redisUp(facts).filter(({ member: { pod, archiver } }) => archiver && pod.settings[source] && !pod.terminating),
    ({ member, redis }) => [
      member.pod.revision === newest,
      priorityOf(member) !== 0,
      member.archiver?.replay !== undefined,
      redis.role === "replica",
      willStay(member),
      member.pod.role === "master",
      member.pod.role !== "replica",
      member.archiver?.recording === undefined,
    ],
  );
}

export const playedBy = ({ pod }: MemberFact): Pick<Restoration, "pod" | "uid" | "volume"> => ({
  pod: pod.name,
  uid: pod.uid,
  volume: pod.volume,
});

/** Undefined if the pod is gone, or is being deleted. */
export const playerOf = (facts: GroupFacts, { uid }: Restoration): MemberFact | undefined =>
  redisMembers(facts).find(({ pod }) => pod.uid === uid && !pod.terminating);

export const replayOf = (member: MemberFact | undefined, id: string): Replay | undefined =>
  member?.archiver?.replay?.id === id ? member.archiver.replay : undefined;

export function play(
  { masterService }: GroupFacts,
  member: MemberFact,
  { id, source, time, history }: Pick<Restoration, "id" | "source" | "time" | "history">,
): Action {
  return order(member, {
    kind: "play",
    id,
    source,
    owner: masterService?.uid ?? "",
    ...(time === undefined ? {} : { time }),
    ...(history === undefined ? {} : { history }),
  });
}

/** Why a replay has failed for good; undefined if it has not. */
export function replayRefusalOf(replay: Replay | undefined): string | undefined {
  if (replay?.stage === "empty") return "there is no archive at that place";
  return replay?.stage === "refused" ? (replay.error ?? "the archiver refuses it") : undefined;
}

/** Whether this server has all of a replay that has ended. The archiver's word is not enough: the server may have restarted. */
export const hasAllOf = ({ redis }: RedisMember, replay: Replay | undefined): boolean =>
  replay?.stage === "done" && !redis.loading && !redis.syncing && redis.replid === replay.replid && redis.offset >= replay.offset;
