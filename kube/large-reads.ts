/**
 * Limits the memory for GET requests. A tenant can have hundreds of groups, and the handlers may read an object of a
 * megabyte for each of these groups at the same time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { KubeError, TOO_LARGE } from "./error.ts";

/** An answer longer than `characters` is large. After a large read, the next one in that namespace waits `pauseMs`. */
export const LARGE = { characters: 128 * 1024, pauseMs: 100 } as const;

type Read<T> = (limit: { readonly most?: number }) => Promise<T>;

/**
 * Returns a function that first reads an object with a size limit. If the object is large, the function reads it again
 * without the limit, one object at a time in each namespace.
 */
export function largeReadsInTurns(): <T>(path: string, read: Read<T>) => Promise<T> {
  const turns = new Map<string, Promise<void>>();
  const pause = (): Promise<void> => sleep(LARGE.pauseMs);
  return async (path, read) => {
    try {
      return await read({ most: LARGE.characters });
    } catch (error) {
      if (!(error instanceof KubeError && error.reason === TOO_LARGE)) throw error;
    }
    const namespace = /\/namespaces\/([^/]+)/.exec(path)?.[1] ?? "";
    const answer = Promise.resolve(turns.get(namespace)).then(() => read({}));
    const turn: Promise<void> = answer.then(pause, pause).then(() => {
      if (turns.get(namespace) === turn) turns.delete(namespace);
    });
    turns.set(namespace, turn);
    return answer;
  };
}
