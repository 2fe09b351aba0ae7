/** Checks that the Services lead to the master, and reports EndpointSlices that do not match the selector. */

import type { PodFact, ServiceFact } from "../../../model/facts.ts";
import { redisMembers } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { LABEL } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { ROUTING } from "../../../model/timing.ts";
import type { Context, Policy, Step } from "../policy.ts";
import { whyNotRouted } from "../rules/master-selector.ts";

type Lag = NonNullable<Memory["endpointsLate"]>;

/** Since when the master Service has selected the master, while its EndpointSlices do not list it. Undefined: no lag. */
function lagOf({ facts, found, memory }: Context): Lag | undefined {
  const service = facts.masterService;
  if (found.kind !== "confirmed" || service === undefined || found.member.pod.orphan) return undefined;
  // An ExternalName Service has no endpoints to check. Its wrong type is reported elsewhere, by the notice
  // `ServiceUnusable` or `ServiceRepaired`.
  if (service.type === "ExternalName") return undefined;
  const { uid } = found.member.pod;
  if (whyNotRouted(service, facts.group, found.member.pod) !== undefined || facts.endpoints.includes(uid)) return undefined;
  return memory.endpointsLate?.uid === uid ? memory.endpointsLate : { uid, since: facts.at };
}

/** Whether the selector has just changed, and the EndpointSlices are expected to follow at any moment. */
export function awaitsEndpoints(context: Context): boolean {
  const lag = lagOf(context);
  return lag !== undefined && context.facts.at - lag.since < ROUTING.waitMs;
}

/** Says how a Service fails to lead to the confirmed master, whatever the cause. Undefined: all lead there. */
function howUnrouted({ facts }: Context, master: PodFact): string | undefined {
  const { masterService: service, followers = [], endpoints: behind } = facts;
  if (service === undefined) return "the master Service does not exist";
  if (facts.serviceFlaw !== undefined) return `Service ${service.name} does not lead to Redis: ${facts.serviceFlaw}`;
  const selectsMaster = ({ selector }: ServiceFact): boolean => selector[LABEL.instance] === master.instance;
  const leadsOnlyToMaster = behind.includes(master.uid) && (selectsMaster(service) || behind.length === 1);
  // A follower that has never been moved still has the user's selector, which may select only the master.
  const isOnlyPod = redisMembers(facts).length === 1;
  const isAstray = (follower: ServiceFact): boolean =>
    !selectsMaster(follower) && (!isOnlyPod || LABEL.instance in follower.selector);
  const astray = leadsOnlyToMaster ? followers.find(isAstray) : service;
  return astray && `Service ${astray.name} does not lead to the master ${master.name}`;
}

function unroutedOf(context: Context): Memory["unrouted"] {
  const { facts, found, memory } = context;
  if (found.kind !== "confirmed") return undefined;
  const { pod } = found.member;
  const how = howUnrouted(context, pod);
  if (how === undefined) return undefined;
  return { uid: pod.uid, how, since: memory.unrouted?.uid === pod.uid ? memory.unrouted.since : facts.at };
}

/**
 * This policy repairs nothing, because kube-controller-manager owns the EndpointSlices. While they are stale, new
 * connections do not reach the master, and redis-ha leaves the former master's clients connected.
 */
export const endpoints: Policy = (context): Step => {
  const { facts, found } = context;
  const service = facts.masterService;
  const late = lagOf(context);
  const memory = { endpointsLate: late, unrouted: unroutedOf(context) };
  if (late === undefined || found.kind !== "confirmed" || service === undefined || awaitsEndpoints(context))
    return { actions: [], memory };
  const { name } = found.member.pod;
  const others = facts.members.filter(({ pod }) => facts.endpoints.includes(pod.uid)).map(({ pod }) => pod.name);
  const message =
    `Service ${service.name} has selected master ${name} since ${new Date(late.since).toISOString()}, but its EndpointSlices lead to ${listed(others) || "no pod of the group"}. ` +
    "New connections do not reach the master. Check that kube-controller-manager runs, which updates EndpointSlices";
  return {
    actions: [],
    notices: [{ reason: REASON.EndpointsLate, message }],
    state: "degraded",
    memory,
  };
};
