/** Reads an object without keeping it in memory. */
import type { Kube } from "./client.ts";

/**
 * Reads an object, and returns only what `pick` takes from it. A tenant's object can take megabytes. A variable of an
 * async function would keep the object in memory while the next request waits in a queue.
 */
export const readPart = <T, Part>(kube: Kube, path: string, pick: (object: T) => Part): Promise<Part> =>
  kube.get<T>(path).then(pick);
