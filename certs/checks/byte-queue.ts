/** Collects bytes that arrive in pieces. The buffer doubles when it is full, so small pieces cause few copies. */

const EMPTY = Buffer.alloc(0);

export class ByteQueue {
  #buffer: Buffer = EMPTY;
  #length = 0;

  /** The bytes that were added and not taken yet. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Appends a copy of these bytes. */
  add(more: Buffer): void {
    const needed = this.#length + more.length;
    if (needed > this.#buffer.length) this.#buffer = Buffer.concat([this.bytes], Math.max(needed, 2 * this.#length));
    this.#length += more.copy(this.#buffer, this.#length);
  }

  /** Removes and returns the first `count` bytes. An empty queue keeps no memory. */
  take(count: number): Buffer {
    const taken = this.bytes.subarray(0, count);
    this.#length -= taken.length;
    this.#buffer = this.#length === 0 ? EMPTY : this.#buffer.subarray(taken.length);
    return taken;
  }
}
