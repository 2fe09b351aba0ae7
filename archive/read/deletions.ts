/** Finds when keys were deleted or overwritten, in the commands of an archive. It keeps no value. Pure. */

export type Effect = "flushed" | "deleted" | "expired" | "overwritten";

/** Equal commands that follow each other closely. */
export interface Burst {
  readonly effect: Effect;
  readonly command: string;
  readonly from: number;
  until: number;
  keys: number;
}

const BURST_GAP_MS = 2000;
/** The archiver's clock is that of another node than the master's. */
const SKEW_MS = 1000;

type Words = readonly string[];
const first = (words: Words): Words => words.slice(1, 2);
const second = (words: Words): Words => words.slice(2, 3);
const all = (words: Words): Words => words.slice(1);

/** The keys whose value a command ends. A master sends SETEX and GETSET as SET, and GETDEL as DEL. */
const ENDS: ReadonlyMap<string, readonly [Effect, (words: Words) => Words][]> = new Map<
  string,
  [Effect, (words: Words) => Words][]
>([
  ...["DEL", "UNLINK"].map((name): [string, [Effect, typeof all][]] => [name, [["deleted", all]]]),
  ...["SET", "SETEX", "PSETEX", "GETSET", "RESTORE"].map((name): [string, [Effect, typeof all][]] => [
    name,
    [["overwritten", first]],
  ]),
  ["MSET", [["overwritten", (words) => words.filter((_, at) => at % 2 === 1)]]],
  ["COPY", [["overwritten", second]]],
  ["MOVE", [["deleted", first]]],
  [
    "RENAME",
    [
      ["deleted", first],
      ["overwritten", second],
    ],
  ],
]);

export class Deletions {
  readonly bursts: Burst[] = [];
  readonly #patterns: readonly RegExp[];
  readonly #since: number;
  readonly #open = new Map<string, Burst>();
  /** of the matching keys, as far as the commands have shown it */
  readonly #expiresAt = new Map<string, number>();

  constructor(patterns: readonly string[], since: number) {
    this.#patterns = patterns.map(globAsRegExp);
    this.#since = since;
  }

  /** @param words in latin1, so that each byte is a character */
  add(words: Words, at: number): void {
    const command = (words[0] ?? "").toUpperCase();
    if (command === "FLUSHALL" || command === "FLUSHDB") this.#count("flushed", command, at, 0);
    const ends =
      ENDS.get(command) ?? (/^[SZ](UNION|INTER|DIFF|RANGE)STORE$/.test(command) ? [["overwritten", first] as const] : []);
    for (const [effect, keysOf] of ends)
      for (const key of keysOf(words).filter((one) => this.#matches(one))) {
        // A master sends an expiry, and an eviction, as the DEL or UNLINK of one key.
        const hasExpired = effect === "deleted" && words.length === 2 && (this.#expiresAt.get(key) ?? Infinity) <= at + SKEW_MS;
        this.#expiresAt.delete(key);
        this.#count(hasExpired ? "expired" : effect, command, at, 1);
      }
    const [, key = ""] = words;
    const expiry = command === "PEXPIREAT" ? words[2] : command === "SET" && words[3] === "PXAT" ? words[4] : undefined;
    if (expiry !== undefined && this.#matches(key)) this.#expiresAt.set(key, Number(expiry));
  }

  #matches(key: string): boolean {
    return this.#patterns.some((pattern) => pattern.test(key));
  }

  #count(effect: Effect, command: string, at: number, keys: number): void {
    if (at < this.#since) return;
    const open = this.#open.get(effect + command);
    const burst =
      open !== undefined && at - open.until <= BURST_GAP_MS ? open : { effect, command, from: at, until: at, keys: 0 };
    if (burst !== open) this.bursts.push(burst);
    this.#open.set(effect + command, burst);
    burst.until = at;
    burst.keys += keys;
  }
}

/** The pattern of SCAN, for a key in latin1. */
export function globAsRegExp(glob: string): RegExp {
  const literal = (text: string): string =>
    `\\x${text
      .charCodeAt(text.length - 1)
      .toString(16)
      .padStart(2, "0")}`;
  const member = (_: string, from: string, to = from): string => [literal(from), literal(to)].sort().join("-");
  const source = Buffer.from(glob)
    .toString("latin1")
    .replace(/\[(\^?)((?:\\.|[^\]])*)\]?|\*+|\\.|./gs, (token, not: string | undefined, members: string) => {
      if (not !== undefined) return `[${not}${members.replace(/(\\.|.)(?:-(.))?/gs, member)}]`;
      return token.startsWith("*") ? ".*" : token === "?" ? "." : literal(token);
    });
  return new RegExp(`^${source}$`, "s");
}

/** Longer words are values. They are skipped without being joined. */
const LONGEST_WORD = 65_536;

/** Returns a function that takes the next bytes of a stream of commands, and returns the commands that they complete. */
export function commandSplitter(): (data: Buffer) => Words[] {
  let [text, skip, count] = ["", 0, 0];
  let words: string[] = [];
  return (data) => {
    const commands: Words[] = [];
    text += data.toString("latin1", Math.min(skip, data.length));
    skip = Math.max(0, skip - data.length);
    let at = 0;
    for (let end = text.indexOf("\r\n"); end >= 0; end = text.indexOf("\r\n", at)) {
      const length = Number(text.slice(at + 1, end));
      const next = end + 2 + (count === 0 ? 0 : length + 2);
      if (next > text.length && length <= LONGEST_WORD) break;
      if (count === 0) count = length;
      else if (words.push(length <= LONGEST_WORD ? text.slice(end + 2, next - 2) : "") === count) {
        commands.push(words);
        [words, count] = [[], 0];
      }
      [skip, at] = [Math.max(0, next - text.length), next];
    }
    text = text.slice(at);
    return commands;
  };
}
