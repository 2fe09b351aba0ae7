/** Reports when the EndpointSlices of the master Service do not match its selector. */
import { whyNotRouted } from "../../model/master-selector.ts";
import { REASON } from "../../model/reasons.ts";
import { listed } from "../../model/short.ts";
import { ROUTING } from "../../model/timing.ts";
import type { Policy, Step } from "./policy.ts";

/**
 * This policy repairs nothing, because kube-controller-manager owns the EndpointSlices. While they are stale, new
 * connections do not reach the master, and redis-ha leaves the former master's clients connected.
 */
export const endpoints: Policy = ({ facts, found, memory }): Step => {
  const service = facts.masterService;
  const followed: Step = { actions: [], memory: { endpointsLate: undefined } };
  if (found.kind !== "confirmed" || service === undefined || found.member.pod.orphan) return followed;
  // An ExternalName Service has no endpoints to check. Its wrong type is reported elsewhere, by the notice
  // `ServiceUnusable` or `ServiceRepaired`.
  if (service.type === "ExternalName") return followed;
  const { uid, name } = found.member.pod;
  if (whyNotRouted(service, facts.group, found.member.pod) !== undefined || facts.endpoints.includes(uid)) return followed;
  const late = memory.endpointsLate?.uid === uid ? memory.endpointsLate : { uid, since: facts.at };
  if (facts.at - late.since < ROUTING.waitMs) return { actions: [], memory: { endpointsLate: late } };
  const others = facts.members.filter(({ pod }) => facts.endpoints.includes(pod.uid)).map(({ pod }) => pod.name);
  const message =
    `Service ${service.name} has selected master ${name} since ${new Date(late.since).toISOString()}, but its EndpointSlices lead to ${listed(others) || "no pod of the group"}. ` +
    "New connections do not reach the master. Check that kube-controller-manager runs, which updates EndpointSlices";
  return {
    actions: [],
    notices: [{ reason: REASON.EndpointsLate, message }],
    state: "degraded",
    memory: { endpointsLate: late },
  };
};
