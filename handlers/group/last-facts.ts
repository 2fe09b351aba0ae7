/** A group keeps the facts of its last round. They must not keep data that no budget counts any more (ADR 0083). */
import type { GroupFacts, PodFact } from "../../model/facts.ts";
import type { GroupLinks } from "../observe/group-links.ts";

/**
 * Returns the facts with the present pods, and without the answers of closed links. A deleted pod stays while it has a
 * link. A new pod is added without answers, so that a change of the password does not overlook it.
 */
export function stillCounted(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, members: [...members.values()], outsiders };
}
