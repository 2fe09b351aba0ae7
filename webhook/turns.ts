/**
 * Limits how many bytes of request bodies are processed at once. A turn is one request's permission to read its body.
 */
import { Pauses } from "./pauses.ts";

export interface Turn {
  /** resolves when the turn begins; undefined if the turn began immediately */
  readonly begun: Promise<void> | undefined;
  /** call it when the work has ended or the caller gave up waiting; calling it again does no harm */
  readonly end: () => void;
}

/** Returns a turn for this many bytes from the caller with this address, for a review of this namespace. */
export type Turns = (bytes: number, address: string, namespace: string) => Turn;

interface Waiting {
  readonly bytes: number;
  readonly begin: () => void;
}

interface Caller {
  /** the bytes of its turns that have begun */
  held: number;
  /** the queue of each namespace, in the order of their next turns; no queue is empty */
  readonly waiting: Map<string, Set<Waiting>>;
}

/**
 * Turns begin while the sum of their bytes is at most `room`. Callers alternate, and so do the namespaces of one
 * caller. The turns of one namespace begin in order of arrival. After `maxDelayMs` the bytes of a slow turn no longer
 * count, so that it does not delay the others.
 * @param share the most bytes for one caller, so that it cannot take all of `room`. A larger turn counts as `share`
 * @param pauses the namespaces whose turns cannot begin now
 */
export function createTurns(room: number, maxDelayMs: number, share: number = room, pauses = new Pauses()): Turns {
  const callers = new Map<string, Caller>();
  let free = room;
  const moveToEnd = (address: string, caller: Caller): void => {
    callers.delete(address);
    callers.set(address, caller);
  };
  const beginTurns = (): void => {
    // If an entry moves to the end of the Map, this loop visits it again. So a caller can begin several turns.
    for (const [address, caller] of callers) {
      const [, queue] = [...caller.waiting].find(([namespace]) => !pauses.has(address, namespace)) ?? [];
      const [next] = queue ?? [];
      if (caller.waiting.size === 0 && caller.held === 0) callers.delete(address);
      if (next === undefined || caller.held + next.bytes > share) continue;
      if (next.bytes > free) return;
      moveToEnd(address, caller);
      next.begin();
    }
  };
  pauses.onEnd(beginTurns);
  return (size, address, namespace) => {
    const bytes = Math.min(size, share);
    const caller = callers.get(address) ?? { held: 0, waiting: new Map() };
    callers.set(address, caller);
    const queue = caller.waiting.get(namespace) ?? new Set<Waiting>();
    caller.waiting.set(namespace, queue);
    const { promise, resolve } = Promise.withResolvers<void>();
    let timer: NodeJS.Timeout | undefined;
    const giveUpRoom = (): void => {
      if (timer === undefined) return;
      clearTimeout(timer);
      timer = undefined;
      free += bytes;
      caller.held -= bytes;
      moveToEnd(address, caller);
      beginTurns();
    };
    const entry: Waiting = {
      bytes,
      begin: () => {
        queue.delete(entry);
        caller.waiting.delete(namespace);
        if (queue.size > 0) caller.waiting.set(namespace, queue);
        free -= bytes;
        caller.held += bytes;
        timer = setTimeout(giveUpRoom, maxDelayMs).unref();
        resolve();
      },
    };
    queue.add(entry);
    beginTurns();
    const end = (): void => {
      if (queue.delete(entry)) {
        if (queue.size === 0) caller.waiting.delete(namespace);
        beginTurns();
      }
      giveUpRoom();
    };
    return { begun: queue.has(entry) ? promise : undefined, end };
  };
}
