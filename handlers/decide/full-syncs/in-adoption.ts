/** Keeps the copy of an adoption within the memory of the plain Redis, and of the pod that takes over. Pure. */

import { NO_MASTER } from "../../../model/archive/restore.ts";
import type { GroupFacts, OutsiderFact, RedisUp } from "../../../model/facts.ts";
import { type RedisMember, redisUp, sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasCopy } from "../../../model/servers/data-state.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { mebibytes } from "../../../model/status/pod-remarks.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { COPIES } from "../../../model/timing.ts";
import { adopter, comparedOutsider } from "../adoption/server-pair.ts";
import { type Context, type Step, waiting } from "../policy.ts";
import { resizeCommand, toMakeRoomForFork } from "./advice.ts";
import { resizeBacklog } from "./buffers.ts";
import { recorded, tuningOf } from "./record-tuning.ts";
import { freeBytes, mayFill, mayLoseAllInFork } from "./room.ts";
import { memberSource, observe, type Source, sourceOf } from "./source.ts";
import { isPaused, lackOfRoom, postpone, supervise } from "./supervise.ts";

/** The pods of the group that replicate from the plain Redis, or try to. */
export const followersOf = (facts: GroupFacts, { address }: OutsiderFact): RedisMember[] =>
  redisUp(facts).filter(({ redis }) => redis.role === "replica" && sameAddress(redis.master, address));

/** Makes these servers wait without a master. They keep their data. A loading server would refuse the command. */
export const detach = (servers: readonly RedisMember[]): Action[] =>
  servers
    .filter(({ redis }) => !redis.loading)
    .map(({ member }) => ({ kind: "replicate", member, from: NO_MASTER, disconnect: false }));

/** @param next the adoption's step if the copy may begin or go on */
export function withinMemory(context: Context, outsider: OutsiderFact, plain: RedisUp, next: () => Step): Step {
  const { facts, memory } = context;
  const tuning = tuningOf(context);
  const source = sourceOf(comparedOutsider(outsider, plain), outsider, tuning);
  if (source === undefined) return next();
  const followers = followersOf(facts, outsider);
  const successor = followers[0] ?? adopter(facts);
  const isWanted = successor !== undefined && !hasCopy(successor.redis, outsider.address);
  const observed = observe(source, memory.sourceHistory, facts.at);
  const { fork } = source.load;
  const isAtRisk = fork !== undefined && mayFill(COPIES.reactS, source, observed, fork);
  const request = { facts, source, isWanted, successor: successor?.member.pod, isAtRisk };
  const supervised = supervise(request, observed);
  const isWaiting = isPaused(request, supervised.history);
  const syncS = Math.min(COPIES.firstReportS, Math.max(1, source.usage.dataBytes / COPIES.slowBytesPerS));
  const isSyncing = followers.some(({ redis }) => redis.syncing);
  const mustBegin = isWanted && !isWaiting && !isSyncing;
  const lacksRoom = mustBegin && mayFill(syncS, source, observed);
  const history = lacksRoom ? postpone(request, observed, lackOfRoom(request, observed), 0) : supervised.history;
  const target = successor && !successor.redis.loading ? memberSource(successor, tuning) : undefined;
  const backlogs = [source, ...(target === undefined ? [] : [target])].flatMap((one) => resizeBacklog(one, source, history));
  const tuned = recorded(context, tuning, [...backlogs, ...supervised.actions]);
  const step = ((): Step => {
    // The keys of a pod that is being deleted end with it anyway.
    const mayBeKilled = isWanted && !isSyncing && !outsider.terminating && mayLoseAllInFork(source);
    const postponed = isWaiting || lacksRoom ? history.postponed?.message : mustBegin && tooSmall(facts, source, successor);
    const why = mayBeKilled ? noRoomForFork(facts, source, successor) : postponed;
    if (why) return blocked(facts, `${outsider.pod} keeps serving, because ${why}`, followers);
    const isMeasured = history.rates.length >= COPIES.samples.least || freeBytes(source) >= source.usage.bytes;
    if (mustBegin && followers.length === 0 && !isMeasured)
      return waiting(
        REASON.Adopting,
        `redis-ha measures the writes of ${outsider.pod}, to see whether it has enough memory for a full sync`,
      );
    // The comparison of the two servers would take a change that the Service does not show yet for the user's.
    if (memory.unrecordedTuning !== undefined && tuned.memory?.unrecordedTuning !== undefined)
      return waiting(REASON.Adopting, "redis-ha records its settings on the master Service");
    return next();
  })();
  return {
    ...step,
    actions: [...tuned.actions, ...step.actions],
    memory: { ...step.memory, ...tuned.memory, sourceHistory: history },
  };
}

function blocked(facts: GroupFacts, message: string, followers: readonly RedisMember[]): Step {
  const pods = redisUp(facts).map(({ member }) => member.pod.name);
  return {
    actions: detach(followers),
    notices: [{ reason: REASON.AdoptionBlocked, message, pods }],
    state: "waiting",
    stop: true,
  };
}

/** The message has no changing number, because each new text would be another Event. */
const noRoomForFork = (facts: GroupFacts, source: Source, successor: RedisMember): string =>
  withHelp(
    `it saves no file, and uses over half of its memory limit of ${mebibytes(source.pod.memoryLimit ?? 0)}. ` +
      "During a full sync each page that clients change exists twice, so a burst of writes could get it killed (OOMKilled) with all keys",
    toMakeRoomForFork(facts, source, successor.member.pod),
  );

/** Says so if this update has lowered the memory limit below the data. */
function tooSmall({ group }: GroupFacts, source: Source, { member: { pod } }: RedisMember): string | undefined {
  const { memoryLimit } = pod;
  const isLowered = memoryLimit !== undefined && memoryLimit < (source.pod.memoryLimit ?? Number.POSITIVE_INFINITY);
  if (!isLowered || source.usage.dataBytes < memoryLimit) return undefined;
  // A power of two keeps the message the same while the data grows.
  const bytes = 2 ** Math.ceil(Math.log2(2 * source.usage.dataBytes));
  const command = resizeCommand(group.namespace, pod, bytes);
  return withHelp(
    `its data exceeds the memory limit of ${pod.name}, ${mebibytes(memoryLimit)}`,
    `set resources.limits.memory to ${bytes / MIB}Mi in your manifest${command === undefined ? "" : `. To go on at once, run: ${command}`}`,
  );
}
