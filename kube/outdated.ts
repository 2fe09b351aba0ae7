/**
 * Tracks the outdated objects in a watch's store. An object is outdated if its newest watch event is still queued or
 * was dropped (event-pace.ts).
 */
import { steadyNow } from "../model/clock.ts";
import { versionOf } from "./store.ts";
import { type KubeObject, keyOf } from "./types.ts";

export class OutdatedObjects {
  readonly #stored: ReadonlyMap<string, KubeObject>;
  /** for each key: the version of the newest event, and when the stored object became outdated */
  readonly #events = new Map<string, { readonly version: bigint; readonly since: number }>();
  /** the number of running list requests */
  #lists = 0;

  constructor(stored: ReadonlyMap<string, KubeObject>) {
    this.#stored = stored;
  }

  /**
   * Remembers an event's version while the store has an older version of the object. During a list request, always
   * remembers it, because the response may put an older version into the store.
   */
  note(event: KubeObject): void {
    const key = keyOf(event);
    const before = this.#pending(key);
    this.#events.set(key, { version: versionOf(event), since: before?.since ?? steadyNow() });
    if (this.#lists === 0 && this.#pending(key) === undefined) this.#events.delete(key);
  }

  /** Runs a list request, and then drops the records of the objects that are no longer outdated. */
  async during(list: () => Promise<void>): Promise<void> {
    this.#lists += 1;
    try {
      await list();
    } finally {
      this.#lists -= 1;
      if (this.#lists === 0) for (const key of this.#events.keys()) if (!this.#pending(key)) this.#events.delete(key);
    }
  }

  /** How long the stored object has been outdated, in ms; 0: it is up to date. */
  forMs(key: string): number {
    const pending = this.#pending(key);
    return pending === undefined ? 0 : steadyNow() - pending.since;
  }

  #pending(key: string): { readonly since: number } | undefined {
    const [event, stored] = [this.#events.get(key), this.#stored.get(key)];
    return event !== undefined && stored !== undefined && versionOf(stored) < event.version ? event : undefined;
  }
}
