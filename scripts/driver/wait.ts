/** Waits for conditions, with a time limit and with progress messages. */
import { stderr } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../model/text/error.ts";

/** The delay before the first progress message, in ms. Further messages follow every SAY_EVERY_MS. */
const SAY_AFTER_MS = 3000;
const SAY_EVERY_MS = 10_000;
/** The pause in ms between two tries. It grows during a long wait, because each try costs the API server CPU time. */
const pauseAfter = (waitedMs: number): number => Math.min(100 + waitedMs / 15, 500);

/** Prints one line of progress. */
export function say(text: string): void {
  stderr.write(`  ${text}\n`);
}

/**
 * Calls `ask` until it succeeds. An error from `ask` means "not yet", and its message says what is missing. After
 * `withinMs`, this function throws an error that includes the last message.
 */
export async function waitUntil<T>(what: string, withinMs: number, ask: () => Promise<T>): Promise<T> {
  const start = performance.now();
  let tellAt = start + SAY_AFTER_MS;
  for (;;) {
    let problem: string;
    try {
      return await ask();
    } catch (error) {
      problem = messageOf(error);
    }
    const now = performance.now();
    if (now - start > withinMs) throw new Error(`waited ${Math.round(withinMs / 1000)} s for ${what}: ${problem}`);
    if (now > tellAt) {
      tellAt = now + SAY_EVERY_MS;
      say(`waiting for ${what} (${Math.round((now - start) / 1000)} s): ${problem}`);
    }
    await sleep(pauseAfter(now - start));
  }
}
