/** Describes an archive, and checks it. */
import type { ReplayProgress } from "../../model/archive/archiver.ts";
import { DamagedObject } from "../format/blocks.ts";
import { Catalog } from "../format/catalog.ts";
import { History } from "../format/history.ts";
import { type Entry, keyOf, sizeOf } from "../format/names.ts";
import { damageNote, missingNote, type Notes } from "../format/notes.ts";
import type { Store } from "../store/store.ts";
import { drain, listAll, readMany } from "./objects.ts";
import type { ArchiveReport } from "./report-type.ts";
import { requestsPerMonth } from "./requests.ts";

export interface ReportOptions {
  /** the UID of the group's master Service */
  readonly owner?: string | undefined;
  /** reads every object */
  readonly verify?: boolean | undefined;
  /** verifies, and notes in the store that the damaged and missing objects are given up */
  readonly acceptLoss?: boolean | undefined;
  readonly onProgress?: ((progress: ReplayProgress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The objects that were read, by key, each with its damage. */
type Results = Map<string, DamagedObject | undefined>;

interface Found {
  readonly all: Catalog;
  readonly notes: Notes;
}

/** Rejects if the store fails. */
export async function report(store: Store, options: ReportOptions = {}): Promise<ArchiveReport> {
  const { owner, acceptLoss = false, signal } = options;
  const verify = acceptLoss || options.verify === true;
  const results: Results = new Map();
  const isDamaged = (entry: Entry): boolean => results.get(keyOf(entry)) !== undefined;
  const look = (): Promise<Found> => inspect(store, results, { ...options, verify });
  if (acceptLoss) {
    const damaged = (await look()).all.entries.filter(isDamaged).map(keyOf);
    for (const key of damaged) await store.put(damageNote(key), [], signal);
    // Without the damaged objects, others may be missed.
    const { all, notes } = await look();
    for (const { message } of all.histories.flatMap((one) => one.missing()))
      if (!notes.accepts(message)) await store.put(missingNote(message), [], signal);
  }
  const { all, notes } = await look();
  const readable = all.entries.filter((entry) => !isDamaged(entry));
  const good = new Catalog(readable, [...notes.givenUp, ...all.entries.filter(isDamaged)]);
  const choice = all.choose({ owner, history: store.location.history }, Infinity);
  const shown = choice instanceof History ? choice : all.histories.at(-1);
  const problems = all.histories.flatMap((history) => {
    const damaged = history.entries.flatMap((entry) => {
      const message = results.get(keyOf(entry))?.message;
      return message === undefined ? [] : [{ message, time: entry.time }];
    });
    const rest = good.named(history.name) ?? new History(history.name, []);
    const missing = history.missing().filter(({ message }) => !notes.accepts(message));
    return [...missing, ...damaged].map(({ message, time }) => `${message}; ${rest.lastGood(time)}`);
  });
  return {
    location: store.name,
    ...good.summary(good.named(shown?.name)),
    bytes: sizeOf(all.entries),
    objects: all.entries.length,
    histories: all.histories.map((history) => {
      const { name, from, until, bases, entries } = history;
      return {
        name,
        ...notes.groups.get(name),
        from,
        until,
        chosen: history === choice,
        bases: bases.length,
        bytes: sizeOf(entries),
      };
    }),
    shared: choice instanceof History ? all.shared(choice) : choice?.refusal,
    verified: verify,
    problems,
    isCutOff: shown && "refusal" in shown.locate(Infinity),
    warning: await store.versionsWarning(signal),
    requestsPerMonth: shown && requestsPerMonth(shown, store.location.intervalMs),
  };
}

/** A merge may replace objects during the listing or the check. So what is missing is looked for again. */
async function inspect(store: Store, results: Results, options: ReportOptions): Promise<Found> {
  for (let isFirst = true; ; isFirst = false) {
    const { entries, notes } = await listAll(store, options.signal);
    const all = new Catalog(entries, notes.givenUp);
    const hasVanished = options.verify && (await check(store, entries, results, options));
    if (!hasVanished && !(isFirst && all.histories.some((one) => one.missing().length > 0))) return { all, notes };
  }
}

/** Adds the objects that have no result yet. Returns whether one of them has vanished. */
async function check(
  store: Store,
  entries: readonly Entry[],
  results: Results,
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
