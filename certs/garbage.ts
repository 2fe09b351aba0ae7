/** Starts the garbage collector when needed, because V8 does not know how much memory parsed certificates hold. */
import { BYTES_PER_CHARACTER } from "./costs.ts";

/** How many bytes of unused certificates may wait for the garbage collector. */
const MOST_GARBAGE = 8 * 1024 * 1024;

let garbage = 0;

/** Call this whenever certificates of this many characters are parsed. */
export function collectParsed(characters: number): void {
  garbage += BYTES_PER_CHARACTER * characters;
  if (garbage < MOST_GARBAGE) return;
  garbage = 0;
  globalThis.gc?.();
}
