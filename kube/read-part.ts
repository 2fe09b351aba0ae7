/** Reads an object without keeping it in memory. */
import type { Kube } from "./client.ts";

/**
 * Reads an object, and returns only what `pick` takes from it. A tenant's object can take megabytes. If an async caller
 * stored the whole object in a variable, the object would stay in memory during each later `await`.
 */
export const readPart = <T, Part>(kube: Kube, path: string, pick: (object: T) => Part): Promise<Part> =>
  kube.get<T>(path).then(pick);
