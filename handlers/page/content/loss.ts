/** Determines whether the last change of master lost data, as far as that is known. Pure. */

import { REASON } from "../../../model/reasons.ts";
import { timelineOfRecord } from "../../../model/status/change-reason.ts";
import type { MasterPeriod } from "../../../model/status/status.ts";
import type { GroupDetail, NewsItem } from "../wire.ts";
import { bytes } from "./format.ts";

export interface Loss {
  /**
   * - "none": this kind of change cannot lose data.
   * - "lost": redis-ha reported a loss.
   * - "unmeasured": a loss is possible, but cannot be measured.
   * - "unknown": there is no record of how the master changed.
   */
  readonly kind: "none" | "lost" | "unmeasured" | "unknown";
  readonly short: string;
  readonly text: string;
}

const NONE = "None";
/**
 * The tolerance for clock skew, in ms. The timestamps of a change of master and of its WritesLost notice can come from
 * different clocks.
 */
const CLOCK_SKEW_MS = 2000;

/** @param record the current master record */
export function lossOf(group: GroupDetail, record: MasterPeriod, news: readonly NewsItem[]): Loss {
  const emptied = group.notes.find(({ reason }) => reason === REASON.StartedEmpty);
  if (emptied !== undefined || record.isEmpty)
    return { kind: "lost", short: "All", text: "The group started without its data after all its pods were down." };
  const began = Date.parse(record.since) - CLOCK_SKEW_MS;
  const reported = news.filter(
    ({ namespace, cluster, reason, at }) =>
      reason === REASON.WritesLost && namespace === group.namespace && cluster === group.cluster && at >= began,
  );
  if (reported.length > 0) {
    const isMeasured = reported.every(({ lostBytes }) => lostBytes !== undefined);
    const total = reported.reduce((sum, { lostBytes }) => sum + (lostBytes ?? 0), 0);
    return {
      kind: "lost",
      short: isMeasured ? bytes(total) : "Yes",
      text: reported.map(({ message }) => `${message}.`).join(" "),
    };
  }
  if (record.reason === REASON.Restored)
    return {
      kind: "unknown",
      short: "Replaced",
      text: "The data is that of the restore. Writes that it does not have are gone.",
    };
  // Handle a manual promotion first. Its timeline has the kind `failover`, so the lookup below would misreport it.
  if (record.reason === REASON.PromotedByPerson) return lossByKind("person");
  return lossByKind(timelineOfRecord(record, group.changes)?.kind ?? kindOfReason(record.reason));
}

function kindOfReason(reason: string): string {
  switch (reason) {
    case REASON.HandedOver:
    case REASON.Adopted:
      return "handover";
    case REASON.Bootstrapped:
      return "bootstrap";
    case REASON.FailedOver:
    case REASON.FailoverBySentinel:
      return "failover";
    case REASON.Recovered:
      return "recovery";
    default:
      return "";
  }
}

function lossByKind(kind: string): Loss {
  switch (kind) {
    case "handover":
      return { kind: "none", short: NONE, text: "Writes were paused until the new master had all data." };
    case "bootstrap":
      return { kind: "none", short: NONE, text: "This was the group's first master." };
    case "failover":
    case "sentinel":
      return {
        kind: "unmeasured",
        short: "Not measured",
        text: "Writes that the new master had not received are lost. If only the process of the old master died, these are the writes of a few milliseconds at most, and usually none.",
      };
    case "recovery":
      return {
        kind: "unmeasured",
        short: "Not measured",
        text: "All pods were down. Writes that the last master had not saved to its disk are lost.",
      };
    case "person":
      return {
        kind: "unmeasured",
        short: "Not measured",
        text: "Data that the chosen pod did not have is lost. The user accepted this.",
      };
    default:
      return { kind: "unknown", short: "Not known", text: "redis-ha has no record of how this pod became the master." };
  }
}
