/**
 * Sends server-sent events to the readers of the page (the connected browsers). While there are readers, this module
 * compares the groups' states ten times a second and sends the changes. It shares a process with the handlers, so it
 * disconnects slow readers and limits the number of readers.
 */

import { steadyNow } from "../../../model/clock.ts";
import type { GroupId } from "../../../model/facts.ts";
import { withoutInvisible } from "../../../model/text/invisible.ts";
import type { GroupView } from "../../observe/source.ts";
import { MESSAGE, type ServingPod, TICK_MS } from "../wire.ts";
import type { News } from "./news.ts";
import { detailOf, rowOf } from "./summary.ts";

/** The data of the page. */
export interface PageSource {
  readonly replica: () => ServingPod;
  readonly groups: () => readonly GroupView[];
  readonly news: News;
  /**
   * Reports an error in the page's own code. Called once for each distinct error text. Such an error must never reach
   * the handlers.
   */
  readonly failed: (error: unknown) => void;
}

/** The connection to a reader. */
export interface Sink {
  write(text: string): void;
  /** bytes that are not sent yet */
  readonly pending: number;
  /** closes the connection */
  drop(): void;
}

export interface Streams {
  /** Returns undefined if there are too many readers. Call the returned function when the reader has disconnected. */
  add(sink: Sink, group: GroupId | undefined): (() => void) | undefined;
  /** Compares the groups' states now and sends the changes. While there are readers this happens automatically. */
  look(): void;
  close(): void;
}

/**
 * Limits the CPU use of results that cover all groups: a result that took 30 ms to compute is reused for 300 ms.
 * This applies to the overview here, and to the answers of the admin port (cli/serve/admin.ts).
 */
export const REUSE_FACTOR = 10;

const LOOK_MS = 100;
const OVERVIEW_MS = 1000;
const MAX_READERS = 64;
const MAX_PENDING_BYTES = 1024 * 1024;

interface Reader {
  readonly sink: Sink;
  readonly group: GroupId | undefined;
  overview: string;
  overviewAt: number;
  detail: string;
  news: number;
  tickAt: number;
}

const message = (name: string, data: string): string => `event: ${name}\ndata: ${withoutInvisible(data)}\n\n`;
const same = (one: GroupId, other: GroupId): boolean => one.namespace === other.namespace && one.cluster === other.cluster;

/**
 * @param now must be the clock that the handlers use for `GroupFacts.at`. With the wall clock, a change of the system
 * time would make groups look stale
 */
export function createStreams(source: PageSource, now: () => number = steadyNow): Streams {
  const readers = new Set<Reader>();
  let timer: NodeJS.Timeout | undefined;

  const reportedErrors = new Set<string>();
  let overview = "";
  /** When the cached overview expires. LOOK_MS is subtracted, because look() may notice the expiry that late. */
  let overviewDueAt = Number.NEGATIVE_INFINITY;

  /**
   * Sends the changes to the readers.
   * @param only a new reader. If given, only this reader is updated, so that a new reader causes no work for the others
   */
  function look(only?: Reader): void {
    try {
      lookNow(only === undefined ? readers : [only]);
    } catch (error) {
      report(error);
    }
  }

  function report(error: unknown): void {
    const text = String(error);
    if (!reportedErrors.has(text)) source.failed(error);
    reportedErrors.add(text);
  }

  /**
   * Calls `show` for one group. If it throws, retries without the group's facts (the data from Kubernetes, Redis and
   * Sentinel). So one bad group does not hide the others.
   */
  function shown<T>(view: GroupView, show: (view: GroupView) => T): T {
    try {
      return show(view);
    } catch (error) {
      report(error);
      return show({ ...view, facts: undefined });
    }
  }

  function lookNow(recipients: Iterable<Reader>): void {
    const at = now();
    const views = source.groups();
    if (at >= overviewDueAt) {
      const startedAt = performance.now();
      // Serialised once for all readers. Equal JSON means that nothing visible has changed.
      const rows = views.map((view) => shown(view, (one) => rowOf(one, at)));
      overview = JSON.stringify({ replica: source.replica(), groups: rows.sort(byName) });
      overviewDueAt = at + REUSE_FACTOR * (performance.now() - startedAt) - LOOK_MS;
    }
    const details = new Map<string, string>();
    const detailFor = (wanted: GroupId): string => {
      const key = `${wanted.namespace}/${wanted.cluster}`;
      const cached = details.get(key);
      if (cached !== undefined) return cached;
      const view = views.find(({ group }) => same(group, wanted));
      const detail = JSON.stringify({ ...wanted, group: view === undefined ? null : shown(view, (one) => detailOf(one, at)) });
      details.set(key, detail);
      return detail;
    };
    for (const reader of recipients) {
      if (reader.sink.pending > MAX_PENDING_BYTES) {
        reader.sink.drop();
        readers.delete(reader);
      } else tell(reader, detailFor, at);
    }
  }

  function tell(reader: Reader, detailFor: (wanted: GroupId) => string, at: number): void {
    const parts: string[] = [];
    if (overview !== reader.overview && at - reader.overviewAt >= OVERVIEW_MS) {
      reader.overview = overview;
      reader.overviewAt = at;
      parts.push(message(MESSAGE.overview, `{"at":${at},${overview.slice(1)}`));
    }
    if (reader.group !== undefined) {
      const detail = detailFor(reader.group);
      if (detail !== reader.detail) {
        reader.detail = detail;
        parts.push(message(MESSAGE.group, detail));
      }
      const news = source.news.after(reader.group, reader.news);
      if (news.length > 0) parts.push(message(MESSAGE.news, JSON.stringify(news)));
      reader.news = news.at(-1)?.seq ?? reader.news;
    }
    if (at - reader.tickAt >= TICK_MS) {
      reader.tickAt = at;
      parts.push(message(MESSAGE.tick, JSON.stringify({ at })));
    }
    if (parts.length > 0) reader.sink.write(parts.join(""));
  }

  return {
    add: (sink, group) => {
      if (readers.size >= MAX_READERS) return undefined;
      const never = Number.NEGATIVE_INFINITY;
      const reader: Reader = { sink, group, overview: "", overviewAt: never, detail: "", news: 0, tickAt: never };
      readers.add(reader);
      timer ??= setInterval(() => look(), LOOK_MS);
      look(reader);
      return () => {
        readers.delete(reader);
        if (readers.size > 0) return;
        clearInterval(timer);
        timer = undefined;
      };
    },
    look: () => look(),
    close: () => {
      clearInterval(timer);
      timer = undefined;
      for (const { sink } of readers) sink.drop();
      readers.clear();
    },
  };
}

function byName(a: GroupId, b: GroupId): number {
  if (a.namespace !== b.namespace) return a.namespace < b.namespace ? -1 : 1;
  return a.cluster < b.cluster ? -1 : 1;
}
