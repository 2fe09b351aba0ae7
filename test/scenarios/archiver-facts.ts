/** Turns the lines about archivers and about the record of a restore into facts (README.md). */
import {
  type ArchiverStatus,
  type HistoryEnd,
  type Lineage,
  REPLAY_ID_PREFIX,
  type Recording,
  type ReplayStage,
} from "../../model/archive/archiver.ts";
import { parseRestoration, type Restoration } from "../../model/archive/restore.ts";
import type { PodFact } from "../../model/facts.ts";
import { START, Words } from "./words.ts";

/** In a scenario, an ID that begins with `replay` is that of a replay. */
export const idOf = (text: string): string => text.replace(/^replay/, REPLAY_ID_PREFIX);

/** @param id the replay that the handlers have ordered or recorded last */
export function archiverOf(pod: PodFact, line: string, id: string): ArchiverStatus {
  const words = new Words(line);
  const [records, plays] = [
    words.text("records") as Recording["stage"] | undefined,
    words.text("plays") as ReplayStage | undefined,
  ];
  const [error, offset, gap] = [words.text("error"), words.number("offset", 1000), words.time("gap")];
  const gaps = gap === undefined ? [] : [{ from: START + gap - 5000, until: START + gap }];
  return {
    podUid: pod.uid,
    recording: records && {
      owner: words.text("owner") ?? "service-uid",
      stage: records,
      replid: "history-1",
      storedOffset: offset,
      error,
      shared: words.text("shared"),
    },
    archive: records && { restorableUntil: START + (words.time("until") ?? 0), bytes: 0, periods: [], gaps, forks: [] },
    replay: plays && {
      id,
      source: "archive",
      stage: plays,
      replid: idOf(words.text("replid") ?? "replay-1"),
      offset,
      error,
      lineage: lineageOf(words),
      last: ["checking", "empty", "unreachable"].includes(plays) ? undefined : { at: START, replid: "history-1", offset },
    },
  };
}

/** Without `history=`, the archiver is one of version 0.1. */
function lineageOf(words: Words): Lineage | undefined {
  const [played, own] = [words.text("history"), words.text("own")];
  if (played === undefined) return undefined;
  const endOf = (name: string): HistoryEnd => ({ name, at: START, replid: "history-1", offset: 1000 });
  return {
    played: endOf(played),
    own: own === undefined ? undefined : { ...endOf("service-uid"), at: START - 30_000, replid: own },
    rivals: words.text("rivals")?.split(",").map(endOf) ?? [],
    apart: words.text("apart")?.split(",").map(endOf) ?? [],
    hasOtherSource: words.has("other-source"),
  };
}

export function restorationOf(line: string): Restoration {
  const words = new Words(line);
  const [step, source, pod = ""] = words.plain;
  const [kept, played] = [words.text("kept"), words.text("played")];
  const stored = {
    id: "recorded",
    step,
    source,
    phase: words.text("phase"),
    pod,
    uid: `uid-${pod}`,
    since: START,
    request: words.has("asked") ? "latest" : undefined,
    mustFlush: words.has("unflushed") || undefined,
    before: words.has("flushed") ? START : undefined,
    kept: kept && idOf(kept),
    played: played && idOf(played),
  };
  return parseRestoration(JSON.stringify(stored)) as Restoration;
}
