/** Waits until all writers write steadily. */
import type { Running } from "./running.ts";

/** A writer is silent if its last acknowledged write is older than this. */
export const SILENT_MS = 2500;
/** Longer than SILENT_MS, because one write proves little: the next one can take a dead connection from the pool. */
const STEADY_MS = 5000;
const POLL_MS = 100;

/** Returns true when every writer has written again, and none was silent for STEADY_MS. Returns false after `withinMs`. */
export async function untilSteady(programs: readonly Pick<Running, "allWroteSince">[], withinMs: number): Promise<boolean> {
  const start = Date.now();
  let steadySince = start;
  for (;;) {
    const now = Date.now();
    if (!programs.every((one) => one.allWroteSince(Math.max(start, now - SILENT_MS)))) steadySince = now;
    if (now - steadySince >= STEADY_MS) return true;
    if (now - start >= withinMs) return false;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
