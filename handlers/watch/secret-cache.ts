/** With `--watch-secrets`, a Secret is requested again only if a watch of the metadata shows a change (ADR 0089). */
import type { Kube, RequestOptions } from "../../kube/client.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { ObjectWatch } from "../../kube/watch.ts";
import { sizeOf } from "../../model/size.ts";

const SECRET = /^\/api\/v1\/namespaces\/([^/]+)\/secrets\/([^/]+)$/;
/** A larger Secret is not cached: a tenant can make each Secret a megabyte large. */
const MOST_BYTES = 16 * 1024;
/** The limit for all cached Secrets together. The oldest ones leave the cache, and are requested again. */
const ALL_BYTES = 8 * 1024 * 1024;
/** The cache is not used if the watch has been silent for this long. A working watch gets a bookmark every minute. */
const SILENT_MS = 65_000;

/**
 * Returns a client whose `get` answers from memory for a Secret that has not changed.
 * @param term changes when this process becomes the leader. Each Secret is then requested again, because the watch may
 *   be behind what the former leader has read
 * @param isComplete whether all Secrets of the namespace fit into the memory budget of the watch
 */
export function withSecretCache(
  kube: Kube,
  watch: Pick<ObjectWatch<KubeObject>, "items" | "lastEventAt">,
  term: () => number,
  isComplete: (namespace: string) => boolean,
): Kube {
  // The cached Secrets, by API path. The watch creates a new object for each version of a Secret. So a Secret is
  // unchanged while the watch still has the object in `watched`.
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
    if (secret.metadata?.resourceVersion !== watched.metadata?.resourceVersion || size > MOST_BYTES) return secret as T;
    // Another request for this Secret may have ended meanwhile.
    forget(path);
    kept.set(path, { watched, secret, term: now });
    bytes += size;
    for (const oldest of kept.keys()) {
      if (bytes <= ALL_BYTES) break;
      forget(oldest);
    }
    return secret as T;
  };
  return { ...kube, get };
}
