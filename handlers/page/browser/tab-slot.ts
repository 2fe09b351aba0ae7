/**
 * A browser opens at most six connections to one host, and each tab's stream keeps one. With all six in use, no further page
 * would load. So the tabs share fewer slots, which are Web Locks.
 */

const SLOTS = ["a", "b", "c", "d", "e"];
/** A tab that finds no free slot takes this one from another tab. */
const SHARED_SLOT = "e";

/**
 * Resolves when this tab has a slot. Browsers have Web Locks only for loopback and HTTPS, so elsewhere there is no limit.
 * @param onLost called when another tab has taken the slot
 */
export async function takeSlot(onLost: () => void): Promise<void> {
  if (navigator.locks === undefined) return;
  const take = (slot: string, options: LockOptions): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const keep = (lock: Lock | null): Promise<never> | undefined => {
        resolve(lock !== null);
        return lock === null ? undefined : new Promise(() => undefined);
      };
      navigator.locks
        .request(slot, options, keep)
        .catch((error: Error) => (error.name === "AbortError" ? onLost() : reject(error)));
    });
  for (const slot of SLOTS) if (await take(slot, { ifAvailable: true })) return;
  await take(SHARED_SLOT, { steal: true });
}
