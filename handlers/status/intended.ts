/** Tells a condition that a user has asked for from an outage: an adoption, a scale to 0, or the way back. Pure. */

import type { GroupFacts, MemberFact, RedisUp } from "../../model/facts.ts";
import { ownRedis, redisMembers, redisUp, sameAddress } from "../../model/members.ts";
import { LABEL } from "../../model/names.ts";
import type { Plan } from "../../model/plan.ts";
import { isClaim, REASON } from "../../model/reasons.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { unreachedText } from "../../model/status/unreached.ts";
import { type Intended, LEFT, type WorkloadsWant } from "../../model/status/writes.ts";
import { listed } from "../../model/text/short.ts";
import { STATUS } from "../../model/timing.ts";
import { findMaster } from "../decide/find-master.ts";

/** @param workloadsWant undefined: the group has pods that stay, or its workloads are not read yet */
export function intendedOf(facts: GroupFacts, plan: Plan | undefined, workloadsWant?: WorkloadsWant): Intended | undefined {
  // The pods of a lost node are no longer members, and nobody has asked for that.
  const hasLostPods = (facts.lost?.length ?? 0) > 0;
  const pods = facts.members.filter(({ pod }) => !pod.ended && !pod.orphan);
  if (pods.length === 0) return hasLostPods ? undefined : withoutPods(facts, workloadsWant);
  const isStalled = plan?.notices.some(({ reason }) => reason === REASON.Stalled) === true;
  if (pods.every(({ pod }) => pod.terminating)) {
    if (hasLostPods || isStalled) return undefined;
    const areReplaced = workloadsWant === "pods" && facts.leaving === undefined;
    return areReplaced ? adopting(facts, plan, isStalled) : ending(facts, pods);
  }
  const hasSuccessor = facts.leaving !== undefined && facts.outsiders.some(({ terminating }) => !terminating);
  if (hasSuccessor && !isStalled && findMaster(facts).kind === "confirmed") return ending(facts, pods);
  if (findMaster(facts).kind === "confirmed") return isStalled ? undefined : growing(facts, plan);
  return adopting(facts, plan, isStalled);
}

/** The plain Redis that has the clients, if it answers. */
export function plainMaster({ outsiders }: GroupFacts): { readonly pod: string; readonly redis: RedisUp } | undefined {
  return outsiders.flatMap(({ pod, redis }) => (redis.state === "up" && redis.role === "master" ? [{ pod, redis }] : []))[0];
}

/** A plain Redis that refuses the group's password, or that redis-ha cannot reach, still has its clients. */
export const servingPlainPod = (facts: GroupFacts): string | undefined =>
  (
    plainMaster(facts) ??
    facts.outsiders.find(
      ({ redis, isReady }) => (isReady && redis.state !== "up") || redis.state === "denied" || redis.state === "unknown",
    )
  )?.pod;

function withoutPods(
  { masterService, failedCreate }: GroupFacts,
  workloadsWant: WorkloadsWant | undefined,
): Intended | undefined {
  if (workloadsWant === "pods" || (workloadsWant === undefined && failedCreate !== undefined)) return undefined;
  const isGivenBack = masterService !== undefined && masterService.selector[LABEL.instance] === undefined;
  if (workloadsWant === "plain-pods" || (workloadsWant === undefined && isGivenBack)) return LEFT;
  return { condition: "stopped", progress: "no pod runs, because the workload is scaled to 0 or deleted" };
}

function ending(facts: GroupFacts, pods: readonly MemberFact[]): Intended {
  const successor = facts.outsiders.find(({ terminating }) => !terminating);
  if (successor === undefined)
    return { condition: "stopped", progress: `the last pods are terminating: ${listed(pods.map(({ pod }) => pod.name))}` };
  const { pod, redis } = successor;
  const hasTakenOver = redis.state === "up" && redis.role === "master" && findMaster(facts).kind !== "confirmed";
  const step = hasTakenOver ? "has taken over" : copyStep(redis.state === "up" && redis.role === "replica" ? redis : undefined);
  return { condition: "leaving", progress: `pod ${pod}, which runs without redis-ha, ${step}` };
}

const hasObstacle = ({ comparison }: GroupFacts): boolean =>
  comparison?.result?.differences.some(({ verdict }) => verdict === "block") === true;

function adopting(facts: GroupFacts, plan: Plan | undefined, isStalled: boolean): Intended | undefined {
  const record = facts.masterService?.record;
  if (record !== undefined && !isClaim(record)) return undefined;
  // A stalled adoption is no outage.
  const serving = servingPlainPod(facts);
  if (serving === undefined) {
    const restarts = facts.settings.adoption === "restart" && facts.outsiders.length === 0 && !isStalled;
    return restarts ? { condition: "adopting", progress: "the server restarts as the group's first pod" } : undefined;
  }
  const { state } = facts.outsiders.find(({ pod }) => pod === serving)?.redis ?? {};
  if (state === "timeout" || state === "refused" || state === "invalid")
    return { condition: "adopting", progress: unreachedText({ pod: serving }) };
  const copier = redisUp(facts).find(({ redis }) => facts.outsiders.some(({ address }) => sameAddress(redis.master, address)));
  if (plan?.notices.some(({ reason }) => reason === REASON.AdoptionBlocked) === true || hasObstacle(facts))
    return { condition: "adopting", progress: `clients still use ${serving}, and the adoption waits for you` };
  const step =
    copier === undefined
      ? "the group's first pod has not begun its full sync"
      : `pod ${copier.member.pod.name} ${copyStep(copier.redis)}`;
  return { condition: "adopting", progress: `clients still use ${serving}, and ${step}` };
}

/** @param replica undefined: it does not replicate yet */
function copyStep(replica: RedisUp | undefined): string {
  if (replica?.loading === true) return "loads the data of its full sync";
  if (replica?.syncing === true) return `is in a full sync (${mebibytes(replica.usage?.done.received ?? 0)} so far)`;
  if (replica?.linkUp === true && replica.rewrite !== undefined) return "has the data and writes its append-only file";
  return replica?.linkUp === true ? "has the data and takes over next" : "is about to begin its full sync";
}

/** After the hand-over, the other pods start and copy the data. */
function growing(facts: GroupFacts, plan: Plan | undefined): Intended | undefined {
  const record = facts.masterService?.record;
  if (record?.reason !== REASON.Adopted) return undefined;
  const all = redisMembers(facts).filter(({ pod }) => !pod.terminating && !pod.orphan);
  const missing = all.filter((member) => member.pod.uid !== record.uid && ownRedis(member)?.linkUp !== true);
  const isFirstStart = ({ pod, redis }: MemberFact): boolean =>
    pod.inSync !== true && pod.restarts === 0 && (redis?.state === "up" || redis?.last === undefined);
  const isRecent = facts.wallTime - Date.parse(record.since) < STATUS.adoptionGrowthMs;
  // The pods that start in a group that was whole once replace others.
  const wasWhole = 1 + (plan?.memory.master?.mostReplicas ?? 0) >= Math.min(all.length, facts.settings.replicas ?? all.length);
  if (!isRecent || wasWhole || missing.length === 0 || !missing.every(isFirstStart)) return undefined;
  const progress = `pod ${record.pod} has taken over, and ${all.length - missing.length} of ${all.length} pods have the data`;
  return { condition: "adopting", progress };
}
