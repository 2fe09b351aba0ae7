/**
 * Pure functions that empty oversized lists, maps and keys in a JSON text before it is parsed. One Kubernetes object
 * can have so many keys, or such long keys, that JSON.parse blocks the event loop for a second.
 */

const [QUOTE, COMMA, BACKSLASH] = [0x22, 0x2c, 0x5c] as const;
const [OPEN_LIST, CLOSE_LIST, OPEN_MAP, CLOSE_MAP] = [0x5b, 0x5d, 0x7b, 0x7d] as const;
/** A list or map with fewer values than this is never removed. */
const SHORT = 100;

export interface Scanned {
  /** the approximate number of values in the text, at all depths */
  readonly values: number;
  /** whether the scanned text has a key that `withoutLongKeys` would replace */
  readonly hasLongKey: boolean;
}

/** Calls `visit` for each list and map at this depth; the outermost list or map has depth 1. */
export function scan(text: string, depth: number, visit: (start: number, end: number, values: number) => void): Scanned {
  let [level, values, start, before, hasLongKey] = [0, 0, 0, 0, false];
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) {
      const end = endOfString(text, at);
      hasLongKey ||= isLongKey(text, at, end + 1);
      at = end;
    } else if (code === COMMA) values += 1;
    else if (code === OPEN_LIST || code === OPEN_MAP) {
      level += 1;
      if (level === depth) [start, before] = [at, values];
      values += 1;
    } else if (code === CLOSE_LIST || code === CLOSE_MAP) {
      if (level === depth) visit(start, at + 1, values - before);
      level -= 1;
    }
  }
  return { values, hasLongKey };
}

/** A part of a JSON string. The limit of 256 escapes bounds the memory that V8 keeps for backtracking. */
const PART_OF_STRING = /[^"\\]*(?:\\.[^"\\]*){0,256}/sy;

/** The position of the quote that ends the string which begins at `start`. */
function endOfString(text: string, start: number): number {
  const quote = text.indexOf('"', start + 1);
  if (quote < 0) return text.length;
  if (text.charCodeAt(quote - 1) !== BACKSLASH) return quote;
  let at = start + 1;
  while (at < text.length - 1 && text.charCodeAt(at) !== QUOTE) {
    PART_OF_STRING.lastIndex = at;
    PART_OF_STRING.test(text);
    at = PART_OF_STRING.lastIndex;
  }
  return at;
}

/**
 * The maximum length of a key, in characters. The limit prevents hash collisions that slow down parsing: V8 hashes a
 * string of more than 16,383 characters only by its length.
 */
const MAX_JSON_KEY_LENGTH = 16_000;
const COLON = /\s*:/y;

/** Whether the quoted string `text.slice(start, end)` is a key and is longer than MAX_JSON_KEY_LENGTH. */
function isLongKey(text: string, start: number, end: number): boolean {
  if (end - start <= MAX_JSON_KEY_LENGTH) return false;
  COLON.lastIndex = end;
  return COLON.test(text);
}

/**
 * A fast pre-check for strings longer than MAX_JSON_KEY_LENGTH. Splits the text into windows of about half that length,
 * and looks for a window without an unescaped quote. Every overlong string contains at least one whole window.
 */
function mayHaveLongString(text: string): boolean {
  const window = MAX_JSON_KEY_LENGTH / 2 - 2;
  for (let start = 0; start + window <= text.length; start += window) {
    let quote = text.indexOf('"', start);
    while (quote > 0 && quote < start + window && text.charCodeAt(quote - 1) === BACKSLASH) quote = text.indexOf('"', quote + 1);
    if (quote < 0 || quote >= start + window) return true;
  }
  return false;
}

/** Replaces each key that is longer than MAX_JSON_KEY_LENGTH with an empty key. */
export function withoutLongKeys(text: string): string {
  if (!mayHaveLongString(text)) return text;
  let [done, from] = ["", 0];
  for (let start = text.indexOf('"'); start >= 0 && start < text.length - MAX_JSON_KEY_LENGTH; ) {
    const end = endOfString(text, start) + 1;
    if (isLongKey(text, start, end)) [done, from] = [`${done}${text.slice(from, start)}""`, end];
    start = text.indexOf('"', end);
  }
  return done + text.slice(from);
}

/** Parses untrusted JSON. Replaces each overlong key with "". Throws a SyntaxError for invalid JSON. */
export const parseJson = (text: string): unknown => JSON.parse(withoutLongKeys(text));

/**
 * Whether the text may have more than `most` values. Counts all commas and opening brackets, even inside strings, so
 * the count can be too high. This function is several times faster than `scan`.
 */
export function mayHaveMoreValues(text: string, most: number): boolean {
  if (text.length <= most) return false;
  let count = 0;
  for (const mark of ",[{")
    for (let at = text.indexOf(mark); at >= 0 && count <= most; at = text.indexOf(mark, at + 1)) count += 1;
  return count > most;
}

/** The shortened text, and the number of values that remain in it. */
export interface Shortened extends Scanned {
  readonly text: string;
}

/**
 * Replaces the oversized lists and maps at nesting level `depth`. A list or map with fewer than SHORT values is always
 * kept.
 * @param most limits on the number of values: `each` for one list or map, `all` for the total that is kept
 * @param replacement the JSON text for each oversized list or map; default: an empty list or map
 */
export function withoutLongValues(
  text: string,
  depth: number,
  most: { readonly each: number; readonly all: number },
  replacement?: string,
): Shortened {
  let [done, from, kept, removed] = ["", 0, 0, 0];
  const { values: all, hasLongKey } = scan(text, depth, (start, end, values) => {
    if (values < SHORT || (values <= most.each && kept + values <= most.all)) {
      kept += values;
      return;
    }
    done += text.slice(from, start) + (replacement ?? (text[start] === "[" ? "[]" : "{}"));
    from = end;
    removed += values;
  });
  return { text: done + text.slice(from), values: all - removed, hasLongKey };
}

/** Like `parseJson`, but returns undefined for a text that is missing or no JSON. */
export function jsonIn(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : parseJson(text);
  } catch {
    return undefined;
  }
}
