/**
 * Writes off a pod that is being deleted on a lost node. Kubernetes keeps such a pod until the node returns, and its dead
 * vote would count in every election (docs/design/failover.md).
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  highestEpoch,
  majority,
  monitoring,
  sameAddress,
  sentinelElecting,
  sentinelMembers,
  silentSentinels,
} from "../../../model/members.ts";
import { LOST_SLOT } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { usesHello } from "../../../model/servers/announcement.ts";
import { listed } from "../../../model/text/short.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { isSilent } from "../rules/lost-pods.ts";

/** More elections than the sentinels of a lost node will hold among themselves. */
const EPOCH_LEAD = 1000;

export const writeOff: Policy = (context) => {
  const stuck = context.facts.members.filter(isStuck);
  const step = stuck.length > 0 && context.facts.leading ? withMajority(context, stuck) : NOTHING;
  return { memory: { raisedEpoch: undefined }, ...step };
};

export const lostPods: Policy = ({ facts, found }) => {
  const { lost = [] } = facts;
  const stuck = facts.members.filter(isStuck);
  // A replacement has the identity of a sentinel that returns. Both could vote in the same election.
  const returned = lost.filter(({ sentinel }) => sentinel?.state === "up" && sentinel.master !== undefined);
  const blocking = [...lost, ...stuck].filter(({ pod }) => pod.ofStatefulSet === true && pod.nodeLost === "unreachable");
  return {
    actions: facts.leading ? returned.map((member) => ({ kind: "unmonitor", member })) : [],
    notices: [...(lost.length > 0 ? [notCounted(lost)] : []), ...(blocking.length > 0 ? [notReplaced(facts, blocking)] : [])],
    ...(blocking.length > 0 && found.kind === "confirmed" ? { state: "degraded" } : {}),
  };
};

const isStuck = (member: MemberFact): boolean =>
  member.pod.terminating && member.pod.nodeLost !== undefined && !member.pod.orphan && isSilent(member);

/** Acts once a majority names the master of the Service. The silent sentinels still count as voters here. */
function withMajority({ facts, found, memory }: Context, stuck: readonly MemberFact[]): Step {
  if (found.kind !== "confirmed" || facts.masterService?.record?.uid !== found.member.pod.uid || sentinelElecting(facts))
    return NOTHING;
  const agreeing = monitoring(facts).filter(
    ({ master }) => sameAddress(master.address, found.address) && !master.flags.includes("s_down"),
  );
  if (sentinelMembers(facts).length > 0 && agreeing.length < majority(facts)) return NOTHING;
  const marks = stuck.map(({ pod }): Action => ({ kind: "give-slot", pod, slot: LOST_SLOT }));
  if (silentSentinels(facts).length < 2) return { actions: marks };
  // Two sentinels may have elected a master behind a partition. On their return the higher epoch wins, so get ahead first.
  const epoch = memory.raisedEpoch ?? highestEpoch(facts) + EPOCH_LEAD;
  const hellos = agreeing.map(({ member }): Action => ({ kind: "hello", member, master: found.address, epoch }));
  return {
    actions: found.epoch >= epoch || !usesHello(facts) ? marks : hellos,
    memory: { raisedEpoch: epoch },
  };
}

const places = (members: readonly MemberFact[]): string =>
  listed(members.map(({ pod }) => `pod ${pod.name} on the lost node ${pod.node}`).sort());

const notCounted = (lost: readonly MemberFact[]): Notice => ({
  reason: REASON.PodWrittenOff,
  message: `the group no longer counts ${places(lost)}`,
});

function notReplaced({ group }: GroupFacts, blocking: readonly MemberFact[]): Notice {
  const [name = ""] = blocking.map(({ pod }) => pod.name).sort();
  const { volume } = blocking.find(({ pod }) => pod.name === name)?.pod ?? {};
  const local = volume === undefined ? "" : `. ${ADVICE.deleteLostClaim(group.namespace, volume).text}`;
  return {
    reason: REASON.PodNotReplaced,
    message: `a StatefulSet does not replace ${places(blocking)}. ${ADVICE.forceDeletePod(group.namespace, name).text}${local}`,
  };
}
