/**
 * Splits the bytes from a server into complete RESP2 replies and refuses invalid ones. The server may be any tenant's
 * pod, and some replies make the decoder of ioredis throw an error that no caller can catch (docs/design/security.md).
 * Format: https://redis.io/docs/latest/develop/reference/protocol-spec/
 */
import { InvalidReply } from "../limits/invalid-reply.ts";

/**
 * Limits for one reply. SENTINEL REPLICAS has the largest real reply: about 1 KiB and 45 elements for each replica that
 * the sentinel has ever seen. Real replies nest arrays at most 3 deep (ROLE, ACL GETUSER). Errors are limited because
 * ioredis creates a stack trace for each error.
 */
export const REPLY_LIMITS = { bytes: 1024 * 1024, elements: 65_536, errors: 128, depth: 4, lineBytes: 4096 } as const;

export interface Reply {
  /** a copy of the reply's bytes, which the caller may keep */
  readonly bytes: Buffer;
  /** the total number of elements in the reply's arrays */
  readonly elements: number;
  readonly errors: number;
  readonly arrays: number;
  /** whether the reply is an array of strings only, like a Pub/Sub message */
  readonly onlyStrings: boolean;
}

const [CR, LF] = [13, 10];
const code = (character: string): number => character.charCodeAt(0);
const TYPE = { string: code("+"), error: code("-"), number: code(":"), bulk: code("$"), array: code("*") } as const;
const [MINUS, ZERO, NINE] = [code("-"), code("0"), code("9")];
const NOTHING = Buffer.alloc(0);

/**
 * Limits the buffers for incomplete replies, because many pods of one tenant could stall large replies at once.
 * - `all` is the maximum number of bytes in the buffers of all readers together.
 * - `free` is the size up to which a buffer is not counted. Usual replies fit in this size.
 */
const UNFINISHED = { free: 64 * 1024, all: 32 * 1024 * 1024 } as const;
let unfinished = 0;

export class ReplyReader {
  /** received bytes that are not returned yet, from #start to #end */
  #bytes: Buffer = NOTHING;
  #start = 0;
  #end = 0;
  /** everything before this position is checked */
  #at = 0;
  /** the length of the bulk string at #at, after its header was read */
  #bulk: number | undefined;
  /** for each open array, outermost first: how many elements are still missing */
  readonly #open: number[] = [];
  #elements = 0;
  #errors = 0;
  #arrays = 0;
  #onlyStrings = true;

