/** Measures how long a group takes to become whole (fully healthy) again after faults (INV3 in bench/README.md). */

import { messageOf } from "../../model/text/error.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { CONVERGED_MS } from "./judge.ts";

/**
 * How long to keep waiting after the CONVERGED_MS timeout, in ms. The run has already failed, but the log shows whether
 * the group recovers later.
 */
const LATER_MS = 120_000;

/**
 * Returns the time until the group was whole, in ms. On a timeout, returns the error message in `missing` instead.
 * @param check rejects while the group is not whole
 */
export async function converged(
  group: string,
  check: () => Promise<void>,
): Promise<{ convergedMs: number | undefined; missing: string | undefined }> {
  const start = performance.now();
  try {
    await waitUntil(`${group}: a whole group`, CONVERGED_MS, check);
    return { convergedMs: Math.round(performance.now() - start), missing: undefined };
  } catch (error) {
    await waitUntil(`${group}: a whole group, too late`, LATER_MS, check).catch(() => undefined);
    return { convergedMs: undefined, missing: messageOf(error) };
  }
}
