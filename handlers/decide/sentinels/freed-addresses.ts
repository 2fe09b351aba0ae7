/**
 * Makes the sentinels forget each server's address that no pod of the group has any more. Sentinel would turn the next
 * Redis at that address into a replica, 8 s after its start (docs/design/failover.md). Pure.
 */

import type { GroupFacts, MemberFact, PeerSeen, RedisUp } from "../../../model/facts.ts";
import {
  type MonitoringMember,
  majorityOf,
  monitoring,
  ownRedis,
  sameAddress,
  sentinelElecting,
  sentinelsThatRan,
  silentSentinels,
  votingSentinels,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { usesHello } from "../../../model/servers/announcement.ts";
import { listed } from "../../../model/text/short.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { mayBeReset } from "../rules/sentinel-settings.ts";
import { knowsReplicas, lastResetAt, resetOf, withResets } from "./resets.ts";

const CHANGES_MASTER: ReadonlySet<Action["kind"]> = new Set(["promote", "handover", "adopt", "release", "fence"]);

/**
 * Acts also while another policy waits, which can take longer than 8 s. Changes no vote: each reset sentinel gets all its
 * peers back, and the policy `forget` removes the dead ones.
 */
export const freedAddresses: Policy = ({ facts, found, memory, planned = [] }): Step => {
  if (planned.some(({ kind }) => CHANGES_MASTER.has(kind))) return NOTHING;
  if (found.kind !== "confirmed" || !facts.leading || sentinelElecting(facts) || facts.hint !== undefined) return NOTHING;
  const freedOf = (one: MonitoringMember): string[] =>
    one.master.replicas.filter((replica) => isFreed(facts, found.redis, replica)).map(({ ip }) => ip);
  const due = votingSentinels(facts, found.address)
    .filter(({ master }) => sameAddress(master.address, found.address) && mayBeReset(master))
    .filter((one) => freedOf(one).length > 0 && sinceReset(facts, memory, one) >= SENTINELS.resetMs && keepsQuorum(facts, one));
  // A sentinel in TILT mode cannot lead a failover anyway, so it need not wait for its turn.
  const inTilt = due.filter(({ sentinel }) => sentinel.tilt);
  const chosen = [...inTilt, ...due.filter(({ sentinel }) => !sentinel.tilt).slice(0, freeTurns(facts, memory))];
  if (chosen.length === 0) return NOTHING;
  const members = chosen.map(({ member }) => member);
  const names = listed(members.map(({ pod }) => pod.name));
  const addresses = listed([...new Set(chosen.flatMap(freedOf))]);
  return {
    actions: chosen.map((one) => resetOf(facts, one, freedOf(one), one.master.sentinels)),
    notices: [
      {
        reason: REASON.SentinelGhostForgotten,
        message: `redis-ha resets sentinel ${names}, which lists replicas that no longer exist: ${addresses}`,
      },
    ],
    memory: withResets(facts, memory, members),
  };
};

function isFreed(facts: GroupFacts, master: RedisUp, replica: PeerSeen): boolean {
  if (facts.members.some((member) => member.pod.ip === replica.ip && holdsAddress(member))) return false;
  const link = master.replicas.find((one) => sameAddress(one, replica));
  if (link === undefined) return true;
  // The sentinel would learn this address again from the master. It belongs to a pod that the watch does not show yet, to a
  // replica outside the group, or to a lost pod whose connection has not timed out. If a server answers at a lost pod's
  // address, each reset starts Sentinel's 8 s anew. A sentinel knows a run ID only from an answer.
  return link.lagS > SENTINELS.lostReplicaLagS && replica.runId !== "";
}

/** A pod that is only silent or cut off keeps its address. One that was written off is no member, and loses it. */
function holdsAddress(member: MemberFact): boolean {
  const { pod, redis } = member;
  if (pod.ended || pod.orphan || pod.hasNoSandbox === true || pod.nodeLost === "gone") return false;
  // The kubelet frees the address before it reports the end of the pod.
  if (redis?.state === "refused") return pod.started && !pod.terminating;
  return redis?.state !== "up" || ownRedis(member) !== undefined;
}

/**
 * Without the hello message, a reset sentinel forgets its silent peers until they return. Only its quorum then keeps it
 * from electing a master with a minority.
 */
const keepsQuorum = (facts: GroupFacts, { master }: MonitoringMember): boolean =>
  usesHello(facts) || silentSentinels(facts).length === 0 || master.quorum >= majorityOf(sentinelsThatRan(facts).length);

const sinceReset = (facts: GroupFacts, { sentinelResets }: Memory, { member }: MonitoringMember): number =>
  facts.at - (sentinelResets.get(member.pod.uid) ?? Number.NEGATIVE_INFINITY);

/**
 * How many more sentinels may be reset now. A reset sentinel votes at once, but can lead a failover only when it has found
 * the replicas again. So half of the sentinels wait for that. Redis 6.2 takes too long for it, and there one sentinel waits.
 */
function freeTurns(facts: GroupFacts, memory: Memory): number {
  const watching = monitoring(facts);
  const learning = watching.filter(
    (one) => sinceReset(facts, memory, one) < SENTINELS.relearnMs && !knowsReplicas(facts, one.master),
  );
  const isSlow = learning.length > 0 && facts.at - lastResetAt(memory) >= SENTINELS.resetMs;
  const atOnce = isSlow ? watching.length - 1 : Math.floor(watching.length / 2);
  return Math.max(0, Math.max(1, atOnce) - learning.length);
}
