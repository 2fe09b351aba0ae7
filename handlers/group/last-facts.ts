/** Removes data from a group's cached facts when the namespace's memory budget no longer counts it (docs/design/limits.md). */
import type { GroupFacts, PodFact } from "../../model/facts.ts";
import type { GroupLinks } from "../observe/group-links.ts";

/**
 * Returns the facts with the current `pods`. Drops the cached replies of pods and outsiders to which redis-ha has no
 * link any more.
 */
export function withCurrentPodsAndLinks(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  // Add new pods even before their servers have answered, so that a password change includes them.
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, members: [...members.values()], outsiders };
}
