/**
 * Marks a pod that has fallen silent, so that clients leave it. Its kubelet may be dead too, and Kubernetes then keeps
 * the pod Ready for most of a minute. No choice of a master depends on the mark.
 */
import type { MemberFact } from "../../../model/facts.ts";
import { addressOf, majorityAnswers, monitoring, ownRedis, sameAddress } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { GIVE_UP } from "../../../model/timing.ts";
import type { Context, Policy, Step } from "../policy.ts";

/** How long all servers of the pod have been silent. Undefined after any answer, also a refused connection. */
function silentForMs({ redis, sentinel }: MemberFact): number | undefined {
  const servers = [redis, sentinel].filter((server) => server !== undefined);
  const times = servers.flatMap((server) => (server.state === "timeout" ? server.forMs : []));
  return times.length > 0 && times.length === servers.length ? Math.min(...times) : undefined;
}

/** Whether the group misses the pod too. Otherwise only this handler may be cut off from it. */
function groupMisses({ facts, found }: Context, member: MemberFact): boolean {
  if (found.kind !== "confirmed" || !majorityAnswers(facts)) return false;
  if (!member.pod.hasRedis)
    return monitoring(facts).some(({ master }) =>
      master.sentinels.some(({ ip, flags }) => ip === member.pod.ip && flags.includes("s_down")),
    );
  const seen = found.redis.replicas.find((replica) => sameAddress(addressOf(member), replica));
  return seen === undefined || seen.lagS * 1000 > GIVE_UP.silentMs;
}

/** Whether the pod is given up, or should be. */
export function countsAsGivenUp(context: Context, member: MemberFact): boolean {
  const { pod, sentinel } = member;
  if (pod.givenUp) return ownRedis(member) === undefined && sentinel?.state !== "up";
  const silentMs = silentForMs(member);
  if (silentMs === undefined || !pod.started || pod.containerEnded) return false;
  const patienceMs = pod.terminating ? GIVE_UP.terminatingMs : GIVE_UP.silentMs;
  return (pod.roleLabel === "master" || silentMs >= patienceMs) && groupMisses(context, member);
}

/** Like `route`, the mark of a replaced master does not wait for the Lease: its holder may have been on the same node. */
export const giveUp: Policy = (context): Step => ({
  actions: [...context.facts.members, ...(context.facts.lost ?? [])].flatMap((member): Action[] => {
    const { pod } = member;
    if (pod.orphan || pod.ended) return [];
    const givenUp = countsAsGivenUp(context, member);
    const mayWrite = context.facts.leading || (givenUp && pod.roleLabel === "master");
    if (!mayWrite || givenUp === (pod.givenUp ?? false)) return [];
    return [{ kind: "mark-pod", pod, role: undefined, inSync: undefined, givenUp }];
  }),
});
