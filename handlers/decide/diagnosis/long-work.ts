/** Follows each save, copy, load and rewrite, and estimates the time that is left. Plans no actions. */

import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import { lastAnswer, missedAnswer, ownRedis } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { WatchedWork, Work, WorkReading } from "../../../model/servers/work.ts";
import type { PodProgress } from "../../../model/status/causes.ts";
import { CAUSES } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";
import { copySourceOf, stallsAt } from "./progress.ts";

function counter({ usage }: RedisUp, name: "saved" | "received" | "loaded"): Pick<WorkReading, "done" | "total"> {
  return { done: usage?.done[name] ?? 0, total: usage?.total?.[name] ?? 0 };
}

const isSaving = ({ copyLoad }: RedisUp): boolean => copyLoad?.fork !== undefined;

function readWork(facts: GroupFacts, redis: RedisUp): WorkReading | undefined {
  const loaded = counter(redis, "loaded");
  // With repl-diskless-load the load is part of the copy, and has no total of its own.
  if (redis.loading && (loaded.total > 0 || !redis.syncing)) return { phase: "load", ...loaded };
  if (redis.syncing) return readCopy(redis, copySourceOf(facts, redis)?.redis);
  if (redis.rewrite?.isRunning === true) return { phase: "rewrite", ...counter(redis, "saved") };
  return isSaving(redis) ? { phase: "save", ...counter(redis, "saved") } : undefined;
}

/** A snapshot that is sent while it is made has no size. The source then knows how many of its keys it has sent. */
function readCopy(redis: RedisUp, source: RedisUp | undefined): WorkReading {
  const received = counter(redis, "received");
  const bySource = received.total === 0 && source !== undefined && isSaving(source);
  const receivedBytes = redis.loading ? counter(redis, "loaded").done : received.done;
  return { phase: "copy", ...(bySource ? counter(source, "saved") : received), receivedBytes };
}

function watch(pod: string, now: WorkReading, before: WatchedWork | undefined, at: number): WatchedWork {
  const goesOn = before?.phase === now.phase && before.total === now.total && before.done <= now.done;
  if (!goesOn) return { pod, ...now, first: { at, done: now.done }, advancedAt: at };
  const hasAdvanced = now.done > before.done || (now.receivedBytes ?? 0) > (before.receivedBytes ?? 0);
  return { ...before, ...now, advancedAt: hasAdvanced ? at : before.advancedAt };
}

/** A server that loads answers only between two parts of its file, so a missed answer does not end its work. */
function answerOf(member: MemberFact): RedisUp | undefined {
  const last = lastAnswer(member);
  const mayLoad = last !== undefined && (last.loading || last.syncing) && missedAnswer(member.redis, CAUSES.stallMs);
  return mayLoad ? last : ownRedis(member);
}

export const longWork: Policy = ({ facts, memory }) => {
  const servers = [
    ...facts.members.map((member) => ({ pod: member.pod.name, uid: member.pod.uid, redis: answerOf(member) })),
    ...facts.outsiders,
  ];
  const work = new Map<string, WatchedWork>();
  for (const { pod, uid, redis } of servers) {
    const reading = redis?.state === "up" ? readWork(facts, redis) : undefined;
    if (reading !== undefined) work.set(uid, watch(pod, reading, memory.work?.get(uid), facts.at));
  }
  return { actions: [], memory: { work: work.size === 0 ? undefined : work } };
};

function secondsLeftOf({ done, total, first, advancedAt }: WatchedWork, at: number): number | undefined {
  if (total === 0 || done <= first.done || advancedAt <= first.at) return undefined;
  const perMs = (done - first.done) / (advancedAt - first.at);
  const endsAt = advancedAt + (total - done) / perMs;
  return Math.max(1, Math.round((endsAt - at) / 1000));
}

/** @param ofPod the pod's own measure, which knows that a load in a crash loop gets nowhere */
function describe(watched: WatchedWork, ofPod: PodProgress | undefined, at: number): Work {
  const { pod, phase, done, total, advancedAt } = watched;
  const ofPhase = { at: advancedAt, isInFork: phase === "save" || phase === "rewrite" };
  const progressing = at < Math.min(stallsAt(ofPhase), stallsAt(ofPod ?? ofPhase));
  const secondsLeft = progressing ? secondsLeftOf(watched, at) : undefined;
  return {
    pod,
    phase,
    ...(total > 0 && { percent: Math.min(99, Math.max(0, Math.floor((100 * done) / total))) }),
    ...(secondsLeft !== undefined && { secondsLeft }),
    progressing,
  };
}

/** The work that ran in the round at the time `at`, by pod UID. */
export const runningWork = ({ work, progress }: Memory, at: number): Map<string, Work> =>
  new Map([...(work ?? [])].map(([uid, watched]) => [uid, describe(watched, progress?.get(uid), at)]));

/** Whether a pod that is not complete yet makes progress with its data. The routine saves of the other pods do not count. */
export const awaitsWork = (memory: Memory, at: number): boolean =>
  [...runningWork(memory, at)].some(([uid, { progressing }]) => progressing && memory.progress?.has(uid) === true);
