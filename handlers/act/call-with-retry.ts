/** Repeats a failed command a limited number of times, so that one late answer does no harm. */
import { setTimeout as sleep } from "node:timers/promises";
import { TRANSFER } from "../../model/timing.ts";
import type { Link } from "../redis/link.ts";

const TRIES = 4;

/** Sends a command up to TRIES times. The command must be safe to repeat. Returns whether a try succeeded. */
export async function callWithRetry(link: Link, command: readonly string[]): Promise<boolean> {
  for (let attempt = 0; attempt < TRIES; attempt += 1) {
    try {
      await link.call(command, TRANSFER.answerMs);
      return true;
    } catch {
      await sleep(50 * (attempt + 1));
    }
  }
  return false;
}
