/** One FIFO queue for each key, such as a namespace. Keys are served round-robin, so a long queue delays no other. */
export class FairQueue<T> {
  /** The first key has the next turn. No queue is empty. */
  readonly #queues = new Map<string, Set<T>>();

  /** The number of keys with waiting items. */
  get size(): number {
    return this.#queues.size;
  }

  add(key: string, item: T): void {
    this.#queues.set(key, (this.#queues.get(key) ?? new Set<T>()).add(item));
  }

  /** Cancels an item without using the turn of its key. Returns whether the item was waiting. */
  delete(key: string, item: T): boolean {
    const queue = this.#queues.get(key);
    if (!queue?.delete(item)) return false;
    if (queue.size === 0) this.#queues.delete(key);
    return true;
  }

  /** The waiting items of a key, oldest first. */
  of(key: string): ReadonlySet<T> {
    return this.#queues.get(key) ?? new Set();
  }

  /** The keys in the order of their turns. A loop visits a key again if `serve` left it with more items. */
  keys(): MapIterator<string> {
    return this.#queues.keys();
  }

  /** Removes an item, and moves its key behind all others. */
  serve(key: string, item: T): void {
    this.delete(key, item);
    const rest = this.#queues.get(key);
    this.#queues.delete(key);
    if (rest !== undefined) this.#queues.set(key, rest);
  }

  /** Serves the oldest item of the key that has the next turn. */
  shift(): readonly [key: string, item: T] | undefined {
    const [key = ""] = this.keys();
    const [item] = this.of(key);
    if (item === undefined) return undefined;
    this.serve(key, item);
    return [key, item];
  }
}
