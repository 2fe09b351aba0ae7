/** Compares a group's grace period with what must fit into it, because nobody can refuse the deletion of a pod. Pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import type { PrintedPod } from "../status/printed.ts";
import { type Check, type Finding, finding } from "./findings.ts";
import { type NewestPod, ofNewestPods, printedPodsOf } from "./group-pods.ts";

/** The default of Kubernetes, which covers a hand-over. */
const DEFAULT_S = 30;
/** The preStop hook leaves this much of the grace period to the server (docker/boot/prestop). */
const RESERVE_S = 5;
/** Data grows, and all pods save or copy at the same time. */
const MARGIN = 2;
/** For a server that has not saved yet. The preStop hook assumes the same (docker/boot/final-save.sh). */
const SAVE_BYTES_PER_S = 50_000_000;

interface Need {
  readonly seconds: number;
  /** says where `seconds` comes from */
  readonly source: string;
  readonly risk: string;
}

const graceOf = ({ pod }: NewestPod): number => pod.spec?.terminationGracePeriodSeconds ?? DEFAULT_S;

export const gracePeriods: Check = (facts) =>
  ofNewestPods(facts, (newest) => {
    const ofData = tooShortForData(newest, printedPodsOf(facts, newest.group));
    return ofData.length > 0 ? ofData : tooShortForHandover(newest);
  });

function tooShortForHandover(newest: NewestPod): Finding[] {
  const seconds = graceOf(newest);
  if (seconds >= DEFAULT_S) return [];
  const message = `${newest.group.name} has a grace period of ${seconds} s. A deleted master may be killed before a replica has taken over, which can lose writes`;
  return [finding("hint", "grace-period", message, ADVICE.raiseGracePeriod(newest.workload, DEFAULT_S))];
}

function tooShortForData(newest: NewestPod, pods: readonly PrintedPod[]): Finding[] {
  const need = needOf(newest, pods);
  const grace = graceOf(newest);
  if (need === undefined || need.seconds === 0 || MARGIN * need.seconds + RESERVE_S <= grace) return [];
  const enough = Math.max(DEFAULT_S, Math.ceil((MARGIN * need.seconds + RESERVE_S) / 60) * 60);
  const isTooShort = need.seconds + RESERVE_S > grace;
  const message = `${newest.group.name} has a grace period of ${grace} s, and ${need.source}. ${isTooShort ? "" : "That leaves little reserve. "}${need.risk}`;
  return [finding(isTooShort ? "warning" : "hint", "grace-period", message, ADVICE.raiseGracePeriod(newest.workload, enough))];
}

/** What keeps the data when all pods end: the final snapshot, or else the copy to a new pod. An append-only file needs neither. */
function needOf({ fact }: NewestPod, pods: readonly PrintedPod[]): Need | undefined {
  const longest = (of: (pod: PrintedPod) => number | undefined): number => Math.max(0, ...pods.map((pod) => of(pod) ?? 0));
  const saved = longest(({ lastSaveSeconds }) => lastSaveSeconds);
  const save = saved > 0 ? saved : Math.floor(longest(({ memory }) => memory?.usedBytes) / SAVE_BYTES_PER_S);
  const keepsFiles = fact.volume !== undefined && pods.every(({ saves }) => saves !== false);
  if (keepsFiles && pods.every(({ appendOnly }) => appendOnly !== false)) return undefined;
  if (keepsFiles)
    return {
      seconds: save,
      source: saved > 0 ? `its last save took ${save} s` : `a save of its data takes about ${save} s`,
      risk: "If all pods end, as in a scaling to 0, and the final save is cut off, the writes since the last RDB save are lost",
    };
  const copied = longest(({ lastCopySeconds }) => lastCopySeconds);
  // A copy is a save and a load. The last measured one may be from a time with less data.
  const copy = Math.max(copied, copied > 0 ? saved : 2 * save);
  return {
    seconds: copy,
    source: copy === copied ? `its last full sync took ${copy} s` : `a full sync of its data takes about ${copy} s`,
    risk: "If all pods are deleted, and no new pod has finished its full sync in time, the data in memory is lost",
  };
}
