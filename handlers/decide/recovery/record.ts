/**
 * Restores a lost master record from the sentinels' answers while the group has no master. The record is lost, for
 * example, when a person deletes the Service.
 */
import {
  lostForMs,
  majority,
  memberAt,
  monitoring,
  nameOf,
  redisUp,
  sameAddress,
  sentinelElecting,
} from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { plural } from "../../../model/text/plural.ts";
import { listed } from "../../../model/text/short.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { halted, NOTHING, type Policy } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";

/**
 * Without a record the group gets no master: `failover` and `recover` need the record, and `bootstrap` does not run
 * while sentinels name a master. The record is restored only if a majority of the sentinels names the same master.
 * Otherwise a person must choose.
 */
export const record: Policy = ({ facts, found, memory }) => {
  const service = facts.masterService;
  if (!facts.leading || service === undefined || service.record !== undefined || found.kind !== "named") return NOTHING;
  // If all Redis pods of the group are ending, no record is needed. This happens when the group has given its data
  // back to a Redis without redis-ha (a release, see act/release.ts).
  if (facts.members.every(({ pod }) => pod.terminating || pod.ended || !pod.hasRedis) || sentinelElecting(facts)) return NOTHING;
  const { address } = found;
  const naming = monitoring(facts).filter(({ master }) => sameAddress(master.address, address));
  if (naming.length >= majority(facts)) {
    const member = memberAt(facts, address);
    const message = `Service ${service.name} had no record of a master. redis-ha restores it, because ${naming.length} sentinels name ${member === undefined ? address.ip : nameOf(member)}`;
    return {
      actions: [{ kind: "restore-record", address, pod: member?.pod, epoch: found.epoch }],
      notices: [{ reason: REASON.RecordRestored, message }],
      state: "masterless",
      stop: true,
    };
  }
  if (lostForMs(facts, memory.lostAt) < SENTINELS.startMs) return { actions: [], state: "masterless" };
  const pods = redisUp(facts).map(({ member, redis }) => `${member.pod.name} (${plural(redis.keys, "key")})`);
  const message =
    `Service ${service.name} has no record of a master. Sentinels that name ${address.ip} as the master: ${naming.length}; needed to restore the record: ${majority(facts)}. ` +
    `${toPreview(facts)}. What only other pods have is lost. Choose the master from ${listed(pods)} with: ${toChoose(facts)}`;
  return halted(facts, REASON.HaltedRecordMissing, message);
};
