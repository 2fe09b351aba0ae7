/**
 * Limits the memory for GET requests. A tenant can have hundreds of groups, and the handlers may read an object of a
 * megabyte for each of these groups at the same time.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { KubeError, TOO_LARGE } from "../error.ts";
import { fewAtOnce, type Wait } from "./few-at-once.ts";

/** A response is large if it exceeds `bytes`. The large reads of one namespace are at least `pauseMs` apart. */
export const LARGE = { bytes: 128 * 1024, pauseMs: 100 } as const;

type Read<T> = (limit: { readonly most?: number }) => Promise<T>;

/**
 * Returns a function that first reads an object with a size limit. If the object is large, the function reads it again
 * without the limit, one object at a time in each namespace.
 */
export function largeReadsInTurns(): <T>(path: string, read: Read<T>, wait: Wait) => Promise<T> {
  const inTurn = fewAtOnce(1);
  return async (path, read, wait) => {
    try {
      return await read({ most: LARGE.bytes });
    } catch (error) {
      if (!(error instanceof KubeError && error.reason === TOO_LARGE)) throw error;
    }
    const namespace = /\/namespaces\/([^/]+)/.exec(path)?.[1] ?? "";
    return await new Promise((resolve, reject) => {
      const readAndPause = async (): Promise<void> => {
        await read({}).then(resolve, reject);
        await sleep(LARGE.pauseMs);
      };
      inTurn(namespace, readAndPause, wait).catch(reject);
    });
  };
}
