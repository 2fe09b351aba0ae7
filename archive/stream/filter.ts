/**
 * Finds the borders of commands in a replication stream, and drops the commands that change no data. It reads only the
 * headers and copies nothing, so a large value costs no more than a small one.
 */

/** Bytes that follow each other in the source's stream. */
export interface Segment {
  /** the source's replication offset before the first byte */
  readonly offset: number;
  readonly data: Buffer;
}

/** The stream is not a sequence of commands. The message never contains bytes of the stream. */
export class BrokenStream extends Error {}

const [LF, CR, DOLLAR, STAR, ZERO, NINE] = [0x0a, 0x0d, 0x24, 0x2a, 0x30, 0x39] as const;

/** Adds a byte to the code of a command's name. The code ignores case, and is exact for names of up to eight bytes. */
const withLetter = (code: number, byte: number): number => {
  const letter = (byte | 0x20) - 0x60;
  return code * 32 + (letter >= 1 && letter <= 26 ? letter : 31);
};
const codeOf = (name: string): number => Buffer.from(name).reduce(withLetter, 0);
const LONGEST_NAME = 8;

const MULTI = codeOf("multi");
const EXEC = codeOf("exec");
/** Sentinels publish their master's address. In a replay, that would lead new sentinels to a dead master. */
const DROPPED: ReadonlySet<number> = new Set(["ping", "replconf", "publish", "spublish"].map(codeOf));

/** What the next byte is: `*` or `$`, a digit or CR, the LF of a header, a byte of an argument, its CR, its LF. */
const [MARK, DIGIT, HEADER_END, BODY, BODY_CR, BODY_LF] = [0, 1, 2, 3, 4, 5] as const;

export class StreamFilter {
  #expects: number = MARK;
  /** the number in the current header, then the bytes that are left of the argument */
  #number = 0;
  /** 0 between commands */
  #argumentsLeft = 0;
  #inName = false;
  #name = 0;
  #inTransaction = false;
  #commandStart: number;
  #border: number;
  #received: number;
  /** the chunks that have bytes after the border */
  #held: Segment[] = [];
  /** the ranges of offsets that are kept and not returned yet */
  #kept: { from: number; to: number }[] = [];

  /** @param offset the source's offset before the first byte; it must lie between commands and outside a transaction */
  constructor(offset: number) {
    this.#commandStart = offset;
    this.#border = offset;
    this.#received = offset;
  }

  /** The source's offset after the last whole command or transaction, kept or dropped. */
  get offset(): number {
    return this.#border;
  }

  /** The size of the incomplete command or transaction that the filter holds back. */
  get heldBytes(): number {
    return this.#received - this.#border;
  }

  /**
   * Reads the next bytes, and returns what they complete. Together, the segments are whole commands and whole
   * transactions. They share memory with the chunks.
   * @throws BrokenStream
   */
  push(chunk: Buffer): Segment[] {
    this.#held.push({ offset: this.#received, data: chunk });
    const before = this.#border;
    this.#scan(chunk, this.#received);
    this.#received += chunk.length;
    return this.#border === before ? [] : this.#release();
  }

  #scan(chunk: Buffer, base: number): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#expects === BODY) {
        const count = Math.min(this.#number, chunk.length - at);
        if (this.#inName) for (let i = at; i < at + count; i++) this.#name = withLetter(this.#name, chunk[i] as number);
        at += count;
        this.#number -= count;
        if (this.#number === 0) this.#expects = BODY_CR;
        continue;
      }
      const byte = chunk[at++] as number;
      if (this.#expects === DIGIT && byte >= ZERO && byte <= NINE) this.#number = this.#number * 10 + byte - ZERO;
      else if (!this.#step(byte, base + at))
        throw new BrokenStream(`the replication stream has no valid command at offset ${base + at - 1}`);
    }
  }

  /** Reads one byte of punctuation, which ends at `offset`. Returns false if it does not belong here. */
  #step(byte: number, offset: number): boolean {
    switch (this.#expects) {
      case MARK:
        // Servers ignore empty lines between commands, and some proxies send them to keep a link alive.
        if (this.#argumentsLeft === 0 && (byte === LF || byte === CR)) {
          this.#commandStart = offset;
          if (!this.#inTransaction) this.#border = offset;
          return true;
        }
        this.#expects = DIGIT;
        return byte === (this.#argumentsLeft === 0 ? STAR : DOLLAR);
      case DIGIT:
        this.#expects = HEADER_END;
        return byte === CR;
      case HEADER_END:
        if (this.#argumentsLeft > 0) {
          if (this.#number > LONGEST_NAME) this.#inName = false;
          this.#expects = BODY;
        } else {
          this.#argumentsLeft = this.#number;
          this.#number = 0;
          this.#name = 0;
          this.#inName = true;
          this.#expects = MARK;
        }
        return byte === LF && this.#argumentsLeft > 0;
      case BODY_CR:
        this.#expects = BODY_LF;
        return byte === CR;
      default:
        if (byte !== LF) return false;
        this.#expects = MARK;
        this.#inName = false;
        if (--this.#argumentsLeft === 0) this.#endCommand(offset);
        return true;
    }
  }

  #endCommand(offset: number): void {
    if (this.#name === MULTI) this.#inTransaction = true;
    if (!DROPPED.has(this.#name)) {
      const last = this.#kept.at(-1);
      if (last?.to === this.#commandStart) last.to = offset;
      else this.#kept.push({ from: this.#commandStart, to: offset });
    }
    if (this.#name === EXEC) this.#inTransaction = false;
    this.#commandStart = offset;
    if (!this.#inTransaction) this.#border = offset;
  }

  /** Returns the kept bytes up to the border, and forgets the chunks before it. */
  #release(): Segment[] {
    const border = this.#border;
    const segments: Segment[] = [];
    let index = 0;
    for (const range of this.#kept) {
      const to = Math.min(range.to, border);
      while (range.from < to) {
        const { offset, data } = this.#held[index] as Segment;
        const end = Math.min(to, offset + data.length);
        if (end <= range.from) index++;
        else {
          segments.push({ offset: range.from, data: data.subarray(range.from - offset, end - offset) });
          range.from = end;
        }
      }
    }
    this.#kept = this.#kept.filter(({ from, to }) => from < to);
    this.#held = this.#held.filter(({ offset, data }) => offset + data.length > border);
    return segments;
  }
}
