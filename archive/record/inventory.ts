/** What a recorder knows to be in the store: its last listing, and its own changes since. */
import { encodeObject, type Frames } from "../format/blocks.ts";
import { Catalog } from "../format/catalog.ts";
import { type Entry, isPiece, keyOf, type Piece } from "../format/names.ts";
import { Notes } from "../format/notes.ts";
import { listAll } from "../read/objects.ts";
import type { Store } from "../store/store.ts";
import { RECORD } from "./limits.ts";
import { extended, type Overview, overviewOf } from "./overview.ts";

export class Inventory {
  readonly store: Store;
  isListed = false;
  notes = new Notes([]);
  /** the last piece of the recording that it has stored */
  last: Piece | undefined;
  /** the frames of its latest pieces, so that a merge need not download them */
  readonly kept = new Map<string, readonly Buffer[]>();
  #keptBytes = 0;
  readonly #owner: string;
  #entries = new Map<string, Entry>();
  /** stored since the last listing began */
  #recent: Entry[] = [];
  readonly #damaged = new Set<string>();
  #catalog: Catalog | undefined;
  #overview: Overview | undefined;

  constructor(store: Store, owner: string) {
    this.#owner = owner;
    this.store = store;
  }

  /** without the objects that are known to be damaged */
  get catalog(): Catalog {
    if (this.#catalog === undefined) {
      const readable = [...this.#entries].filter(([key]) => !this.#damaged.has(key)).map(([, entry]) => entry);
      this.#catalog = new Catalog(readable, [...this.notes.givenUp, ...this.damaged]);
    }
    return this.#catalog;
  }

  get overview(): Overview {
    this.#overview ??= overviewOf(this.catalog, this.notes, this.#owner, this.last);
    return this.#overview;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Whether it has stored more than idle pieces since the last listing. */
  get hasChanged(): boolean {
    return this.#recent.some(({ kind }) => kind !== "idle");
  }

  get damaged(): Entry[] {
    return [...this.#damaged].flatMap((key) => this.#entries.get(key) ?? []);
  }

  async list(signal: AbortSignal): Promise<void> {
    this.#recent = [];
    const { entries, notes } = await listAll(this.store, signal);
    this.#entries = new Map([...entries, ...this.#recent].map((entry) => [keyOf(entry), entry]));
    this.notes = notes;
    this.#changed();
    this.isListed = true;
  }

  async put(entry: Entry, frames: Frames, signal: AbortSignal, patienceMs = 0): Promise<void> {
    await this.#store(entry, frames, signal, patienceMs);
    this.#changed();
  }

  /** Stores the next object of the recording. */
  async append(entry: Entry, frames: readonly Buffer[], signal: AbortSignal): Promise<void> {
    const stored = await this.#store(entry, frames, signal);
    if (isPiece(stored)) this.last = stored;
    this.#changed(this.#overview && extended(this.#overview, stored));
    if (frames.length === 0) return;
    // A copy, because a small frame holds on to the compressor's large buffer.
    this.kept.set(
      keyOf(entry),
      frames.map((frame) => Buffer.from(new Uint8Array(frame).buffer)),
    );
    this.#keptBytes += lengthOf(frames);
    for (const key of this.kept.keys()) {
      if (this.#keptBytes <= RECORD.keptBytes && this.kept.size <= RECORD.keptPieces) break;
      this.#release(key);
    }
  }

  async delete(entries: readonly Entry[], signal: AbortSignal): Promise<void> {
    const keys = entries.map(keyOf);
    await this.store.delete(keys, signal);
    for (const key of keys) {
      this.#entries.delete(key);
      this.#release(key);
    }
    this.#changed();
  }

  markDamaged(key: string): void {
    this.#damaged.add(key);
    this.#changed();
  }

  async #store(entry: Entry, frames: Frames, signal: AbortSignal, patienceMs = 0): Promise<Entry> {
    const key = keyOf(entry);
    const stored = { ...entry, bytes: await this.store.put(key, encodeObject(key, frames), signal, patienceMs) };
    this.#entries.set(key, stored);
    this.#damaged.delete(key);
    this.#recent.push(stored);
    return stored;
  }

  #changed(overview?: Overview): void {
    this.#catalog = undefined;
    this.#overview = overview;
  }

  #release(key: string): void {
    this.#keptBytes -= lengthOf(this.kept.get(key) ?? []);
    this.kept.delete(key);
  }
}

const lengthOf = (frames: readonly Buffer[]): number => frames.reduce((sum, { length }) => sum + length, 0);
