/** Lists the objects of an archive, and reads them with their checks. */
import { DamagedObject, decodeObject, type Frames } from "../format/blocks.ts";
import { Catalog } from "../format/catalog.ts";
import { type Entry, folderOf, isLaterVersion, keyOf, parseKey, prefixOf } from "../format/names.ts";
import { Notes } from "../format/notes.ts";
import { StoreError } from "../store/errors.ts";
import { STORE } from "../store/limits.ts";
import type { Listed, Store } from "../store/store.ts";
import { READ } from "./limits.ts";

export class LaterFormat extends Error {}

export interface Listing {
  /** without the objects that a user has given up */
  readonly entries: Entry[];
  readonly notes: Notes;
}

function listingOf(listed: readonly Listed[]): Listing {
  const notes = new Notes(listed.filter(({ bytes }) => bytes === 0).map(({ key }) => key));
  return { entries: listed.flatMap(({ key, bytes }) => (notes.isLost(key) ? [] : (parseKey(key, bytes) ?? []))), notes };
}

/** How many requests a listing of so many objects takes. */
export const pagesOf = (objects: number): number => Math.max(1, Math.ceil(objects / STORE.pageSize));

export async function listAll(store: Store, signal?: AbortSignal): Promise<Listing> {
  const listed = await store.list("v", signal);
  if (listed.some(({ key }) => isLaterVersion(key)))
    throw new LaterFormat(`${store.name} has an archive in a later format; upgrade redis-ha`);
  return listingOf(listed);
}

export async function listCatalog(store: Store, signal?: AbortSignal): Promise<Catalog> {
  const { entries, notes } = await listAll(store, signal);
  return new Catalog(entries, notes.givenUp);
}

export async function listSince(store: Store, history: string, time: number, signal: AbortSignal): Promise<Entry[]> {
  return listingOf(await store.list(folderOf(history), signal, prefixOf(history, time))).entries;
}

/** @throws DamagedObject */
export async function* readFrames(store: Store, entry: Entry, signal?: AbortSignal): AsyncGenerator<Buffer, void> {
  const key = keyOf(entry);
  try {
    yield* decodeObject(key, store.get(key, signal));
  } catch (error) {
    throw error instanceof StoreError && error.code === "NoSuchKey" ? new DamagedObject(key, "missing") : error;
  }
}

/** Yields the frames of each object with its index, and fetches small objects ahead. An object fails when it is read. */
export function* readMany(
  store: Store,
  entries: readonly Entry[],
  signal?: AbortSignal,
  kept?: ReadonlyMap<string, Frames>,
): Generator<[Frames, number], void> {
  const open = (entry: Entry): Frames => {
    const frames = kept?.get(keyOf(entry)) ?? readFrames(store, entry, signal);
    return entry.bytes <= READ.aheadBytes ? fetched(frames) : frames;
  };
  const opened = entries.slice(0, READ.ahead).map(open);
  for (const index of entries.keys()) {
    yield [opened.shift() as Frames, index];
    const next = entries[index + READ.ahead];
    if (next !== undefined) opened.push(open(next));
  }
}

function fetched(frames: Frames): Frames {
  const all: Buffer[] = [];
  const done = drain(frames, (frame) => all.push(frame));
  done.catch(() => undefined);
  return (async function* () {
    await done;
    yield* all;
  })();
}

/** Reads an object to its end, which checks it. */
export async function drain(frames: Frames, onFrame?: (frame: Buffer) => void): Promise<void> {
  for await (const frame of frames) onFrame?.(frame);
}
