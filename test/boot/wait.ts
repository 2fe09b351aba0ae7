/** Waits for real processes, with a time limit. */

/**
 * Calls `probe` until it returns something other than `undefined` and `false`, and returns this value. Rejects after
 * `ms`, or if `probe` rejects.
 */
export async function until<T>(what: string, probe: () => Promise<T | undefined | false>, ms = 30_000): Promise<T> {
  const end = Date.now() + ms;
  for (;;) {
    const value = await probe();
    if (value !== undefined && value !== false) return value;
    if (Date.now() > end) throw new Error(`not seen within ${ms} ms: ${what}`);
    await pause(50);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * Tests expect a boot script to give up within this time, in ms. A script with a broken timeout would need 25 s or
 * more.
 */
export const STUCK_MS = 15_000;

/**
 * Waits until each of these servers has the key. `WAIT` does not help here: it covers only the writes of its own
 * connection, and a test opens a new connection for each command.
 */
export async function untilKey(pods: readonly { call(...words: string[]): Promise<string[]> }[], key: string): Promise<void> {
  for (const pod of pods) await until(`the key ${key}`, async () => (await pod.call("exists", key))[0] === "1");
}
