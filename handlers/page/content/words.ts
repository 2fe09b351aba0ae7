/** Words, colours and shapes of states and reasons. No state is shown by colour alone. Pure. */

import { REASON } from "../../../model/reasons.ts";
import { timelineOfRecord } from "../../../model/status/change-reason.ts";
import type { Down } from "../../../model/status/status.ts";
import type { Timeline } from "../../../model/status/timeline.ts";
import { type JudgedGroup, type Verdict, verdictOf } from "../../../model/status/verdict.ts";
import type { GroupDetail, GroupRow } from "../wire.ts";

export type Tone = "ok" | "busy" | "warn" | "bad" | "mute";
export type Shape = "check" | "arrows" | "triangle" | "clock" | "cross" | "stop" | "question";

export interface StateWord extends Omit<Verdict, "tone"> {
  readonly tone: Tone;
  readonly shape: Shape;
}

const LOOKS: Readonly<Record<Verdict["tone"], Pick<StateWord, "tone" | "shape">>> = {
  bad: { tone: "bad", shape: "cross" },
  unknown: { tone: "mute", shape: "question" },
  warn: { tone: "warn", shape: "triangle" },
  busy: { tone: "busy", shape: "arrows" },
  ok: { tone: "ok", shape: "check" },
  idle: { tone: "mute", shape: "stop" },
};

/** Nothing is known about a group whose status is out of date. */
export const asJudged = (group: JudgedGroup & Pick<GroupRow, "staleSince">): JudgedGroup =>
  group.staleSince === undefined ? group : { namespace: group.namespace, cluster: group.cluster, state: "unknown" };

/** The verdict of `redis-ha status`, with its colour and symbol. */
export function wordOf(group: Parameters<typeof asJudged>[0]): StateWord {
  const verdict = verdictOf(asJudged(group));
  return { ...verdict, ...LOOKS[verdict.tone] };
}

/** Why a pod is the master, by the reason of the master record. An unknown reason is shown as it is. */
const BECAUSE: Readonly<Record<string, string>> = {
  [REASON.Bootstrapped]: "It was chosen as the group's first master.",
  [REASON.MasterRouted]: "The sentinels name it, and it reports the role master.",
  [REASON.FailedOver]: "The former master had died, and this replica had the newest data.",
  [REASON.FailoverBySentinel]: "Sentinel elected it by itself.",
  [REASON.HandedOver]: "A switchover, which is a planned change of master.",
  [REASON.Recovered]: "It had the best data after a total outage.",
  [REASON.StartedEmpty]: "All pods were down, and none had data afterwards.",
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
