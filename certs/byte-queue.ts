/** Collects bytes that arrive in pieces. The buffer doubles when it is full, so small pieces cause few copies. */

const EMPTY = Buffer.alloc(0);

export class ByteQueue {
  #room: Buffer = EMPTY;
  #length = 0;

  /** The bytes that were added and not taken yet. */
  get bytes(): Buffer {
    return this.#room.subarray(0, this.#length);
  }

  /** Appends a copy of these bytes. */
  add(more: Buffer): void {
    const needed = this.#length + more.length;
    if (needed > this.#room.length) this.#room = Buffer.concat([this.bytes], Math.max(needed, 2 * this.#length));
    this.#length += more.copy(this.#room, this.#length);
  }

  /** Removes and returns the first `count` bytes. An empty queue keeps no memory. */
  take(count: number): Buffer {
    const taken = this.bytes.subarray(0, count);
    this.#length -= taken.length;
    this.#room = this.#length === 0 ? EMPTY : this.#room.subarray(taken.length);
    return taken;
  }
}
