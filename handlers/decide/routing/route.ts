/**
 * Points the master Service at the confirmed master, before any other policy acts (law 4 in docs/architecture.md).
 * Sentinel's `+switch-master` event does not move the Service directly. It only starts a round (handlers/group/loop.ts).
 * This policy plans the move, and `writeRoute` (act/route-service.ts) patches the selector and the master record.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { MemberFact, PodFact } from "../../../model/facts.ts";
import { memberAt, nameOf, sameAddress } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { LABEL } from "../../../model/names.ts";
import type { Notice, RouteAction } from "../../../model/plan.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { ROUTING } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { whyNotRouted } from "../rules/master-selector.ts";

/**
 * If another program keeps overwriting the selector, redis-ha writes it this many times without delay. Further repairs
 * are rate-limited (docs/design/kubernetes.md).
 */
const AT_ONCE = 3;

/** Rate-limits writes of the selector. Returns the updated counter, or undefined if this write must wait. */
function nextMove({ facts, found, memory }: Context): Memory["moved"] {
  if (found.kind !== "confirmed") return undefined;
  const { uid } = found.member.pod;
  const { epoch } = found;
  const version = facts.masterService?.resourceVersion ?? "";
  const before = memory.moved;
  const last =
    before !== undefined && before.uid === uid && before.epoch === epoch && facts.at - before.at < ROUTING.repairQuietMs
      ? before
      : undefined;
  if (last === undefined) return { uid, epoch, version, count: 1, at: facts.at };
  // The watch does not show the last patch yet. Do not count the same write twice.
  if (last.version === version) return last;
  if (last.count >= AT_ONCE && facts.at - last.at < ROUTING.repairEveryMs) return undefined;
  return { uid, epoch, version, count: last.count + 1, at: facts.at };
}

function fateOf(oldMaster: MemberFact | undefined): string {
  if (oldMaster === undefined || oldMaster.pod.terminating || oldMaster.pod.orphan) return "was deleted";
  return oldMaster.redis?.state === "up" ? "lost its role" : "stopped answering";
}

/** The cause and the start of the change, unless `master` is the recorded master already. */
function changeOfMaster({ facts, memory }: Context, master: PodFact): Pick<RouteAction, "cause" | "since"> {
  const record = facts.masterService?.record;
  if (record === undefined) return {};
  // A first master is timed from the moment when it was chosen.
  const recordAgeMs = facts.wallTime - Date.parse(record.since);
  if (isClaim(record)) return { since: facts.at - recordAgeMs };
  if (record.uid === master.uid) return {};
  const oldMaster = facts.members.find(({ pod }) => pod.uid === record.uid);
  const cause = `master ${record.pod} ${fateOf(oldMaster)}, and the sentinels named ${master.name} as the new master`;
  const since = memory.master?.changeBeganAt;
  return since === undefined ? { cause } : { cause, since };
}

/**
 * Moves the selector to the confirmed master and updates the record. Every process of redis-ha does this with a
 * conditional patch, so that routing never waits for the Lease. Skips a master whose pod object is deleted (orphan),
 * because a Service cannot select that pod. The policy `handover` replaces such a master.
 */
export const route: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const service = facts.masterService;
  if (found.kind !== "confirmed" || service === undefined || found.member.pod.orphan) return NOTHING;
  const { pod } = found.member;
  const wrong = whyNotRouted(service, facts.group, pod);
  const record = service.record;
  // There is no record, and all Redis pods are being deleted: the policy `release` has just restored the Service's
  // original selector. Do not change the selector again.
  if (record === undefined && facts.members.every((member) => member.pod.terminating || !member.pod.hasRedis)) return NOTHING;
  const routed = wrong === undefined;
  const recorded =
    record !== undefined &&
    record.uid === pod.uid &&
    record.ip === pod.ip &&
    record.epoch >= found.epoch &&
    // Keep the recorded replication ID up to date: it changes with each promotion. A recovery after a total outage
    // needs the ID to compare offsets.
    (record.replid ?? "") === found.redis.replid &&
    !isClaim(record);
  if (routed && recorded) return NOTHING;
  const repaired = !routed && recorded;
  const reason = repaired ? REASON.SelectorRepaired : REASON.MasterRouted;
  const before = facts.members.find((member) => member.pod.instance === service.selector[LABEL.instance]);
  const previous = before?.pod.ip === undefined ? memory.previous : { ip: before.pod.ip, port: before.pod.port };
  const old = previous === undefined || sameAddress(previous, found.address) ? undefined : previous;
  const message = repaired
    ? `${service.selectorWriter ?? "another program"} changed the selector of Service ${service.name} (${wrong}); redis-ha sets it back to master ${pod.name}. ` +
      ADVICE.findSelectorWriter(facts.group.namespace, service.name).text
    : `Service ${service.name} leads to ${nameOf(found.member)}, the master of epoch ${found.epoch}${old === undefined ? "" : `; it led to ${memberAt(facts, old)?.pod.name ?? old.ip} before`}`;
  const notices: Notice[] = repaired ? [{ reason, message }] : [];
  const moved = routed ? memory.moved : nextMove(context);
  if (!routed && moved === undefined) return { actions: [], notices, state: "degraded" };
  return {
    actions: [
      {
        kind: "route",
        pod,
        epoch: found.epoch,
        reason,
        replid: found.redis.replid,
        recordOnly: routed,
        ...(routed || repaired ? {} : { message }),
        previous: routed ? undefined : old,
        ...changeOfMaster(context, pod),
      },
    ],
    notices,
    memory: { moved },
  };
};
