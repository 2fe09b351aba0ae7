/** The summary of a group: which pod is the master, since when, why, whether data was lost, and what to do. Pure. */

import { REASON } from "../../../model/reasons.ts";
import { workText } from "../../../model/servers/work.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { reasonOfPeriod, timelineOfRecord } from "../../../model/status/change-reason.ts";
import type { Note } from "../../../model/status/status.ts";
import { verdictOf as verdictOfGroup } from "../../../model/status/verdict.ts";
import { REASON_OF } from "../../../model/workloads/survival.ts";
import type { GroupDetail } from "../wire.ts";
import { type Advice, adviceFor } from "./advice.ts";
import { absolute, duration, sentence } from "./format.ts";
import { type Loss, lossOf } from "./loss.ts";
import { because, downWord, type StateWord, wordOf } from "./words.ts";

export interface Verdict {
  readonly state: StateWord;
  /** one sentence for the state */
  readonly headline: string;
  /** each save, copy, load and rewrite that runs */
  readonly work: readonly { readonly text: string; readonly percent: number | undefined }[];
  /** the confirmed master, or the one that redis-ha cannot reach */
  readonly master: string | undefined;
  /** the last confirmed master, if there is none now */
  readonly lastMaster: string | undefined;
  /**
   * The time when `master` became the master, or when the group lost its master, in ms since 1970. It is undefined if
   * the time is unknown, for example while the master record still names another pod.
   */
  readonly since: number | undefined;
  readonly why: { readonly text: string; readonly cause: string | undefined; readonly reason: string } | undefined;
  readonly loss: Loss | undefined;
  readonly advice: readonly Advice[];
  /** all of this is from an earlier time */
  readonly isStale: boolean;
  /** current notes, the worst first */
  readonly notes: readonly Note[];
}

export function verdictOf(group: GroupDetail): Verdict {
  const risks = (group.intended === undefined ? (group.survival?.risks ?? []) : []).map(
    ({ level, message, help }): Note => ({ reason: REASON_OF[level], level, message: withHelp(message, help) }),
  );
  const isExpected = ({ reason }: Note): boolean =>
    reason === REASON.ArchiveRecording || (group.intended !== undefined && reason === REASON.WaitingForPods);
  const own = group.notes.filter((note) => !isExpected(note));
  const notes = [...own, ...risks].sort((a, b) => RANK[a.level] - RANK[b.level]);
  const work = (group.work ?? []).map((one) => ({ text: sentence(workText(one, duration)), percent: one.percent }));
  const isStale = group.staleSince !== undefined;
  const common = { work, state: wordOf(group), headline: headlineOf(group), advice: adviceFor(group), notes, isStale };
  return group.master === undefined
    ? { ...common, ...withoutMaster(group, notes) }
    : { ...common, ...withMaster(group, group.master) };
}

type Answers = Pick<Verdict, "master" | "lastMaster" | "since" | "why" | "loss">;

function withMaster(group: GroupDetail, master: string): Answers {
  // Ignore the record on the Service if it names another pod. After a change of master, the record is stale until the
  // Service is patched.
  const record = group.record?.pod === master ? group.record : undefined;
  const change = record === undefined ? undefined : timelineOfRecord(record, group.changes);
  const reason = record === undefined ? "" : reasonOfPeriod(record, group.changes);
  return {
    master,
    lastMaster: undefined,
    since: record === undefined ? undefined : Date.parse(record.since),
    why: record === undefined ? undefined : { text: because(reason), cause: change?.cause, reason },
    loss: record === undefined ? undefined : lossOf(group),
  };
}

function withoutMaster(group: GroupDetail, notes: readonly Note[]): Answers {
  const { record, lostAt, state } = group;
  if (group.unreached !== undefined)
    return { master: group.unreached.pod, lastMaster: undefined, since: undefined, why: undefined, loss: undefined };
  if (group.intended !== undefined)
    return { master: undefined, lastMaster: record?.pod, since: undefined, why: undefined, loss: undefined };
  const lastMasterState = stateOfLastMaster(group);
  // The notes say why a group halts or waits. During a failover they may be about anything.
  const [first] = state === "masterless" && lastMasterState !== undefined ? [] : notes;
  return {
    master: undefined,
    lastMaster: record?.pod,
    since: state === "unknown" ? undefined : lostAt,
    why:
      first !== undefined
        ? // `text` is empty, because the page shows the message of this note under "What to do".
          { text: "", cause: undefined, reason: first.reason }
        : lastMasterState === undefined
          ? undefined
          : { text: lastMasterState, cause: undefined, reason: "Not confirmed" },
    loss:
      record === undefined
        ? undefined
        : { kind: "other", short: "Not yet known", text: "It depends on the new master. Until then, writes can fail." },
  };
}

function stateOfLastMaster({ record, members }: GroupDetail): string | undefined {
  if (record === undefined) return undefined;
  const redis = members.find(({ pod }) => pod === record.pod)?.redis;
  if (redis === undefined) return `${record.pod}, the last master, is gone.`;
  if (redis.state !== "up") return `${record.pod}, the last master, ${downWord(redis.state)}.`;
  return redis.role === "master"
    ? `${record.pod} reports the role master, but no majority of the sentinels names it.`
    : `${record.pod}, the last master, is a replica now.`;
}

const RANK = { halted: 0, warning: 1, info: 2 } as const;

function headlineOf(group: GroupDetail): string {
  const { staleSince, intended, passing } = group;
  if (staleSince !== undefined) return `The state at ${absolute(staleSince)} was: ${verdictOfGroup(group).word}.`;
  const parts = [wordOf(group).answer, intended?.progress, passing?.lateMaster && `it waits for ${passing.waitsFor}`];
  return parts.flatMap((part) => (part ? [sentence(part)] : [])).join(" ");
}
