/** Builds the status of a group for the dashboard, and marks the status if it is stale. Pure. */
import { groupStatus } from "../../status/group-status.ts";
import { groupSummary, type Seen } from "../../status/group-summary.ts";
import type { GroupDetail, GroupRow } from "../wire.ts";

/**
 * A status is stale if the handlers last read the group more than this many ms ago. If the group has since waited in
 * the queue behind other groups, the time counts from the end of that wait.
 */
export const STALE_MS = 5000;

/** @param now ms since 1970 */
export function rowOf(seen: Seen, now: number): GroupRow {
  // Leave out the values that change every second. Otherwise the overview would be sent again every second.
  const { readAt, lagSeconds, ...row } = groupSummary(seen);
  return { ...row, ...busyMaster(row), ...staleness(seen, readAt, now) };
}

/** @param now ms since 1970 */
export function detailOf(seen: Seen, now: number): GroupDetail {
  const { readAt, ...detail } = groupStatus(seen);
  return { ...detail, ...busyMaster(detail), ...staleness(seen, readAt, now) };
}

/** A master whose answer is late is not confirmed, but it is still the master. */
const busyMaster = ({ passing }: Pick<GroupRow, "passing">): Pick<GroupRow, "master"> =>
  passing?.lateMaster === undefined ? {} : { master: passing.lateMaster };

const staleness = ({ waitedUntil = 0 }: Seen, readAt: number | undefined, now: number): { readonly staleSince?: number } =>
  readAt !== undefined && now - Math.max(readAt, waitedUntil) > STALE_MS ? { staleSince: readAt } : {};
