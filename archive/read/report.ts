/** Describes an archive, and checks it. */
import type { Progress } from "../../model/archive.ts";
import { DamagedObject } from "../format/blocks.ts";
import { Catalog } from "../format/catalog.ts";
import { History } from "../format/history.ts";
import { type Entry, keyOf, sizeOf } from "../format/names.ts";
import type { Store } from "../store/store.ts";
import { drain, listEntries, readMany } from "./objects.ts";
import type { ArchiveReport } from "./report-type.ts";

export interface ReportOptions {
  /** the UID of the group's master Service */
  readonly owner?: string | undefined;
  /** reads every object */
  readonly verify?: boolean | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Rejects if the store fails. */
export async function report(store: Store, options: ReportOptions = {}): Promise<ArchiveReport> {
  const { owner, verify = false, signal } = options;
  const results = new Map<string, DamagedObject | undefined>();
  let all: Catalog;
  // A merge may replace objects during the listing or the check. So what is missing is looked for again.
  for (let isFirst = true; ; isFirst = false) {
    all = new Catalog(await listEntries(store, signal));
    const hasVanished = verify && (await check(store, all.entries, results, options));
    if (!hasVanished && !(isFirst && all.histories.some((one) => one.missing().length > 0))) break;
  }
  const good = new Catalog(all.entries.filter((entry) => results.get(keyOf(entry)) === undefined));
  const choice = all.choose({ owner, history: store.location.history }, Infinity);
  const shown = choice instanceof History ? choice : all.histories.at(-1);
  const problems = all.histories.flatMap((history) => {
    const damaged = history.entries.flatMap((entry) => {
      const message = results.get(keyOf(entry))?.message;
      return message === undefined ? [] : [{ message, time: entry.time }];
    });
    const rest = good.named(history.name) ?? new History(history.name, []);
    return [...history.missing(), ...damaged].map(({ message, time }) => `${message}; ${rest.lastGood(time)}`);
  });
  return {
    location: store.name,
    ...good.summary(good.named(shown?.name)),
    bytes: sizeOf(all.entries),
    objects: all.entries.length,
    histories: all.histories.map((history) => {
      const { name, from, until, bases, entries } = history;
      return { name, from, until, chosen: history === choice, bases: bases.length, bytes: sizeOf(entries) };
    }),
    shared: choice instanceof History ? all.shared(choice) : choice?.refusal,
    verified: verify,
    problems,
  };
}

/** Adds the objects that have no result yet. Returns whether one of them has vanished. */
async function check(
  store: Store,
  entries: readonly Entry[],
  results: Map<string, DamagedObject | undefined>,
  { onProgress, signal }: ReportOptions,
): Promise<boolean> {
  const left = entries.filter((entry) => !results.has(keyOf(entry)));
  const total = sizeOf(entries);
  let done = total - sizeOf(left);
  for (const [frames, index] of readMany(store, left, signal)) {
    try {
      await drain(frames, ({ length }) => {
        done += length;
        onProgress?.({ done, total });
      });
      results.set(keyOf(left[index] as Entry), undefined);
    } catch (error) {
      if (!(error instanceof DamagedObject)) throw error;
      results.set(error.key, error);
    }
  }
  onProgress?.({ done: total, total });
  return left.some((entry) => results.get(keyOf(entry))?.damage === "missing");
}
