/** Removes data from a group's last facts when the memory budgets stop counting that data (ADR 0083). */
import type { GroupFacts, PodFact } from "../../model/facts.ts";
import type { GroupLinks } from "../observe/group-links.ts";

/**
 * Returns the facts updated to `pods`. A pod with no link to either of its servers loses its stored answers, and is
 * removed if it is not in `pods`. Outsiders without a link are removed too. A new pod is added before it has answered,
 * so that a password change includes it.
 */
export function stillCounted(facts: GroupFacts, pods: readonly PodFact[], links: GroupLinks): GroupFacts {
  const linked = facts.members.filter(({ pod }) => (links.redisLink(pod.uid) ?? links.sentinelLink(pod.uid)) !== undefined);
  const members = new Map(linked.map((member) => [member.pod.uid, member]));
  for (const pod of pods) members.set(pod.uid, { redis: undefined, sentinel: undefined, ...members.get(pod.uid), pod });
  const outsiders = facts.outsiders.filter(({ address }) => links.outsiderLinkAt(address) !== undefined);
  return { ...facts, members: [...members.values()], outsiders };
}
