/**
 * Says how the sentinels of a group learn of a master that redis-ha has promoted (docs/design/failover.md). The hello
 * message is internal to Sentinel, so a version may refuse it from redis-ha. Pure.
 */
import type { GroupFacts, HelloResult, MemberFact } from "../facts.ts";
import { sentinelMembers } from "../members.ts";
import { ANNOTATION } from "../names.ts";
import { listed } from "../text/short.ts";

export const isHelloRefusal = (result: HelloResult | undefined): boolean => result === "rejected" || result === "ignored";

export interface Announcement {
  /**
   * - "hello": redis-ha promotes a replica, and sends a hello message.
   * - "commands": redis-ha promotes a replica, and announces it with SENTINEL FAILOVER or MONITOR.
   * - "sentinel": Sentinel chooses and promotes the replica.
   */
  readonly by: "hello" | "commands" | "sentinel";
  readonly why: string;
}

const resultOf = ({ sentinel }: MemberFact): HelloResult | undefined => (sentinel?.state === "up" ? sentinel.hello : undefined);

/** One refusing sentinel decides for the group, because every version obeys the commands. An unchecked sentinel does not. */
export const usesHello = (facts: GroupFacts): boolean =>
  facts.settings.promotion !== "sentinel" && !sentinelMembers(facts).some((member) => isHelloRefusal(resultOf(member)));

/** Returns undefined until a sentinel was checked. */
export function announcementOf(facts: GroupFacts): Announcement | undefined {
  if (facts.settings.promotion === "sentinel") return { by: "sentinel", why: `the group has ${ANNOTATION.promotion}: sentinel` };
  const podsWith = (result: HelloResult): string[] =>
    sentinelMembers(facts).flatMap((member) => (resultOf(member) === result ? member.pod.name : []));
  const refusals = (["rejected", "ignored"] as const)
    .filter((result) => podsWith(result).length > 0)
    .map((result) => `${result} by the sentinel of ${listed(podsWith(result).sort())}`);
  if (refusals.length > 0) return { by: "commands", why: `the hello message of redis-ha is ${refusals.join(", and ")}` };
  return podsWith("accepted").length === 0 ? undefined : { by: "hello", why: "the sentinels accept that message" };
}

/**
 * A replica-priority from this value up is temporary: it makes Sentinel prefer another replica. Unlike 0, it leaves the
 * replica electable if the handlers end before they restore the priority, and the guard does not use it.
 */
export const LAST_PRIORITY = 1_000_000_000;
