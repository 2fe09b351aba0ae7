/**
 * Handles the servers that their guards keep out of elections (docs/design/failover.md): when a master that has stepped down
 * becomes the master again, and why no replica replaces a silent one.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  isKeptOut,
  livingMajority,
  monitoring,
  nameOf,
  ownRedis,
  sameAddress,
  sentinelElecting,
  sentinelsReaching,
} from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { NOTHING, type Policy, type Step } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { isHeld } from "../rules/hold.ts";

/**
 * Makes a master that has resigned the master again. Its guard does the same, but counts the sentinels of deleted pods
 * too. Both choose the same server, so they cannot make two masters.
 */
export const resume: Policy = (context): Step => {
  const { facts, found } = context;
  const member = lostMasterOf(context)?.steppedDown;
  if (member === undefined || found.kind !== "named") return NOTHING;
  // A hold blocks the sentinels' PINGs, which wait behind their hello messages. It also keeps the resumed master from taking writes.
  const redis = ownRedis(member);
  const naming = monitoring(facts).filter(({ master }) => sameAddress(master.address, found.address));
  const confirming = redis !== undefined && isHeld(redis) ? naming : sentinelsReaching(facts, found.address);
  const isConfirmed = confirming.length >= livingMajority(facts);
  if (isConfirmed && !sentinelElecting(facts) && facts.hint === undefined)
    return { actions: facts.leading ? [{ kind: "resume", member }] : [], state: "masterless", stop: true };
  const message =
    `master ${nameOf(member)} was cut off from the other pods, and takes no writes until most sentinels reach it again or elect another pod. ` +
    `Repair the network, or bring the missing pods back. ${toPreview(facts, member.pod.name)}. If they are gone for good, give up the writes that only they have: ${toChoose(facts, member.pod.name)}`;
  return { actions: [], notices: [{ reason: REASON.MasterSteppedDown, message }], state: "masterless" };
};

/** Says why a silent master is not replaced, if the guards keep replicas out of the election. */
export function waitForLastHistory(facts: GroupFacts, master: MemberFact | undefined): Step {
  const out = facts.members.filter((member) => isKeptOut(ownRedis(member)));
  if (master?.redis?.state !== "timeout" || out.length === 0) return NOTHING;
  const { name } = master.pod;
  const message =
    `master ${nameOf(master)} does not answer. redis-ha does not promote ${listed(out.map(({ pod }) => pod.name))}, which were cut off or in a full sync and lack its writes. ` +
    `${ADVICE.forceDeletePod(facts.group.namespace, name).text}. Or give up these writes, and choose a master: ${toChoose(facts)}`;
  return { actions: [], notices: [{ reason: REASON.WaitingForLastMaster, message }], state: "masterless" };
}
