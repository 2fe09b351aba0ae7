/**
 * The kubelet also stops a container without a deletion of its pod: for a resize, a failed probe, an eviction or the
 * shutdown of its node. The API server shows that only afterwards, so the preStop hook says it in a setting of its server
 * (docker/boot/final-save.sh). Pure.
 */
import type { GroupFacts, MemberFact, RedisUp } from "../../../model/facts.ts";
import { ownRedis, type RedisMember, redisMembers } from "../../../model/members.ts";
import { TRANSFER } from "../../../model/timing.ts";

/** This setting has no effect without Redis Cluster, and ends with the process. */
export const STOP_PARAMETER = "cluster-announce-bus-port";

export const STOP_MARK = {
  none: "0",
  /** the preStop hook runs */
  ending: "1",
  /** the master ends too, and has sent its last write */
  saveNow: "2",
  /** the hook hands over through Sentinel, and relies on the pause of writes */
  handingOver: "3",
} as const;

/** Like STOP_PARAMETER, but set by the handlers. With the value 1, the hook of a master without replicas waits for a new pod. */
export const AWAITED_PARAMETER = "cluster-announce-port";

export const isStopMark = (value: string | undefined): boolean =>
  value === STOP_MARK.ending || value === STOP_MARK.saveNow || value === STOP_MARK.handingOver;

/**
 * Adds since when the server shows a mark.
 * @param before the last answer of the same pod
 * @param at the time of `now`, in ms
 */
export function withStopping(now: RedisUp, before: RedisUp | undefined, at: number, graceMs: number): RedisUp {
  if (!isStopMark(now.parameters[STOP_PARAMETER])) return now;
  const earlier = before?.runId === now.runId ? before.stopping : undefined;
  const since = earlier?.since ?? at;
  return { ...now, stopping: { since, isCalledOff: at - since > graceMs + TRANSFER.stopCalledOffMs } };
}

/** Whether the member's Redis is about to end, for whatever reason. */
export const isEnding = (member: MemberFact): boolean =>
  member.pod.terminating || member.pod.orphan || ownRedis(member)?.stopping?.isCalledOff === false;

/**
 * Tells the hook of a deleted master that new pods will come, if none has an address yet. The hook finds other pods only in DNS,
 * and would end with the only copy of the data. A pod that needs the master's own volume cannot start before that end.
 */
export function awaitedParameter(facts: GroupFacts, { member, redis }: RedisMember): Record<string, string> {
  if (!member.pod.terminating) return {};
  const coming = redisMembers(facts).filter(
    ({ pod }) => !pod.terminating && !pod.ended && !pod.orphan && (pod.volume === undefined || pod.volume !== member.pod.volume),
  );
  // DNS learns of an address some time after the handlers, so the value stays until the pods are gone.
  if (redis.parameters[AWAITED_PARAMETER] === "1") return coming.length > 0 ? {} : { [AWAITED_PARAMETER]: "0" };
  return coming.length > 0 && coming.every(({ pod }) => pod.ip === undefined) ? { [AWAITED_PARAMETER]: "1" } : {};
}
