/**
 * Returns `read` with a cache, so that each object is read once. Use it only for objects that never change in place,
 * such as the objects of a watch (kube/store.ts). The cache does not prevent their garbage collection.
 */
export function readOnce<T extends object, R>(read: (object: T) => R): (object: T) => R {
  const cache = new WeakMap<T, { readonly result: R }>();
  return (object) => {
    const cached = cache.get(object);
    if (cached !== undefined) return cached.result;
    const result = read(object);
    cache.set(object, { result });
    return result;
  };
}

/** Like `readOnce`, but keeps only the last object. That is faster for objects that live for one round only. */
export function readLast<T extends object, R>(read: (object: T) => R): (object: T) => R {
  let last: { readonly object: T; readonly result: R } | undefined;
  return (object) => {
    if (last?.object !== object) last = { object, result: read(object) };
    return last.result;
  };
}

/** Returns `read` with a cache. `read` runs again only after the result of `version` has changed. */
export function readAgain<R>(version: () => number, read: () => R): () => R {
  let last: { readonly version: number; readonly result: R } | undefined;
  return () => {
    const now = version();
    if (last?.version !== now) last = { version: now, result: read() };
    return last.result;
  };
}
