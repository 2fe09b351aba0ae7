/** Starts the garbage collector when needed, because V8 does not know how much memory parsed certificates hold. */

/** How many bytes of unused certificates may wait for the garbage collector. */
const MOST_GARBAGE = 8 * 1024 * 1024;

let garbage = 0;

/** Call this whenever certificates are parsed, with their memory in bytes (costs.ts). */
export function collectParsed(bytes: number): void {
  garbage += bytes;
  if (garbage < MOST_GARBAGE) return;
  garbage = 0;
  globalThis.gc?.();
}
