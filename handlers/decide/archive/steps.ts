/** The actions and words that the policies of the archive share. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { Order, PlaySource } from "../../../model/archive/archiver.ts";
import type { Restoration } from "../../../model/archive/restore.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import type { Action, MarkRestorationAction, Notice } from "../../../model/plan.ts";
import { ARCHIVER, type ArchiveSettings, shortLocation } from "../../../model/settings/archive-settings.ts";
import type { Context, Step } from "../policy.ts";

export const order = ({ pod }: MemberFact, given: Order): Action => ({ kind: "order", pod, order: given });

export const mark = (restoration: Restoration, notice?: Notice): MarkRestorationAction => ({
  kind: "mark-restoration",
  restoration,
  notice,
});

/** Gives `step` the time for which every round has waited for the same thing. */
export function timed({ facts, memory }: Context, what: string, step: (waitedMs: number) => Step): Step {
  const since = memory.restoreWait?.what === what ? memory.restoreWait.since : facts.at;
  return { ...step(facts.at - since), memory: { restoreWait: { what, since } } };
}

/** The item that is best by the first criterion that differs; in a tie, the first. */
export function bestBy<T>(items: readonly T[], criteria: (item: T) => readonly boolean[]): T | undefined {
  const score = (item: T): number => criteria(item).reduce((sum, isMet) => 2 * sum + Number(isMet), 0);
  return items.toSorted((a, b) => score(b) - score(a))[0];
}

export const timeText = (ms: number): string => new Date(ms).toISOString();

export function sourceName(settings: ArchiveSettings, source: PlaySource): string {
  const location = source === "file" ? undefined : settings[source];
  return location === undefined ? `the ${source === "from" ? "source" : source}` : shortLocation(location);
}

/** What a restore brings, for messages. */
export const subjectOf = ({ settings }: GroupFacts, { source, time, history }: Restoration): string =>
  `${history === undefined ? "" : `history ${history} of `}${sourceName(settings, source)}${time === undefined ? "" : ` as of ${timeText(time)}`}`;

export const toSeeLog = ({ group }: GroupFacts, pod: string): string =>
  ADVICE.readContainerLog(group.namespace, pod, ARCHIVER.container).text;

export const toRequest = ({ group, masterService }: GroupFacts, value: string): string =>
  ADVICE.requestRestore(group.namespace, masterService?.name ?? "", value).text;
