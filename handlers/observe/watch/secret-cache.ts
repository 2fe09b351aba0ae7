/** Caches Secrets for `--watch-secrets` (docs/design/kubernetes.md). A watch of their metadata shows when a cached Secret is stale. */
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import type { KubeObject } from "../../../kube/types.ts";
import type { ObjectWatch } from "../../../kube/watch.ts";
import { sizeOf } from "../../../model/limits/size.ts";

const SECRET = /^\/api\/v1\/namespaces\/([^/]+)\/secrets\/([^/]+)$/;
/** The maximum size of a cached Secret. A tenant can create Secrets of a megabyte each. */
const MAX_BYTES = 16 * 1024;
/** The maximum total size of the cache. Above this size, the oldest Secrets are evicted. */
const MAX_CACHE_BYTES = 8 * 1024 * 1024;
/** The cache is not used if the watch has been silent for this long. A working watch gets a bookmark every minute. */
const SILENT_MS = 65_000;

/**
 * Returns a client whose `get` answers from the cache for a Secret that has not changed.
 * @param term returns a number that changes when this process becomes the leader. A change invalidates the cache,
 *   because the former leader may have read newer Secrets than this watch has seen
 * @param isComplete whether all Secrets of the namespace fit into the memory budget of the watch
 */
export function withSecretCache(
  kube: Kube,
  watch: Pick<ObjectWatch<KubeObject>, "items" | "lastEventAt">,
  term: () => number,
  isComplete: (namespace: string) => boolean,
): Kube {
  // The cached Secrets, by API path. `watched` is the watch's object for the Secret at the time of caching. The watch
  // replaces its object at each change, so a comparison by identity detects a stale entry.
  const kept = new Map<string, { readonly watched: KubeObject; readonly secret: KubeObject; readonly term: number }>();
  let bytes = 0;
  const forget = (path: string): void => {
    const entry = kept.get(path);
    if (entry !== undefined) bytes -= sizeOf(entry.secret);
    kept.delete(path);
  };
  const get = async <T>(path: string, options?: RequestOptions): Promise<T> => {
    const [, namespace, name] = SECRET.exec(path) ?? [];
    const watched = namespace === undefined || !isComplete(namespace) ? undefined : watch.items().get(`${namespace}/${name}`);
    const [last, now] = [kept.get(path), term()];
    if (last?.term === now && last.watched === watched && performance.now() - watch.lastEventAt < SILENT_MS)
      return last.secret as T;
    forget(path);
    if (watched === undefined) return await kube.get<T>(path, options);
    const secret = await kube.get<KubeObject>(path, options);
    const size = sizeOf(secret);
    if (secret.metadata?.resourceVersion !== watched.metadata?.resourceVersion || size > MAX_BYTES) return secret as T;
    // A concurrent request may have cached this Secret meanwhile. Remove that entry, so that its bytes count only once.
    forget(path);
    kept.set(path, { watched, secret, term: now });
    bytes += size;
    for (const oldest of kept.keys()) {
      if (bytes <= MAX_CACHE_BYTES) break;
      forget(oldest);
    }
    return secret as T;
  };
  return { ...kube, get };
}
