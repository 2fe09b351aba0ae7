/** An archive as the source of a replay: to a time, to its end, or following. It only reads. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Asker, Catalog } from "../format/catalog.ts";
import type { History } from "../format/history.ts";
import { FORMAT } from "../format/limits.ts";
import { dateOf, keyOf } from "../format/names.ts";
import { type ReplayPlan, type Source, SourceError } from "../play/source.ts";
import { StoreError } from "../store/errors.ts";
import type { Store } from "../store/store.ts";
import { Follower } from "./follow.ts";
import { READ } from "./limits.ts";
import { listEntries } from "./objects.ts";
import { Reader } from "./reader.ts";

export interface ArchiveWish {
  /** absent: the end */
  readonly time?: number | undefined;
  readonly follow?: boolean | undefined;
  /** of a group that reads its own archive */
  readonly owner?: string | undefined;
}

export function archiveSource(store: Store, wish: ArchiveWish = {}): Source {
  return { plan: (signal) => plan(store, wish, signal).catch(fail) };
}

async function plan(
  store: Store,
  { time = Infinity, follow = false, owner }: ArchiveWish,
  signal: AbortSignal,
): Promise<ReplayPlan> {
  const asker = { owner, history: store.location.history };
  const reader = new Reader(store, await findHistory(store, asker, time, signal), time);
  const target = await reader.target(signal);
  const last = await reader.lastWrite(target, signal);
  const format = await reader.format(target, signal);
  // The check changes to an older base if this one is damaged.
  let base = reader.route(target).origin;
  return {
    get name() {
      return `${store.name}/${keyOf(base)}`;
    },
    get warning() {
      const damage = reader.damage && `${reader.damage}; other objects have the same data`;
      return [target.warning, damage].filter(Boolean).join(". ") || undefined;
    },
    format,
    last,
    follows: follow,
    async check(onProgress, signal) {
      const checked = await reader.check(target, onProgress, signal).catch(fail);
      if (checked !== base && (await reader.format(target, signal).catch(fail)) !== format) throw reader.refusal();
      base = checked;
    },
    base: (signal) => failing(reader.base(base, signal)),
    commands: (signal, finish) =>
      failing(follow ? new Follower(store, reader, asker, base).writes(signal, finish) : reader.writes(base, target, signal)),
  };
}

async function findHistory(store: Store, asker: Asker, time: number, signal: AbortSignal): Promise<History> {
  if (time !== Infinity && time > Date.now() + FORMAT.skewMs)
    throw new SourceError("refused", `${dateOf(time)} is in the future`);
  for (let isFirst = true; ; isFirst = false) {
    const mayArrive = time !== Infinity && Date.now() < time + READ.arrivalMs;
    const history = new Catalog(await listEntries(store, signal)).choose(asker, time);
    if (history === undefined) throw new SourceError("empty", `${store.name} has no archive`);
    if ("refusal" in history) throw new SourceError("refused", `${store.name}: ${history.refusal}`);
    if (mayArrive && history.until < time) await sleep(READ.pollMs, undefined, { signal });
    // A listing during a merge can lack both the parts and the whole.
    else if (!isFirst || history.missing().length === 0) return history;
  }
}

function fail(error: unknown): never {
  if (error instanceof SourceError) throw error;
  throw new SourceError(error instanceof StoreError ? "unreachable" : "refused", (error as Error).message);
}

async function* failing<T>(values: AsyncIterable<T>): AsyncGenerator<T, void> {
  try {
    yield* values;
  } catch (error) {
    fail(error);
  }
}
