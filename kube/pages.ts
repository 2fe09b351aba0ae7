import type { Kube, Query, RequestOptions } from "./client.ts";
import { KubeError, TOO_LARGE } from "./error.ts";
import { trim } from "./trim.ts";
import type { KubeList, KubeObject } from "./types.ts";

/**
 * The most bytes in a page. A page with only one object has no limit. A parsed page takes up to 20 times as much
 * memory as its text.
 */
const MOST = 2 * 1024 * 1024;

/**
 * Reads a list page by page. A tenant can make each object a megabyte large, so the caller should trim each page before
 * it reads the next. If a page is too large, the next try asks for fewer objects. Throws if a page repeats.
 * @param size the most objects in a page. After each page that fits, the number doubles again, up to `size`
 */
export async function* pagesOf<T>(kube: Kube, path: string, size: number, options: RequestOptions): AsyncGenerator<KubeList<T>> {
  let limit = size;
  let next: string | undefined;
  const usedTokens = new Set<string>();
  for (;;) {
    let page: KubeList<T>;
    try {
      const most = limit > 1 ? { most: MOST } : {};
      page = await kube.list<T>(path, { ...options, ...most, query: { ...options.query, limit, continue: next } });
    } catch (error) {
      if (!(error instanceof KubeError && error.reason === TOO_LARGE)) throw error;
      limit = Math.ceil(limit / 4);
      continue;
    }
    yield page;
    limit = Math.min(size, limit * 2);
    next = page.metadata?.continue;
    if (!next) return;
    // The `continue` token contains the name of the page's last object. If that name has invalid UTF-8, the token holds
    // an altered name, which can lead back to an earlier page.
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
  for await (const { items } of pagesOf<T>(kube, path, 250, { query }))
    for (const object of items.filter(isWanted)) {
      trim(object, { keepManagedFields: false });
      kept.push(object);
    }
  return kept;
}
