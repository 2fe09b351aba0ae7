/** An archive as the source of a replay: to a time, to its end, or following. It only reads. */
import { setTimeout as sleep } from "node:timers/promises";
import type { HistoryEnd, Lineage } from "../../model/archive/archiver.ts";
import type { Asker, Catalog, Undecided } from "../format/catalog.ts";
import type { History } from "../format/history.ts";
import { FORMAT } from "../format/limits.ts";
import { apartFrom, originsOf } from "../format/lineage.ts";
import { dateOf, keyOf } from "../format/names.ts";
import { type ReplayPlan, type Source, SourceError } from "../play/source.ts";
import { StoreError } from "../store/errors.ts";
import type { Store } from "../store/store.ts";
import { Follower } from "./follow.ts";
import { READ } from "./limits.ts";
import { listCatalog } from "./objects.ts";
import { Reader } from "./reader.ts";

export interface ArchiveWish {
  /** absent: the end */
  readonly time?: number | undefined;
  readonly follow?: boolean | undefined;
  /** of a group that reads its own archive */
  readonly owner?: string | undefined;
  /** the history that a user has chosen for this replay */
  readonly history?: string | undefined;
  /** as in an `Origin` */
  readonly sourceHash?: string | undefined;
}

export function archiveSource(store: Store, wish: ArchiveWish = {}): Source {
  return { plan: (signal) => plan(store, wish, signal).catch(fail) };
}

async function plan(store: Store, wish: ArchiveWish, signal: AbortSignal): Promise<ReplayPlan> {
  const { time = Infinity, follow = false, owner, sourceHash } = wish;
  const asker = { owner, history: store.location.history };
  const { catalog, history } = await findHistory(store, asker, wish, signal);
  const own = catalog.named(owner);
  const lineage: Lineage = {
    played: endOf(history),
    own: own && endOf(own),
    rivals: catalog.rivals(asker, history).map(endOf),
    apart: apartFrom(catalog.histories, history).map(endOf),
    hasOtherSource: Boolean(sourceHash) && (originsOf(history).at(-1)?.source ?? sourceHash) !== sourceHash,
  };
  const reader = new Reader(store, history, time);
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
    lineage,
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

const endOf = ({ name, until, end }: History): HistoryEnd => ({
  name,
  at: until,
  replid: end?.replid ?? "",
  offset: end?.offset ?? 0,
});

export async function findHistory(
  store: Store,
  asker: Asker,
  { time = Infinity, history: name }: ArchiveWish,
  signal: AbortSignal,
): Promise<{ catalog: Catalog; history: History }> {
  if (time !== Infinity && time > Date.now() + FORMAT.skewMs)
    throw new SourceError("refused", `${dateOf(time)} is in the future`);
  for (let isFirst = true; ; isFirst = false) {
    const mayArrive = time !== Infinity && Date.now() < time + READ.arrivalMs + (store.location.intervalMs ?? 0);
    const catalog = await listCatalog(store, signal);
    const choice =
      name === undefined ? catalog.choose(asker, time) : (catalog.named(name) ?? { refusal: `there is no history ${name}` });
    const history = required(store, choice);
    if (mayArrive && history.until < time) await sleep(READ.pollMs, undefined, { signal });
    // A listing during a merge can lack both the parts and the whole.
    else if (!isFirst || history.missing().length === 0) return { catalog, history };
  }
}

function required({ name }: Store, choice: History | Undecided | undefined): History {
  if (choice === undefined) throw new SourceError("empty", `${name} has no archive`);
  if (!("refusal" in choice)) return choice;
  throw new SourceError("refused", `${name}: ${choice.refusal}`, { rivals: choice.rivals?.map(endOf) ?? [], apart: [] });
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
