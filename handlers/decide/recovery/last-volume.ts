/** Keeps a timer from choosing older data while the last master's PVC may still come back. Pure. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { REASON } from "../../../model/reasons.ts";
import { isInline } from "../../../model/volumes/pool.ts";
import { hasLastWrite, unlessReplaced } from "../data/last-master.ts";
import { halted, type Step } from "../policy.ts";
import { toChoose, toPreview } from "../promotion/choice.ts";
import { lostMasterOf } from "../promotion/lost-master.ts";
import { lastVolume, type RankedOutage } from "./outage.ts";
import { areRestoredTogether } from "./put-back.ts";
import { withReadyPods } from "./ready-while-waiting.ts";

/** Whether the group waits for the last master's volume without a time limit. */
export function needsLastVolume(ranked: RankedOutage): boolean {
  const { facts, up, best, record, isLastVolumeMissing } = ranked;
  const { volume } = unlessReplaced(facts, record);
  if (!isLastVolumeMissing || volume === undefined || facts.settings.hasOwnRecoveryWait === true) return false;
  // A pool has its own wait (newest-claim.ts).
  if (facts.pool !== undefined) return false;
  if (up.every(({ redis }) => !redis.saves || redis.report?.outsideVolume !== undefined)) return false;
  // A replica that followed the master until its end is what a failover would promote.
  if (hasLastWrite(best, record) || lostMasterOf(ranked)?.electable.length) return false;
  const { claims } = facts;
  if (claims === undefined || isInline(volume)) return true;
  const claim = claims.find(({ name }) => name === volume);
  if (claim === undefined || claim.isDeleted === true) return false;
  // A StatefulSet replaces a deleted claim by an empty one. replaced-claims.ts asks about one that the user has restored.
  return claim.createdAt <= Date.parse(record.since) || (best.redis.keys > 0 && areRestoredTogether(facts));
}

export function haltForLastVolume(ranked: RankedOutage): Step | undefined {
  const { facts, up, best, record, missingData } = ranked;
  // A group without any data halts anyway, unless it would restore its archive.
  if (!needsLastVolume(ranked) || (missingData !== undefined && facts.settings.archive === undefined)) return undefined;
  const { name } = best.member.pod;
  const message =
    `${lastVolume(record)} may have the newest data, and no server runs on it. The group starts by itself when one does: ` +
    `${ADVICE.findMissingPods(facts.group).text}. It uses the best other data when you delete that PVC. ` +
    `${toPreview(facts, name)}. To give up all data but that of ${name}: ${toChoose(facts, name)}`;
  return withReadyPods(halted(facts, REASON.HaltedDataMissing, message), up);
}