  /** Yields the replies that `chunk` completes, and keeps the rest for the next call. Throws InvalidReply. */
  *read(chunk: Uint8Array): Generator<Reply, void, undefined> {
    this.#append(chunk);
    while (this.#at < this.#end && this.#step()) {
      if (this.#open.length > 0 || this.#bulk !== undefined) continue;
      const bytes = Buffer.from(this.#bytes.subarray(this.#start, this.#at));
      const onlyStrings = bytes[0] === TYPE.array && this.#onlyStrings;
      const counts = { elements: this.#elements, errors: this.#errors, arrays: this.#arrays };
      this.#start = this.#at;
      this.#elements = this.#errors = this.#arrays = 0;
      this.#onlyStrings = true;
      yield { bytes, ...counts, onlyStrings };
    }
    if (this.#end - this.#start > REPLY_LIMITS.bytes) throw tooLong();
    if (this.#start === this.#end) this.clear();
  }

  /** The memory that an incomplete reply uses, in bytes. */
  get heldBytes(): number {
    return this.#bytes.length;
  }

  /** Frees the memory of an incomplete reply. */
  clear(): void {
    this.#hold(NOTHING);
    this.#start = this.#end = this.#at = 0;
  }

  #hold(bytes: Buffer): void {
    const shared = (buffer: Buffer): number => (buffer.length > UNFINISHED.free ? buffer.length : 0);
    const more = shared(bytes) - shared(this.#bytes);
    if (more > 0 && unfinished + more > UNFINISHED.all)
      throw new InvalidReply("a large incomplete reply, while many other large replies are incomplete too");
    unfinished += more;
    this.#bytes = bytes;
  }

  /** Doubles the buffer when it is full, to avoid quadratic copying if a reply arrives byte by byte. */
  #append(chunk: Uint8Array): void {
    const held = this.#end - this.#start;
    if (this.#end + chunk.length > this.#bytes.length) {
      const room = Buffer.allocUnsafeSlow(Math.max(held + chunk.length, 2 * held));
      this.#bytes.copy(room, 0, this.#start, this.#end);
      this.#hold(room);
      this.#at -= this.#start;
      this.#start = 0;
      this.#end = held;
    }
    this.#bytes.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Checks the next string, number or array header. Returns false if the value has not fully arrived. */
  #step(): boolean {
    if (this.#bulk !== undefined) {
      const end = this.#at + this.#bulk;
      if (end + 2 > this.#end) return false;
      if (this.#bytes[end] !== CR || this.#bytes[end + 1] !== LF) throw new InvalidReply("a string without its end");
      this.#bulk = undefined;
      this.#close(end + 2);
      return true;
    }
    const type = this.#bytes[this.#at];
    if (type !== TYPE.string && type !== TYPE.error && type !== TYPE.number && type !== TYPE.bulk && type !== TYPE.array)
      throw new InvalidReply("something that is no reply of the Redis protocol");
    const end = this.#lineEnd();
    if (end === undefined) return false;
    if (type === TYPE.bulk) this.#openBulk(end);
    else if (type === TYPE.array) this.#openArray(end);
    else {
      if (type === TYPE.number) this.#digits(this.#bytes[this.#at + 1] === MINUS ? this.#at + 2 : this.#at + 1, end);
      if (type === TYPE.error && ++this.#errors > REPLY_LIMITS.errors) throw new InvalidReply("a reply with too many errors");
      if (type !== TYPE.string) this.#onlyStrings = false;
      this.#close(end + 2);
    }
    return true;
  }

  #openBulk(lineEnd: number): void {
    const length = this.#length(lineEnd, REPLY_LIMITS.bytes);
    if (length === undefined) {
      this.#onlyStrings = false;
      this.#close(lineEnd + 2);
      return;
    }
    if (lineEnd + length - this.#start > REPLY_LIMITS.bytes) throw tooLong();
    this.#bulk = length;
    this.#at = lineEnd + 2;
  }

  #openArray(lineEnd: number): void {
    const count = this.#length(lineEnd, REPLY_LIMITS.elements);
    this.#arrays += 1;
    if (this.#open.length > 0 || count === undefined) this.#onlyStrings = false;
    if (count === undefined || count === 0) {
      this.#close(lineEnd + 2);
      return;
    }
    this.#elements += count;
    if (this.#elements > REPLY_LIMITS.elements) throw tooLong();
    if (this.#open.push(count) > REPLY_LIMITS.depth) throw new InvalidReply("arrays that are nested too deeply");
    this.#at = lineEnd + 2;
  }

  /** Marks the current value as complete and moves to position `next`. Also closes each array that is now complete. */
  #close(next: number): void {
    this.#at = next;
    for (let last = this.#open.pop(); last !== undefined; last = this.#open.pop()) {
      if (last === 1) continue;
      this.#open.push(last - 1);
      return;
    }
  }

  /**
   * The position of the CR that ends the line at #at; undefined: not received yet. The first CR must be followed by LF,
   * because ioredis ends a line at the first CR, whatever follows.
   */
  #lineEnd(): number | undefined {
    const limit = Math.min(this.#end, this.#at + REPLY_LIMITS.lineBytes);
    let at = this.#at + 1;
    while (at < limit && this.#bytes[at] !== CR) at += 1;
    if (at - this.#at >= REPLY_LIMITS.lineBytes) throw new InvalidReply("a line that is too long");
    if (at + 1 >= this.#end) return undefined;
    if (this.#bytes[at + 1] !== LF) throw new InvalidReply("a line without its end");
    return at;
  }

  /** The length in the header line at #at; undefined: the length is `-1`, which means a null value. */
  #length(lineEnd: number, maximum: number): number | undefined {
    const at = this.#at + 1;
    if (lineEnd === at + 2 && this.#bytes[at] === MINUS && this.#bytes[at + 1] === ZERO + 1) return undefined;
    const length = this.#digits(at, lineEnd);
    if (length > maximum) throw tooLong();
    return length;
  }

  /** The number in the digits from `start` to the end of the line. */
  #digits(start: number, lineEnd: number): number {
    let at = start;
    if (at === lineEnd) throw new InvalidReply("a number without digits");
    let value = 0;
    for (; at < lineEnd; at += 1) {
      const digit = this.#bytes[at] ?? 0;
      if (digit < ZERO || digit > NINE) throw new InvalidReply("a number with other characters than digits");
      value = value * 10 + digit - ZERO;
    }
    return value;
  }
}

const tooLong = (): InvalidReply =>
  new InvalidReply(`a reply of more than ${REPLY_LIMITS.bytes / 1024} KiB or ${REPLY_LIMITS.elements} elements`);
