/** Keeps the latest notices of this process in memory, so that the page can show them. */

import { levelOf } from "../../model/reasons.ts";
import { withoutInvisible } from "../../model/text/invisible.ts";
import type { Occurrence } from "../../report/report.ts";
import type { NewsItem } from "../wire.ts";

/** The number of notices that are kept for all groups together. */
const CAPACITY = 300;
/** The maximum total length of the stored messages. Each browser that opens the page receives all of them. */
const MAX_CHARACTERS = 100_000;

export interface News {
  /** stores a notice. Never throws */
  heard(occurrence: Occurrence): void;
  /** notices with a number above `seq`, oldest first */
  after(seq: number): readonly NewsItem[];
  readonly newest: number;
}

export function createNews(now: () => number = Date.now): News {
  const items: NewsItem[] = [];
  let seq = 0;
  let characters = 0;
  return {
    heard: ({ reason, message, namespace, cluster, fields }) => {
      seq += 1;
      const lostBytes = fields?.lostBytes;
      items.push({
        seq,
        at: now(),
        reason,
        // Replace control characters. JSON escapes each with up to six characters, so the news could otherwise be much
        // larger than MAX_CHARACTERS.
        message: withoutInvisible(message),
        level: levelOf(reason),
        ...(namespace === undefined ? {} : { namespace }),
        ...(cluster === undefined ? {} : { cluster }),
        ...(typeof lostBytes === "number" ? { lostBytes } : {}),
      });
      characters += items.at(-1)?.message.length ?? 0;
      while (items.length > CAPACITY || characters > MAX_CHARACTERS) characters -= items.shift()?.message.length ?? 0;
    },
    after: (lastSeq) => items.filter((item) => item.seq > lastSeq),
    get newest() {
      return seq;
    },
  };
}
