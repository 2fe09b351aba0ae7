/** Limits the memory for GET requests: hundreds of a tenant's groups may each request a megabyte at the same time. */
import { setTimeout as sleep } from "node:timers/promises";
import { KubeError, TOO_LARGE } from "./error.ts";

/** An answer with more than `characters` is large. Between two large reads in one namespace there is a pause. */
export const LARGE = { characters: 128 * 1024, pauseMs: 100 } as const;

type Read<T> = (limit: { readonly most?: number }) => Promise<T>;

/** Returns a function that reads usual objects at once, and the large objects of a namespace one after the other. */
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
