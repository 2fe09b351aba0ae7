/**
 * Limits how many bytes of request bodies are processed at once. A turn is one request's permission to read its body.
 */

export interface Turn {
  /** resolves when the turn begins; undefined if the turn began immediately */
  readonly begun: Promise<void> | undefined;
  /** call it when the work has ended or the caller gave up waiting; calling it again does no harm */
  readonly end: () => void;
}

/** Returns a turn for this many bytes from the caller with this address. */
export type Turns = (bytes: number, address: string) => Turn;

interface Waiting {
  readonly bytes: number;
  readonly begin: () => void;
}

interface Caller {
  /** the bytes of its turns that have begun */
  held: number;
  readonly waiting: Set<Waiting>;
}

/**
 * Turns begin while the sum of their bytes is at most `room`. Callers alternate, and the turns of one caller begin in
 * order of arrival. After `patienceMs` the bytes of a slow turn no longer count, so that it does not delay the others.
 * @param share the most bytes for one caller, so that no pod can take all of `room`. A larger turn counts as `share`
 */
export function createTurns(room: number, patienceMs: number, share: number = room): Turns {
  const callers = new Map<string, Caller>();
  let free = room;
  const moveToEnd = (address: string, caller: Caller): void => {
    callers.delete(address);
    callers.set(address, caller);
  };
  const beginTurns = (): void => {
    // If an entry moves to the end of the Map, this loop visits it again. So a caller can begin several turns.
    for (const [address, caller] of callers) {
      const [next] = caller.waiting;
      if (next === undefined && caller.held === 0) callers.delete(address);
      if (next === undefined || caller.held + next.bytes > share) continue;
      if (next.bytes > free) return;
      caller.waiting.delete(next);
      moveToEnd(address, caller);
      next.begin();
    }
  };
  return (size, address) => {
    const bytes = Math.min(size, share);
    const caller = callers.get(address) ?? { held: 0, waiting: new Set() };
    callers.set(address, caller);
    const { promise, resolve } = Promise.withResolvers<void>();
    let patience: NodeJS.Timeout | undefined;
    const giveUpRoom = (): void => {
      if (patience === undefined) return;
      clearTimeout(patience);
      patience = undefined;
      free += bytes;
      caller.held -= bytes;
      moveToEnd(address, caller);
      beginTurns();
    };
    const entry: Waiting = {
      bytes,
      begin: () => {
        free -= bytes;
        caller.held += bytes;
        patience = setTimeout(giveUpRoom, patienceMs).unref();
        resolve();
      },
    };
    caller.waiting.add(entry);
    beginTurns();
    const end = (): void => {
      if (caller.waiting.delete(entry)) beginTurns();
      giveUpRoom();
    };
    return { begun: caller.waiting.has(entry) ? promise : undefined, end };
  };
}
