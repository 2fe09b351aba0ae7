/**
 * Collects the bytes of one JSON answer or watch event, and drops oversized fields as the bytes arrive. An object of
 * 1.5 MB in etcd can take 17 MB as a string, because the API server escapes characters: `<` becomes `\u003c`.
 */

/**
 * Limits in bytes for each top-level field of an object, such as `metadata` or `spec`. The limits leave room for the
 * 256 KiB of annotations that Kubernetes allows, even if JSON must escape a quote at every second character.
 */
export const MAX_BYTES = {
  /** once a top-level field exceeds this size, each further inner field that is larger than `short` is emptied */
  fields: 512 * 1024,
  /** an inner field up to this size stays, even if its top-level field exceeds `fields` */
  short: 1024,
  /** if a top-level field exceeds this size, the whole field is emptied */
  all: 640 * 1024,
} as const;

const [QUOTE, BACKSLASH] = [0x22, 0x5c] as const;
const [OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = [0x5b, 0x5d, 0x7b, 0x7d] as const;

export class AnswerText {
  /** the number of bytes that have arrived, including dropped bytes */
  received = 0;
  readonly #depth: number | undefined;
  readonly #pieces: Buffer[] = [];
  #shortener: Shortener | undefined;

  /** @param depth how deeply the objects are nested (DEPTH in parse.ts); undefined: drop nothing */
  constructor(depth: number | undefined) {
    this.#depth = depth;
  }

  add(piece: Buffer): void {
    this.received += piece.length;
    this.#pieces.push(piece);
    if (this.#depth === undefined || this.received <= MAX_BYTES.fields) return;
    this.#shortener ??= new Shortener(this.#depth);
    for (const waiting of this.#pieces.splice(0)) this.#shortener.add(waiting);
  }

  /** The first bytes as a text. Call it only while `received` is at most `MAX_BYTES.fields`. */
  beginning(bytes: number): string {
    return Buffer.concat(this.#pieces, Math.min(bytes, this.received)).toString();
  }

  /** The collected text. An emptied field is `""`, `[]` or `{}`, as in trim.ts. */
  toString(): string {
    const pieces = this.#pieces;
    return (this.#shortener?.bytes ?? (pieces.length === 1 ? pieces[0] : Buffer.concat(pieces)) ?? "").toString();
  }
}

/** Copies JSON and empties oversized fields. A string counts as one level of nesting, like a list or a map. */
class Shortener {
  readonly #topLevel: number;
  #kept = Buffer.allocUnsafe(2 * MAX_BYTES.fields);
  #length = 0;
  #level = 0;
  #inString = false;
  #isEscaped = false;
  /** offsets in `#kept`: where the values of the current top-level field and of the current inner field begin */
  readonly #starts = { top: 0, inner: 0 };
  /** the level of the field that is being dropped; 0: none */
  #dropping = 0;

  constructor(depth: number) {
    this.#topLevel = depth + 1;
  }

  get bytes(): Buffer {
    return this.#kept.subarray(0, this.#length);
  }

  add(piece: Buffer): void {
    if (this.#length + piece.length > this.#kept.length)
      this.#kept = Buffer.concat([this.bytes], 2 * (this.#length + piece.length));
    for (let at = 0; at < piece.length; at += 1) {
      const code = piece[at] ?? 0;
      const step = this.#step(code);
      this.#level += step;
      if (this.#dropping > this.#level) this.#dropping = 0;
      if (this.#dropping === 0) this.#keep(code, step);
    }
  }

  /** Returns 1 if the byte opens a string, list or map, -1 if it closes one, and 0 otherwise. */
  #step(code: number): number {
    if (this.#inString) {
      this.#inString = code !== QUOTE || this.#isEscaped;
      this.#isEscaped = code === BACKSLASH && !this.#isEscaped;
      return this.#inString ? 0 : -1;
    }
    this.#inString = code === QUOTE;
    if (code === QUOTE || code === OPEN_LIST || code === OPEN_MAP) return 1;
    return code === CLOSE_LIST || code === CLOSE_MAP ? -1 : 0;
  }

  #keep(code: number, step: number): void {
    this.#kept[this.#length] = code;
    this.#length += 1;
    const [top, starts] = [this.#topLevel, this.#starts];
    if (step === 1 && this.#level === top) starts.top = this.#length;
    if (step === 1 && this.#level === top + 1) starts.inner = this.#length;
    if (this.#level < top || this.#length - starts.top <= MAX_BYTES.fields) return;
    if (this.#level > top && this.#length - starts.inner > MAX_BYTES.short) this.#drop(top + 1, starts.inner);
    else if (this.#length - starts.top > MAX_BYTES.all) this.#drop(top, starts.top);
  }

  #drop(level: number, start: number): void {
    this.#dropping = level;
    this.#length = start;
  }
}
