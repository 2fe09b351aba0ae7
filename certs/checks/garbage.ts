/**
 * Forces a garbage collection after many certificates were parsed. V8 does not know how much memory a parsed
 * certificate holds, so V8 would collect too late.
 */

/** A garbage collection is forced each time the parsed certificates add up to this many bytes. */
const MAX_GARBAGE = 8 * 1024 * 1024;

let garbage = 0;

/** Call this after parsing certificates. `bytes` is the estimated memory of these certificates (costs.ts). */
export function collectParsed(bytes: number): void {
  garbage += bytes;
  if (garbage < MAX_GARBAGE) return;
  garbage = 0;
  globalThis.gc?.();
}
