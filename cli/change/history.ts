/**
 * Lists a group's changes of master, newest first. Recent changes have a timeline, with the time of each step.
 * Older changes have only a master record: an entry on the master Service with the name of the new master. Pure.
 */

import type { MasterRecord } from "../../model/facts.ts";
import { isClaim, REASON } from "../../model/reasons.ts";
import { reasonOfChange, timelineOfRecord } from "../../model/status/change-reason.ts";
import type { Timeline } from "../../model/status/timeline.ts";

export interface Change {
  /** ISO time */
  readonly at: string;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
  /** the handlers' timeline; undefined if only the master record is left */
  readonly timeline: Timeline | undefined;
}

/** @param records the current master record, then the former ones, newest first */
export function changes(timelines: readonly Timeline[], records: readonly MasterRecord[]): Change[] {
  // Skip claims. A claim is the record of a first master that the handlers have chosen but not confirmed yet.
  const confirmed = records.filter((record) => !isClaim(record));
  const used = new Set<MasterRecord>();
  const fromTimelines = timelines.map((timeline): Change => {
    const record = confirmed.find((one) => !used.has(one) && timelineOfRecord(one, [timeline]) !== undefined);
    if (record !== undefined) used.add(record);
    return {
      at: timeline.startedAt,
      from: timeline.from,
      to: timeline.to,
      reason: reasonOfChange(record?.reason ?? REASON.MasterRouted, timeline.kind),
      timeline,
    };
  });
  const fromRecords = confirmed.flatMap((record, index): Change[] =>
    used.has(record)
      ? []
      : [{ at: record.since, from: confirmed[index + 1]?.pod ?? "", to: record.pod, reason: record.reason, timeline: undefined }],
  );
  return [...fromTimelines, ...fromRecords].sort((a, b) => (a.at < b.at ? 1 : -1));
}
