/** Holds an adoption back while a Service of the plain Redis cannot follow the master, and so would send writes to replicas. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, GroupId } from "../../../model/facts.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { type Step, waiting } from "../policy.ts";
import { isBeforeSwitchover } from "../services/search.ts";
import { type LeftOutService, wantedServices } from "../services/wanted.ts";

/** Returns undefined if the switchover may begin. */
export function waitForServices(facts: GroupFacts, plainPod: string): Step | undefined {
  if (!isBeforeSwitchover(facts)) return undefined;
  const { toTake, leftOut } = wantedServices(facts);
  if (leftOut.length > 0)
    return waiting(REASON.AdoptionBlocked, `${plainPod} keeps serving. ${leftOutMessage(facts.group, leftOut)}`);
  if (facts.serviceCandidates !== "unread" && toTake.length === 0) return undefined;
  return waiting(REASON.Adopting, `redis-ha looks for the Services that lead to ${plainPod}`);
}

export function leftOutMessage(group: GroupId, services: readonly LeftOutService[]): string {
  const names = services.map(({ name }) => name);
  const causes = services.map(({ name, why }) => `Service ${name} (${why})`);
  return (
    `${listed(causes)} would also lead to replicas, which refuse writes. ` +
    `${ADVICE.letServicesFollow(group, names).text}. ${ADVICE.keepAllPods(group.namespace, names).text}`
  );
}
