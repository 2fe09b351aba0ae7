/** Removes data from a group's last facts when the memory budgets stop counting that data (ADR 0083). */
import type { GroupFacts, PodFact } from "../../model/facts.ts";
import type { GroupLinks } from "../observe/group-links.ts";

/**
 * Returns the facts with the present pods, and without the answers of closed links. Keeps a deleted pod while the pod
 * has a link. Adds each new pod without answers, so that a password change includes that pod.
 */
export function stillCounted(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, members: [...members.values()], outsiders };
}
