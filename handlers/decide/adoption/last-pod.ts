/**
 * The first part of the way back. The webhook refuses the deletion of the group's last pod until this policy marks the
 * pod, so the copy may take as long as it needs. The policy `release` then moves the role within the grace period.
 * The same mark lets a StatefulSet scale down past an unready pod.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, OutsiderFact } from "../../../model/facts.ts";
import { addressOf, type RedisMember, redisMembers, sameAddress } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasCaughtUp, type RecentOffsets } from "../../../model/servers/caught-up.ts";
import { copyState, withFirstRewrite } from "../../../model/servers/data-state.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { failingRoute } from "../../../model/status/failed-writes.ts";
import { CAUSES } from "../../../model/timing.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { handoverCandidates } from "../promotion/successor.ts";
import { mayScaleDownPastUnready } from "../workloads/scale-down.ts";
import { copyToHeir } from "./adopt.ts";
import { heir } from "./server-pair.ts";

export const lastPod: Policy = ({ facts, found, memory }): Step => {
  if (!facts.leading || found.kind !== "confirmed") return NOTHING;
  const { pod } = found.member;
  const isLeaving = facts.leaving === pod.uid;
  if (pod.terminating || pod.orphan) return NOTHING;
  const mark = (mayEnd: boolean): Action[] =>
    mayEnd === pod.mayEnd ? [] : [{ kind: "mark-pod", pod, role: undefined, inSync: undefined, mayEnd }];
  if (pod.ofStatefulSet) {
    const mayEnd = mayScaleDownPastUnready(facts, pod, found.address);
    return mayEnd || pod.mayEnd !== undefined ? { actions: mark(mayEnd) } : NOTHING;
  }
  // A mark counts even after the user has annotated the workload again: Kubernetes may still want to delete this pod.
  if (!isLeaving && pod.mayEnd === undefined) return NOTHING;
  const isLast = redisMembers(facts).every((one) => one === found.member || one.pod.terminating || one.pod.orphan);
  if (!isLast) return { actions: mark(handoverCandidates(facts, found.address).length > 0) };

  const successor = isLeaving ? heir(facts) : undefined;
  if (successor === undefined) return { actions: mark(false) };
  // If the Service cannot be given back, the clients need the last pod.
  const marks = mark(hasAllData(successor, found, memory.offsets) && failingRoute(facts.failedWrites) === undefined);
  // The policy `fullCopies` reports a full sync that it has aborted.
  const obstacle = memory.sourceHistory?.postponed === undefined ? obstacleOf(facts, successor, found) : undefined;
  if (obstacle !== undefined) return { actions: marks, notices: [stalled(facts, successor, found, obstacle)] };
  // A server that loads its own files refuses REPLICAOF.
  if (successor.redis.state !== "up" || (successor.redis.loading && successor.redis.role === "master")) return { actions: marks };
  const { actions, notices = [] } = copyToHeir(found, successor, successor.redis);
  return { actions: [...marks, ...actions], notices };
};

/** Whether the plain Redis could take over at once, and would still have the data after a restart. */
function hasAllData({ redis }: OutsiderFact, master: RedisMember, offsets: RecentOffsets | undefined): boolean {
  if (redis.state !== "up") return false;
  // No earlier answer of a plain Redis is kept, so every rewrite before the mark counts as its first.
  const plain = withFirstRewrite(redis, undefined, master.member.pod.mayEnd === true);
  const isComplete = copyState(plain, addressOf(master.member)) === "on-disk" && !plain.cannotSave;
  return isComplete && hasCaughtUp(offsets, plain, master.redis) === true;
}

/** Says why the copy does not get on; undefined: it does, or it is too early to say. */
function obstacleOf(facts: GroupFacts, { redis, address, createdAt }: OutsiderFact, master: RedisMember): string | undefined {
  if (redis.state === "denied") return "refuses the group's password or certificate";
  if (redis.state !== "up") return redis.forMs < CAUSES.stallMs ? undefined : `does not answer on port ${address.port}`;
  if (redis.cannotSave) return "cannot write to its disk";
  const isOrdered = sameAddress(redis.master, addressOf(master.member));
  const isCopying = redis.linkUp || redis.syncing || redis.loading || master.redis.replicas.some(({ ip }) => ip === address.ip);
  return isOrdered && !isCopying && facts.wallTime - createdAt >= CAUSES.stallMs
    ? "gets no full sync; its log says why"
    : undefined;
}

function stalled({ group }: GroupFacts, successor: OutsiderFact, { member }: RedisMember, obstacle: string): Notice {
  const giveUp = ADVICE.giveUpLastPod(group.namespace, member.pod.name).text;
  return {
    reason: REASON.Stalled,
    message: withHelp(
      `the removal of redis-ha waits: ${successor.pod}, which runs without redis-ha, ${obstacle}. ${member.pod.name} keeps the data and serves the clients`,
      `correct the manifest, or add ${ANNOTATION.cluster} again. ${giveUp}`,
    ),
  };
}
