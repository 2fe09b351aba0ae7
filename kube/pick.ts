/** Copies chosen fields of an object, so that the other fields do not stay in memory. Pure. */

/**
 * Describes which fields of T to keep. The description `true` keeps the whole value. For an array, the description
 * applies to each element.
 */
export type Fields<T> =
  | true
  | (T extends readonly (infer E)[] ? Fields<E> : { readonly [K in keyof T]?: Fields<NonNullable<T[K]>> });

function copy(value: unknown, fields: unknown): unknown {
  if (typeof fields !== "object" || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => copy(one, fields));
  const kept: Record<string, unknown> = {};
  for (const key in fields) {
    const found: unknown = Reflect.get(value, key);
    if (found !== undefined) kept[key] = copy(found, Reflect.get(fields, key));
  }
  return kept;
}

export const pick = <T>(object: T, fields: Fields<NoInfer<T>>): T => copy(object, fields) as T;

export const METADATA = { name: true, namespace: true, uid: true, resourceVersion: true, labels: true } as const;
