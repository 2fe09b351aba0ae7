/**
 * Reads the status of groups from the conditions of their master Services, for a user who may not reach the handlers. It has
 * the same verdict, but no offsets, keys or other figures of the servers. from-servers.ts adds those.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { serviceFact } from "../../handlers/observe/services/service-fact.ts";
import { podFact } from "../../handlers/observe/watch/pod-fact.ts";
import { PATH } from "../../kube/paths.ts";
import type { Lease } from "../../kube/types.ts";
import { parseJson } from "../../model/limits/long-values.ts";
import { handlersName, LABEL, MARK } from "../../model/names.ts";
import { CONDITION, type Details } from "../../model/status/conditions.ts";
import { type GroupStatus, isWellFormed } from "../../model/status/status.ts";
import { unpackTimelines } from "../../model/status/timeline.ts";
import { LEADERSHIP } from "../../model/timing.ts";
import { type Answer, askHandlers } from "../handlers.ts";
import type { GroupName, Target } from "../target.ts";
import { harmlessValue } from "../terminal.ts";
import { groupsIn, masterServiceOf, type Objects } from "./from-kubernetes.ts";
import { groupObjects } from "./objects.ts";

/** Asks the handlers, or reads the conditions if the user has no right to do that. */
export async function askOrReadStored(target: Target): Promise<Answer> {
  const answer = await askHandlers(target);
  if (answer.ok || answer.isForbidden !== true) return answer;
  const [objects, lease] = await Promise.all([groupObjects(target, target.namespace), leaseState(target)]);
  if (lease === "stale")
    return { ok: false, why: `they do not renew their Lease in namespace ${target.system}. Tell those who run redis-ha` };
  const groups = groupsIn(objects).flatMap((group) => storedStatus(objects, group, Date.now()) ?? []);
  return { ok: true, groups: groups.map((group) => ({ ...group, isUnconfirmed: lease === "forbidden" })), mayLackGroups: true };
}

export const UNCONFIRMED =
  "you may not read the handlers' Lease, so nothing confirms that they still run. Ask for the role redis-ha-read-lease (docs/tenants.md)";

/** An idle group's conditions are never written, so only the Lease shows that somebody keeps them current. */
async function leaseState({ kube, system, namespace }: Target): Promise<"renewed" | "stale" | "forbidden"> {
  const names = [...new Set([handlersName(namespace), handlersName(undefined)])];
  const read = (): Promise<PromiseSettledResult<Lease>[]> =>
    Promise.allSettled(names.map((name) => kube.get<Lease>(PATH.leases(system, name))));
  const renewals = (leases: readonly PromiseSettledResult<Lease>[]): number[] => {
    const held = leases.flatMap((one) => (one.status === "fulfilled" && one.value.spec?.holderIdentity ? [one.value] : []));
    return held.map(({ spec }) => Date.parse(spec?.renewTime ?? ""));
  };
  const leases = await read();
  if (leases.every((one) => one.status === "rejected" && one.reason?.status === 403)) return "forbidden";
  const first = renewals(leases);
  if (first.some((at) => Math.abs(Date.now() - at) < LEADERSHIP.leaseMs)) return "renewed";
  // This machine's clock may be wrong.
  await sleep(LEADERSHIP.renewMs * 1.5);
  return renewals(await read()).some((at) => !first.includes(at)) ? "renewed" : "stale";
}

/** Returns undefined if the group has no conditions, or if its pods contradict them. Pure. */
export function storedStatus(objects: Objects, group: GroupName, now: number): GroupStatus | undefined {
  const service = masterServiceOf(objects, group);
  const fact = service && serviceFact(service);
  const details = detailsIn(service?.status?.conditions?.find(({ type }) => type === CONDITION.details)?.message);
  if (fact === undefined || !Array.isArray(details?.members)) return undefined;
  const pods = objects.pods
    .filter(({ metadata }) => metadata?.namespace === group.namespace)
    .flatMap((pod) => podFact(pod) ?? []);
  const selected = pods.find(({ instance }) => instance === fact.selector[LABEL.instance]);
  if (details.state === "ok" && (selected === undefined || selected.ended || selected.containerEnded)) return undefined;
  const status: GroupStatus = {
    ...details,
    ...group,
    isStored: true,
    readAt: now,
    leading: true,
    ...(fact.record && { record: fact.record, since: fact.record.since }),
    history: fact.history,
    requests: fact.requests,
    changes: harmlessValue(unpackTimelines(service?.metadata?.annotations?.[MARK.timelines])),
    service: { name: fact.name, exists: true, ...(selected && { leadsTo: selected.name }) },
    members: details.members.map((member) => ({
      ...member,
      ...{ restarts: 0, terminating: false, orphan: false, ended: false, nodeGoing: false },
      ...(pods.some(({ name, hasRedis }) => name === member?.pod && hasRedis) && { redis: { state: "unknown", since: now } }),
    })),
    settings: { downAfterMs: 0, recovery: "", port: 0 },
    outsiders: [],
    candidates: [],
  };
  return isWellFormed(status) ? status : undefined;
}

function detailsIn(message: string | undefined): Details | undefined {
  try {
    return harmlessValue(parseJson(message ?? "") as Details);
  } catch {
    return undefined;
  }
}
