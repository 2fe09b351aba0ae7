/** What a recorder knows to be in the store: its last listing, and its own changes since. */
import { encodeObject, type Frames } from "../format/blocks.ts";
import { Catalog } from "../format/catalog.ts";
import { type Entry, keyOf } from "../format/names.ts";
import { listEntries } from "../read/objects.ts";
import type { Store } from "../store/store.ts";

export class Inventory {
  readonly store: Store;
  isListed = false;
  #entries = new Map<string, Entry>();
  /** stored since the last listing began */
  #recent: Entry[] = [];
  readonly #damaged = new Set<string>();
  #catalog: Catalog | undefined;

  constructor(store: Store) {
    this.store = store;
  }

  /** without the objects that are known to be damaged */
  get catalog(): Catalog {
    this.#catalog ??= new Catalog([...this.#entries].filter(([key]) => !this.#damaged.has(key)).map(([, entry]) => entry));
    return this.#catalog;
  }

  get damaged(): Entry[] {
    return [...this.#damaged].flatMap((key) => this.#entries.get(key) ?? []);
  }

  async list(signal: AbortSignal): Promise<void> {
    this.#recent = [];
    const listed = await listEntries(this.store, signal);
    this.#entries = new Map([...listed, ...this.#recent].map((entry) => [keyOf(entry), entry]));
    this.#catalog = undefined;
    this.isListed = true;
  }

  async put(entry: Entry, frames: Frames, signal: AbortSignal): Promise<void> {
    const key = keyOf(entry);
    const stored = { ...entry, bytes: await this.store.put(key, encodeObject(key, frames), signal) };
    this.#entries.set(key, stored);
    this.#damaged.delete(key);
    this.#recent.push(stored);
    this.#catalog = undefined;
  }

  async delete(entries: readonly Entry[], signal: AbortSignal): Promise<void> {
    const keys = entries.map(keyOf);
    await this.store.delete(keys, signal);
    for (const key of keys) this.#entries.delete(key);
    this.#catalog = undefined;
  }

  markDamaged(key: string): void {
    this.#damaged.add(key);
    this.#catalog = undefined;
  }
}
