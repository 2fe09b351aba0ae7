/**
 * Points the master Service at the confirmed master, before any other policy acts (law 4 in docs/architecture.md).
 * Sentinel's `+switch-master` event does not move the Service directly. It only starts a round (handlers/group/loop.ts).
 * This policy plans the move, and `writeRoute` (act/route-service.ts) patches the selector and the master record.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Address, MasterRecord, MemberFact, PodFact, ServiceFact } from "../../../model/facts.ts";
import { memberAt, nameOf, sameAddress } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { LABEL } from "../../../model/names.ts";
import type { Notice, RouteAction } from "../../../model/plan.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { ROUTING } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { whyNotRouted } from "../rules/master-selector.ts";

type Confirmed = Extract<Context["found"], { kind: "confirmed" }>;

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
  const last = memory.moved;
  const isRepeat = last?.uid === uid && last.epoch === epoch && facts.at - last.at < ROUTING.repairQuietMs;
  if (!isRepeat) return { uid, epoch, version, count: 1, at: facts.at };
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

/** Whether the master record is up to date. A recovery needs its replication ID, which changes with each promotion. */
function isRecorded(record: MasterRecord | undefined, { member: { pod }, epoch, redis }: Confirmed): boolean {
  if (record === undefined || isClaim(record)) return false;
  return record.uid === pod.uid && record.ip === pod.ip && record.epoch >= epoch && (record.replid ?? "") === redis.replid;
}

/** The other server to which the Service has led until now. Its clients must be disconnected after the move. */
function formerTarget({ facts, memory }: Context, service: ServiceFact, master: Confirmed): Address | undefined {
  const selected = facts.members.find(({ pod }) => pod.instance === service.selector[LABEL.instance])?.pod;
  const address = selected?.ip === undefined ? memory.previous : { ip: selected.ip, port: selected.port };
  return address === undefined || sameAddress(address, master.address) ? undefined : address;
}

/**
 * Moves the selector to the confirmed master and updates the record. Every process of redis-ha does this with a
 * conditional patch, so that routing never waits for the Lease. Skips a master whose pod object is deleted (orphan),
 * because a Service cannot select that pod. The policy `handover` replaces such a master.
 */
export const route: Policy = (context): Step => {
  const { facts, found: master, memory } = context;
  const service = facts.masterService;
  if (master.kind !== "confirmed" || service === undefined || master.member.pod.orphan) return NOTHING;
  // There is no record, and all Redis pods are being deleted: the policy `release` has just restored the Service's
  // original selector. Do not change the selector again.
  if (service.record === undefined && facts.members.every(({ pod }) => pod.terminating || !pod.hasRedis)) return NOTHING;

  const { pod } = master.member;
  const selectorFault = whyNotRouted(service, facts.group, pod);
  const hasRecord = isRecorded(service.record, master);
  if (selectorFault === undefined && hasRecord) return NOTHING;
  const write = {
    kind: "route",
    pod,
    epoch: master.epoch,
    reason: REASON.MasterRouted,
    replid: master.redis.replid,
    recordOnly: false,
    previous: undefined,
    ...changeOfMaster(context, pod),
  } as const;

  // Only the record is out of date.
  if (selectorFault === undefined)
    return { actions: [{ ...write, recordOnly: true }], notices: [], memory: { moved: memory.moved } };

  const previous = formerTarget(context, service, master);
  // The record is right, so another program has changed the selector.
  if (hasRecord) {
    const reason = REASON.SelectorRepaired;
    const message =
      `${service.selectorWriter ?? "another program"} changed the selector of Service ${service.name} (${selectorFault}); redis-ha sets it back to master ${pod.name}. ` +
      ADVICE.findSelectorWriter(facts.group.namespace, service.name).text;
    return writeSelector(context, { ...write, reason, previous }, [{ reason, message }]);
  }

  // The master has changed.
  const before = previous === undefined ? "" : `; it led to ${memberAt(facts, previous)?.pod.name ?? previous.ip} before`;
  const message = `Service ${service.name} leads to ${nameOf(master.member)}, the master of epoch ${master.epoch}${before}`;
  return writeSelector(context, { ...write, message, previous }, []);
};

/** Plans the write, unless the rate limit makes it wait. */
function writeSelector(context: Context, action: RouteAction, notices: readonly Notice[]): Step {
  const moved = nextMove(context);
  return moved === undefined ? { actions: [], notices, state: "degraded" } : { actions: [action], notices, memory: { moved } };
}
