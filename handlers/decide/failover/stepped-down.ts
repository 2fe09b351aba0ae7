/**
 * Handles the servers that their guards keep out of elections (docs/design/failover.md): which of them a failover may
 * still promote, and when a master that has resigned becomes the master again.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MasterRecord, MemberFact } from "../../../model/facts.ts";
import {
  hasResigned,
  livingMajority,
  monitoring,
  nameOf,
  ownRedis,
  type RedisMember,
  sameAddress,
  sentinelElecting,
  sentinelsReaching,
} from "../../../model/members.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { isHeld } from "../rules/hold.ts";
import { toChoose, toPreview } from "./promote-on-request.ts";
import { begunPromotions } from "./proof.ts";
import { fitForFailover, lostHistory } from "./successor.ts";

/**
 * Returns the master that the sentinels name, if it has resigned and no other server has been promoted since. That
 * server has every write, so it is neither dead nor in need of a recovery.
 */
export function resignedMaster({ facts, found, memory }: Context): MemberFact | undefined {
  const record = facts.masterService?.record;
  if (found.kind !== "named" || found.member === undefined || record === undefined || isClaim(record)) return undefined;
  if (!hasResigned(ownRedis(found.member))) return undefined;
  return begunPromotions(facts, lostHistory(memory, record)).length === 0 ? found.member : undefined;
}

/**
 * Makes a master that has resigned the master again. Its guard does the same, but counts the sentinels of deleted pods
 * too. Both choose the same server, so they cannot make two masters.
 */
export const resume: Policy = (context): Step => {
  const { facts, found } = context;
  const member = resignedMaster(context);
  if (member === undefined || found.kind !== "named") return NOTHING;
  // A hold blocks the sentinels' PINGs, which wait behind their hello messages. It also keeps the resumed master from taking writes.
  const redis = ownRedis(member);
  const naming = monitoring(facts).filter(({ master }) => sameAddress(master.address, found.address));
  const confirming = redis !== undefined && isHeld(redis) ? naming : sentinelsReaching(facts, found.address);
  const isConfirmed = confirming.length >= livingMajority(facts);
  if (isConfirmed && !sentinelElecting(facts) && facts.hint === undefined)
    return { actions: facts.leading ? [{ kind: "resume", member }] : [], state: "masterless", stop: true };
  const message =
    `master ${nameOf(member)} was cut off from the other pods, and takes no writes until most sentinels reach it again or elect another pod. ` +
    `Repair the network, or bring the missing pods back. ${toPreview(facts, member.pod.name)}. If they are gone for good, give up the writes that only they have: ${toChoose(facts, member.pod.name)}`;
  return { actions: [], notices: [{ reason: REASON.MasterSteppedDown, message }], state: "masterless" };
};

/** The replicas that a failover may promote: those of `fitForFailover` that cannot have missed a master or a copy. */
export function electable(context: Context, record: MasterRecord): RedisMember[] {
  const { facts, memory } = context;
  return fitForFailover(facts, lostHistory(memory, record), memory.lostAt).filter((one) => mayBeElected(context, record, one));
}

function mayBeElected(context: Context, record: MasterRecord, { redis }: RedisMember): boolean {
  const standing = redis.guard?.standing ?? "good";
  if (standing === "good") return true;
  // The named master has more data than a replica that is cut off too, and returns when the network does.
  if (resignedMaster(context) !== undefined || !knowsNamedHistory(context, record)) return false;
  if (standing === "cut-off" || standing === "resigned") return true;
  // A guard's report can be a second old. The offset shows whether the copy has been completed meanwhile.
  const { master } = context.memory;
  return master?.replid === redis.replid && master.offset !== undefined && redis.offset >= master.offset;
}

/**
 * Whether `lostHistory` is the replication ID of the master that the sentinels name. If Sentinel has elected that master
 * while the handlers were away, it is the ID of an earlier master, which the servers of the cut-off side have too.
 */
function knowsNamedHistory({ found, memory }: Context, record: MasterRecord): boolean {
  if (found.kind !== "named") return false;
  const replid = lostHistory(memory, record);
  const { master } = memory;
  const isRemembered = master?.replid === replid && sameAddress(master.address, found.address) && master.epoch >= found.epoch;
  const isRecorded = record.replid === replid && record.ip === found.address.ip && record.epoch >= found.epoch;
  return isRemembered || isRecorded;
}

/** Says why a silent master is not replaced, if the guards keep replicas out of the election. */
export function waitForLastHistory(facts: GroupFacts, master: MemberFact | undefined): Step {
  const out = facts.members.filter((member) => (ownRedis(member)?.guard?.standing ?? "good") !== "good");
  if (master?.redis?.state !== "timeout" || out.length === 0) return NOTHING;
  const { name } = master.pod;
  const message =
    `master ${nameOf(master)} does not answer. redis-ha does not promote ${listed(out.map(({ pod }) => pod.name))}, which were cut off or in a full sync and lack its writes. ` +
    `${ADVICE.forceDeletePod(facts.group.namespace, name).text}. Or give up these writes, and choose a master: ${toChoose(facts)}`;
  return { actions: [], notices: [{ reason: REASON.WaitingForLastMaster, message }], state: "masterless" };
}
