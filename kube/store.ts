/** Caches the objects of one watch. List responses and watch events update the cache. This file does no I/O. */

import { type KubeList, type KubeObject, keyOf } from "./types.ts";

export type Change = "ADDED" | "MODIFIED" | "DELETED";

/** Returns the objects that have this index key, in the order in which they got the key. */
export type Index<T> = (key: string) => readonly T[];

export interface Store<T> {
  /** Adds an index. When an object changes, the store updates that object's entry before it calls `onChange`. */
  indexBy(indexKey: (object: T) => string): Index<T>;
  readonly items: ReadonlyMap<string, T>;
  /** Applies one event of a watch. An added or modified object never replaces a newer version. */
  apply(type: Change, object: T): void;
  /**
   * Updates a stored object with a newer version from outside the watch, such as the answer to a write. Ignores an
   * unknown object, because the watch may already have reported its deletion.
   */
  learn(object: T): void;
  /** Replaces all objects with a complete list. Call it only while the watch's stream is not running. */
  replace(list: KubeList<T>): void;
  /**
   * Merges a list into the store while the watch is running. The newer version of each object wins. Call this method
   * before the list request: the store starts to track deletions, so that the list cannot restore a deleted object.
   * Then call the returned function with the response, or with undefined if the request failed.
   */
  beginMerge(): (list: KubeList<T> | undefined) => void;
}

/** Creates an empty store. The store calls `onChange` for each added, modified or deleted object, in order. */
export function createStore<T extends KubeObject>(onChange: (type: Change, object: T) => void): Store<T> {
  const items = new Map<string, T>();
  /**
   * Records the deletions that the watch reports while a list request is pending. Maps the key of each deleted object
   * to the resourceVersion of its deletion. undefined: no list request is pending.
   */
  let deleted: Map<string, bigint> | undefined;

  const indexes: ((key: string, before: T | undefined, after: T | undefined) => void)[] = [];

  function indexBy(indexKey: (object: T) => string): Index<T> {
    const found = new Map<string, Map<string, T>>();
    const update = (key: string, before: T | undefined, after: T | undefined): void => {
      const [from, to] = [before && indexKey(before), after && indexKey(after)];
      if (from !== undefined && from !== to) {
        found.get(from)?.delete(key);
        if (found.get(from)?.size === 0) found.delete(from);
      }
      if (to !== undefined && after !== undefined) found.set(to, (found.get(to) ?? new Map<string, T>()).set(key, after));
    };
    for (const [key, object] of items) update(key, undefined, object);
    indexes.push(update);
    return (wanted) => [...(found.get(wanted)?.values() ?? [])];
  }

  function put(key: string, object: T): void {
    const before = items.get(key);
    if (before && before.metadata?.resourceVersion === object.metadata?.resourceVersion) return;
    items.set(key, object);
    for (const update of indexes) update(key, before, object);
    onChange(before ? "MODIFIED" : "ADDED", object);
  }

  function drop(key: string, last: T): void {
    deleted?.set(key, versionOf(last));
    for (const update of indexes) update(key, items.get(key), undefined);
    if (items.delete(key)) onChange("DELETED", last);
  }

  return {
    items,
    indexBy,
    apply: (type, object) => {
      const key = keyOf(object);
      const known = items.get(key);
      if (type === "DELETED") drop(key, object);
      else if (known === undefined || versionOf(object) >= versionOf(known)) put(key, object);
    },
    learn: (object) => {
      const key = keyOf(object);
      const known = items.get(key);
      if (known !== undefined && known.metadata?.uid === object.metadata?.uid && versionOf(object) > versionOf(known))
        put(key, object);
    },
    replace: (list) => {
      const listed = new Set(list.items.map(keyOf));
      for (const [key, object] of [...items]) if (!listed.has(key)) drop(key, object);
      for (const object of list.items) put(keyOf(object), object);
    },
    beginMerge: () => {
      const deletedMeanwhile = new Map<string, bigint>();
      deleted = deletedMeanwhile;
      return (list) => {
        if (deleted === deletedMeanwhile) deleted = undefined;
        if (list === undefined) return;
        const listedAt = parse(list.metadata?.resourceVersion);
        const listed = new Set(list.items.map(keyOf));
        for (const [key, object] of [...items]) if (!listed.has(key) && versionOf(object) <= listedAt) drop(key, object);
        for (const object of list.items) {
          const key = keyOf(object);
          const known = items.get(key);
          const newest = known ? versionOf(known) : (deletedMeanwhile.get(key) ?? -1n);
          if (versionOf(object) > newest) put(key, object);
        }
      };
    },
  };
}

/**
 * The resourceVersion of an object. Within one kind the versions are ordered numbers (guaranteed since Kubernetes 1.35,
 * and always true with etcd).
 */
export const versionOf = (object: KubeObject): bigint => parse(object.metadata?.resourceVersion);

const parse = (text: string | undefined): bigint => (text !== undefined && /^\d+$/.test(text) ? BigInt(text) : 0n);
