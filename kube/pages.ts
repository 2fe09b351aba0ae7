import type { Kube, Query, RequestOptions } from "./client.ts";
import { KubeError, TOO_LARGE } from "./error.ts";
import { trim } from "./limits/trim.ts";
import type { KubeList, KubeObject } from "./types.ts";

/** The maximum size of a page. It does not apply to a request for a single object (`limit` is 1). */
const MAX_PAGE_BYTES = 2 * 1024 * 1024;

/**
 * Reads a list page by page, and yields the metadata of each page. Retries an oversized page with a lower `limit`, and
 * doubles `limit` again after each page that fits. Throws if a page repeats.
 * @param size the maximum number of objects in a page
 * @param visit gets each object as soon as it is parsed. It must keep only what it needs: an object can take megabytes
 */
export async function* pagesOf<T>(
  kube: Kube,
  path: string,
  size: number,
  options: RequestOptions,
  visit: (object: T) => void,
): AsyncGenerator<KubeList<T>["metadata"]> {
  const onItem = visit as (object: unknown) => void;
  let limit = size;
  let next: string | undefined;
  const usedTokens = new Set<string>();
  for (;;) {
    let page: KubeList<T>;
    try {
      const most = limit > 1 ? { most: MAX_PAGE_BYTES } : {};
      page = await kube.list<T>(path, { ...options, ...most, onItem, query: { ...options.query, limit, continue: next } });
    } catch (error) {
      if (!(error instanceof KubeError && error.reason === TOO_LARGE)) throw error;
      limit = Math.ceil(limit / 4);
      continue;
    }
    for (const object of page.items.splice(0)) visit(object);
    yield page.metadata;
    limit = Math.min(size, limit * 2);
    next = page.metadata?.continue;
    if (!next) return;
    // Prevent an endless loop. The `continue` token contains the name of the page's last object. Invalid UTF-8 in that
    // name corrupts the token, which can then point to an earlier page.
    if (usedTokens.has(next)) throw new Error(`the list of ${path} repeats a page: look for an object with an invalid name`);
    usedTokens.add(next);
  }
}

/** Reads a whole list in pages. Keeps only the objects that `isWanted` accepts, and trims them (trim.ts). */
export async function listTrimmed<T extends KubeObject>(
  kube: Kube,
  path: string,
  query: Query,
  isWanted: (object: T) => boolean = () => true,
): Promise<T[]> {
  const kept: T[] = [];
  const visit = (object: T): void => {
    if (!isWanted(object)) return;
    trim(object, { keepManagedFields: false });
    kept.push(object);
  };
  for await (const _ of pagesOf(kube, path, 250, { query }, visit));
  return kept;
}
