/** Lets a StatefulSet that starts from 0 pods create its next pod while the earlier ones load their files. */
import type { MemberFact } from "../../../model/facts.ts";
import { lastMasterOf, ownRedis, redisMembers } from "../../../model/members.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { readyWhileWaiting } from "./ready-while-waiting.ts";

/** A server answers rarely or never while it loads an append-only file. Its sentinel shows that the pod can be reached. */
const isLoading = (member: MemberFact): boolean =>
  ownRedis(member)?.loading ?? (member.redis?.state === "timeout" && member.sentinel?.state === "up");

/** A Ready pod also lets a rollout go on. So no pod may have data that is only in memory, as a plain pod can. */
export const overlapLoads: Policy = ({ facts, found }) => {
  const members = redisMembers(facts);
  // A pod gets its role label when it first runs beside a master.
  const areAllNew = found.kind !== "confirmed" && members.every(({ pod }) => pod.roleLabel === undefined);
  const isFirstStart = lastMasterOf(facts) === undefined;
  const mayHavePlainPod = facts.outsiders.length > 0 || (isFirstStart && facts.furtherOutsiders === "unread");
  if (!facts.leading || !areAllNew || mayHavePlainPod) return NOTHING;
  const loading = members.filter((member) => member.pod.ofStatefulSet === true && isLoading(member));
  return { actions: loading.flatMap((member) => readyWhileWaiting({ member })) };
};
