/** Holds an adoption back while a Service of the plain Redis cannot follow the master, and so would send writes to replicas. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, GroupId, LeftOutService } from "../../../model/facts.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { type Step, waiting } from "../policy.ts";

/** Returns undefined if the hand-over may begin. */
export function waitForServices({ group, leftOutServices = [] }: GroupFacts, plainPod: string): Step | undefined {
  if (leftOutServices === "unread") return waiting(REASON.Adopting, `redis-ha looks for the Services that lead to ${plainPod}`);
  if (leftOutServices.length === 0) return undefined;
  return waiting(REASON.AdoptionBlocked, `${plainPod} keeps serving. ${leftOutMessage(group, leftOutServices)}`);
}

export function leftOutMessage(group: GroupId, services: readonly LeftOutService[]): string {
  const names = services.map(({ name }) => name);
  const causes = services.map(({ name, why }) => `Service ${name} (${why})`);
  return (
    `${listed(causes)} would also lead to replicas, which refuse writes. ` +
    `${ADVICE.letServicesFollow(group, names).text}. ${ADVICE.keepAllPods(group.namespace, names).text}`
  );
}
