/** Words, colours and shapes of states and reasons. No state is shown by colour alone. Pure. */

import { REASON } from "../../model/reasons.ts";
import { timelineOfRecord } from "../../model/status/change-reason.ts";
import type { Down, GroupState } from "../../model/status/status.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import { type Intended, refusalOf } from "../../model/status/writes.ts";
import { isAtRisk } from "../../model/workloads/survival.ts";
import type { GroupDetail, GroupRow } from "../wire.ts";

export type Tone = "ok" | "busy" | "warn" | "bad" | "mute";
/** Each state has its own symbol, so it can be recognised without colour. Only `STALE` and `unknown` share a symbol. */
export type Shape = "check" | "arrows" | "triangle" | "clock" | "cross" | "stop" | "question";

export interface StateWord {
  readonly word: string;
  readonly tone: Tone;
  readonly shape: Shape;
  /** for sorting: the worst first */
  readonly urgency: number;
}

export const STATE: Readonly<Record<GroupState, StateWord>> = {
  halted: { word: "Halted", tone: "bad", shape: "stop", urgency: 0 },
  masterless: { word: "No master", tone: "bad", shape: "cross", urgency: 1 },
  waiting: { word: "Waiting", tone: "warn", shape: "clock", urgency: 2 },
  degraded: { word: "Degraded", tone: "warn", shape: "triangle", urgency: 3 },
  unknown: { word: "Unknown", tone: "mute", shape: "question", urgency: 4 },
  handover: { word: "Switchover", tone: "busy", shape: "arrows", urgency: 5 },
  ok: { word: "Healthy", tone: "ok", shape: "check", urgency: 6 },
};

/** Shown instead of the state if redis-ha has not read the group recently. */
export const STALE: StateWord = { word: "Stale", tone: "mute", shape: "question", urgency: 2.5 };

/** Shown instead of "Healthy" if one more failure can stop the group, and a person can change that. */
const AT_RISK: StateWord = { ...STATE.degraded, word: "At risk", urgency: 3.5 };

/** Shown instead of "Degraded", which would understate it. */
const WRITES_FAIL: StateWord = { ...STATE.masterless, word: "Writes fail", urgency: 1.5 };

const INTENDED: Readonly<Record<Intended["condition"], StateWord>> = {
  adopting: { ...STATE.handover, word: "Adopting" },
  leaving: { ...STATE.handover, word: "Leaving" },
  stopped: { word: "Stopped", tone: "mute", shape: "stop", urgency: 7 },
  left: { word: "Left", tone: "mute", shape: "stop", urgency: 8 },
};

/** The current state of a group in a word. */
export function wordOf({
  state,
  staleSince,
  mode,
  survival,
  writes,
  intended,
  unreached,
}: Pick<GroupRow, "unreached" | "state" | "staleSince" | "mode" | "survival" | "writes" | "intended">): StateWord {
  if (staleSince !== undefined) return STALE;
  if (unreached !== undefined) return { ...STATE.degraded, word: "No answer", urgency: 2.2 };
  const refusal = refusalOf(writes);
  const hasMaster = state === "degraded" || (state === "handover" && refusal?.cause !== "paused");
  if (refusal !== undefined && (hasMaster || intended !== undefined)) return WRITES_FAIL;
  if (intended !== undefined) return INTENDED[intended.condition];
  if (state === "ok" && isAtRisk(survival)) return AT_RISK;
  if (mode === "following" && state === "ok") return { ...STATE.ok, word: "Following" };
  return mode === "restoring" && state === "waiting" ? { ...STATE.waiting, word: "Restoring", tone: "busy" } : STATE[state];
}

/** Why a pod is the master, by the reason of the master record. An unknown reason is shown as it is. */
const BECAUSE: Readonly<Record<string, string>> = {
  [REASON.Bootstrapped]: "It was chosen as the group's first master.",
  [REASON.MasterRouted]: "The sentinels name it, and it reports the role master.",
  [REASON.FailedOver]: "The former master had died, and this replica had the newest data.",
  [REASON.FailoverBySentinel]: "Sentinel elected it by itself.",
  [REASON.HandedOver]: "A switchover, which is a planned change of master.",
  [REASON.Recovered]: "It had the best data after a total outage.",
  [REASON.PromotedByPerson]: "A user chose it.",
  [REASON.Restored]: "It loaded the data of a restore.",
  [REASON.Adopted]: "It took over from the plain Redis that ran before the group.",
};

export const because = (reason: string): string => BECAUSE[reason] ?? `${reason}.`;

/** The title for each kind of change of master. An unknown kind is shown as it is. */
const KIND: Readonly<Record<string, string>> = {
  failover: "Failover",
  handover: "Switchover",
  bootstrap: "First master",
  sentinel: "Failover by Sentinel",
};

const RECOVERY: Readonly<Record<string, string>> = {
  [REASON.Recovered]: "Recovery after a total outage",
  [REASON.Restored]: "Restore",
  [REASON.RestoreFailed]: "Return to the data from before a restore",
};

/** The timeline of a restore has the kind "recovery". Only its master record tells the two apart. */
export function titleOf(change: Timeline, { record, history }: Pick<GroupDetail, "record" | "history">): string {
  if (change.kind !== "recovery") return KIND[change.kind] ?? change.kind;
  const own = [record, ...history].find((one) => one !== undefined && timelineOfRecord(one, [change]) !== undefined);
  return RECOVERY[own?.reason ?? ""] ?? "Recovery or restore";
}

const DOWN: Readonly<Record<Down["state"], string>> = {
  refused: "refuses connections",
  timeout: "does not answer",
  denied: "refuses the password, or its certificate is not the group's",
  invalid: "sends invalid replies",
  unknown: "is not connected yet",
};

export const downWord = (state: Down["state"]): string => DOWN[state];

/** Titles for the reasons whose own words are not those of the manual. */
const TITLES: ReadonlyMap<string, string> = new Map([
  [REASON.MasterRouted, "Service moved to the master"],
  [REASON.HandedOver, "Switchover"],
  [REASON.SentinelGhostForgotten, "Sentinel reset"],
]);

/** `FailoverImpossible` → `Failover impossible` */
export function spaced(reason: string): string {
  const words = reason.replace(/([a-z])([A-Z])/g, (_, before: string, after: string) => `${before} ${after.toLowerCase()}`);
  return TITLES.get(reason) ?? words;
}
