/**
 * Memoizes the function `read`, so that it runs once per object. The objects must be immutable, like the objects from a
 * Kubernetes watch (kube/store.ts). The cache does not prevent their garbage collection.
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

/**
 * Like `readOnce`, but caches only the last result. This is faster for short-lived objects. Unlike `readOnce`, the
 * cache keeps the last object in memory.
 */
export function readLast<T extends object, R>(read: (object: T) => R): (object: T) => R {
  let last: { readonly object: T; readonly result: R } | undefined;
  return (object) => {
    if (last?.object !== object) last = { object, result: read(object) };
    return last.result;
  };
}

/** Memoizes the function `read`. The cached result is valid until `version()` returns another number. */
export function memoizeByVersion<R>(version: () => number, read: () => R): () => R {
  let last: { readonly version: number; readonly result: R } | undefined;
  return () => {
    const now = version();
    if (last?.version !== now) last = { version: now, result: read() };
    return last.result;
  };
}
