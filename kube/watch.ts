/**
 * Keeps a live copy of all objects of one kind. Sends a list request, then starts a watch that restarts when it ends.
 * Retries either within 2 s after a failure, or 5 s if the server asks for a pause. A periodic list request (every 5 minutes) makes up for missed events. The
 * informer of client-node is not used: most errors stop it, and it lists again only after a 410.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { type Logger, logFault } from "../report/log.ts";
import { type Kube, type Query, queryString } from "./client.ts";
import { isGone, KubeError } from "./error.ts";
import { identityOf, type PacedEvent } from "./limits/event-pace.ts";
import type { MemoryBudget } from "./limits/memory-budget.ts";
import { trim } from "./limits/trim.ts";
import { OutdatedObjects } from "./outdated.ts";
import { pagesOf } from "./pages.ts";
import { DEPTH, parseObject } from "./parse.ts";
import { type Change, createStore, type Store, versionOf } from "./store.ts";
import { type KubeList, type KubeObject, keyOf } from "./types.ts";

export interface WatchOptions<T extends KubeObject> {
  kube: Kube;
  /** The path of a collection (paths.ts). */
  path: string;
  labelSelector?: string;
  fieldSelector?: string;
  /**
   * Called when a watch event or a list request shows that an object was added, changed or deleted. If the callback
   * throws, the error is logged.
   */
  onEvent?: (type: Change, object: T) => void;
  /** Called with all objects after each list request. */
  onSync?: (objects: T[]) => void;
  /** Called before the watch starts again, also after a normal end. `cause` is a short word for a metric's label. */
  onRestart?: (cause: string) => void;
  log: Logger;
  /**
   * If true, the watch fetches only metadata, and keeps only name, namespace, uid and resourceVersion. This is enough
   * to detect that an object has changed.
   */
  identityOnly?: boolean;
  /** Whether the watch keeps metadata.managedFields, which can be half of an object's size. Default false. */
  keepManagedFields?: boolean;
  /** Returns the parts of an object to keep. Default: all. */
  used?: (object: T) => T;
  /**
   * Limits the stored objects. If an object does not fit, the watch ignores it and keeps any version that is already
   * stored. Default: no limit.
   */
  memory?: MemoryBudget | undefined;
  /** Delays the events of a namespace that costs too much CPU time (event-pace.ts). Default: no event waits. */
  pace?: ((event: PacedEvent) => void) | undefined;
  /**
   * The watch restarts if it receives no data for this long. The API server sends a bookmark about once a minute.
   * Default 65 s.
   */
  silentMs?: number;
  /** How often to list again. Default 5 minutes, ± 10 %. */
  relistMs?: number;
}

export interface ObjectWatch<T> extends Pick<Store<T>, "indexBy"> {
  stop(): void;
  /** Returns the stored objects, keyed by "namespace/name" (keyOf). This is the live map, not a copy. */
  items(): ReadonlyMap<string, T>;
  /** Increases each time an object is added, changed or deleted. `items()` changes only when this counter does. */
  readonly changes: number;
  /**
   * Updates a stored object from the response to a write, without waiting for the watch event. Never adds an object.
   */
  learn(object: T): void;
  /** How long the stored object has been outdated because `pace` delayed or dropped an event, in ms; 0: up to date. */
  outdatedForMs(key: string): number;
  /** Resolves after the first successful list request, or after stop(). */
  readonly synced: Promise<void>;
  /** The value of performance.now() when this watch last received data, or 0 if it has received none. */
  readonly lastEventAt: number;
}

/** Accept headers that request metadata only. Answers without spec and status have a tenth of the size. */
const METADATA = {
  list: "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
  one: "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1",
} as const;

/** The maximum number of objects in one page of a list response. A tenant can make each object as large as 1 MB. */
const PAGE = 100;
/**
 * A periodic list is aborted if more watch events than this arrive meanwhile. Each event takes memory until the list
 * has finished.
 */
export const MAX_EVENTS_IN_LIST = 10_000;
const BACKOFF_MS = { first: 50, most: 2000, mostAsked: 5000 } as const;
/** After a stream that lasted longer than this, the next one starts without a pause. */
const HEALTHY_MS = 5000;

/**
 * The watch ignores an object whose name is too long or is not printable ASCII. Kubernetes allows such names for a
 * PodDisruptionBudget. Long names could exhaust memory, because copies of names are kept outside the memory budget.
 */
const hasUnsafeName = ({ metadata: { name = "" } = {} }: KubeObject): boolean =>
  name.length > MAX_NAME_LENGTH || /[^ -~]/.test(name);

/** Starts the watch at once. */
export function watchObjects<T extends KubeObject>(options: WatchOptions<T>): ObjectWatch<T> {
  const { kube, path, log } = options;
  const selectors: Query = { labelSelector: options.labelSelector, fieldSelector: options.fieldSelector };
  const relistMs = options.relistMs ?? 300_000;
  const stopping = new AbortController();
  const synced = Promise.withResolvers<void>();
  let resourceVersion: string | undefined;
  let lastEventAt = 0;
  let changes = 0;
  let receivedEvents = 0;
  /** how many lists were started to replace the whole store; periodic lists do not count */
  let freshStarts = 0;
  /** ends the stream, so that the watch starts afresh */
  let abandoning = new AbortController();

  const account = options.memory?.account();
  const store = createStore<T>((type, object) => {
    changes += 1;
    guarded(() => options.onEvent?.(type, object));
  });
  const outdated = new OutdatedObjects(store.items);
  /** the objects that the running periodic list has read so far */
  let listing: Map<string, T> | undefined;
  const slim = options.identityOnly === true;

  /** Runs a callback and logs any error that it throws, so that the error does not end the watch. */
  function guarded(call: () => void): void {
    try {
      call();
    } catch (error) {
      log.error({ err: error, path }, "a watch's callback threw");
    }
  }

  async function list(whileStreaming: boolean, mayRepeat = true): Promise<void> {
    if (!whileStreaming) freshStarts += 1;
    const merge = whileStreaming ? store.beginMerge() : undefined;
    const settle = account?.beginList();
    const streamedTo = versionOf({ metadata: { resourceVersion: resourceVersion ?? "" } });
    const answer = await pages(whileStreaming).catch((error: unknown) => {
      merge?.(undefined);
      throw error;
    });
    // A restore of etcd sets the versions back. The API server then keeps a watch from a future version open, and silent.
    if (whileStreaming && versionOf(answer) < streamedTo) abandoning.abort();
    (merge ?? store.replace)(answer);
    if (settle?.(store.items) === true && mayRepeat) return await list(whileStreaming, false);
    lastEventAt = performance.now();
    if (!whileStreaming) resourceVersion = answer.metadata?.resourceVersion;
    synced.resolve();
    guarded(() => options.onSync?.([...store.items.values()]));
  }

  /** Reads a list in pages, and trims each object as soon as it is parsed. So a large list needs little memory. */
  async function pages(whileStreaming: boolean): Promise<KubeList<T>> {
    const items = new Map<string, T>();
    if (whileStreaming) listing = items;
    let metadata: KubeList<T>["metadata"];
    const form = slim ? { accept: METADATA.list } : {};
    const options = { query: selectors, timeoutMs: 10_000, signal: stopping.signal, ...form };
    const eventsBefore = receivedEvents;
    const visit = (whole: T): void => {
      const object = keep(whole, whileStreaming);
      if (object !== undefined) items.set(keyOf(object), object);
    };
    for await (metadata of pagesOf(kube, path, PAGE, options, visit))
      if (receivedEvents - eventsBefore > MAX_EVENTS_IN_LIST) throw new Error("too many objects changed during the list");
    return { items: [...items.values()], ...(metadata === undefined ? {} : { metadata }) };
  }

  function reduce(whole: T): T {
    const object = options.used?.(whole) ?? whole;
    if (slim) keepIdentity(object);
    else trim(object, { keepManagedFields: options.keepManagedFields === true });
    return object;
  }

  /**
   * Returns the object to store. Returns undefined if the name is unsafe or a new object exceeds the memory budget.
   * Reuses the stored object if the resourceVersion is unchanged, so that a list does not duplicate objects in memory.
   */
  function keep(whole: T, newerWins = true): T | undefined {
    if (hasUnsafeName(whole)) return undefined;
    const known = store.items.get(keyOf(whole));
    if (known !== undefined && known.metadata?.resourceVersion === whole.metadata?.resourceVersion) return known;
    if (known !== undefined && newerWins && versionOf(known) > versionOf(whole)) return known;
    const object = reduce(whole);
    return account?.admit(object) === false ? known : object;
  }

  function onLine(line: string, isWhole = true): void {
    lastEventAt = performance.now();
    receivedEvents += 1;
    const metadata = options.pace && identityOf(line);
    if (metadata?.namespace === undefined) {
      if (isWhole) resourceVersion = applyLine(line) ?? resourceVersion;
      return;
    }
    resourceVersion = metadata.resourceVersion;
    if (hasUnsafeName({ metadata })) return;
    const isUrgent = line.startsWith('{"type":"DELETED"');
    // Create the callback in another function. A closure in this scope could keep `line` in memory.
    const apply = isUrgent ? applyDeletion({ metadata }) : applyUnlessOutdated(freshStarts);
    const key = `${path} ${selectors.labelSelector} ${keyOf({ metadata })}`;
    // Drop a truncated line (event-line.ts): the next list request updates its object. A deletion is applied even if
    // its line is truncated, because a deletion needs only the object's identity.
    if (isWhole || isUrgent) options.pace?.({ namespace: metadata.namespace, key, line, apply, isUrgent });
    outdated.note({ metadata });
  }

  /**
   * Applies a change to the store. If a periodic list is running, also updates its partial result (`listing`).
   * Otherwise `listing` would keep the old version in memory, although the memory budget no longer counts that version.
   */
  function applyChange(type: Change, object: T): void {
    const key = keyOf(object);
    const listed = listing?.get(key);
    if (listed !== undefined && versionOf(object) > versionOf(listed)) {
      if (type === "DELETED") listing?.delete(key);
      else listing?.set(key, object);
    }
    store.apply(type, object);
  }

  /** Returns a callback that deletes an object without parsing the event. `onEvent` gets the stored object. */
  function applyDeletion(event: KubeObject): () => void {
    return () => {
      const known = store.items.get(keyOf(event));
      account?.release(keyOf(event));
      applyChange("DELETED", { ...known, metadata: { ...known?.metadata, ...event.metadata } } as T);
    };
  }

  /**
   * Returns a callback that applies a queued event. The callback skips the event if a list has replaced the whole store
   * meanwhile. Otherwise the stale event could restore a deleted object.
   * @param receivedIn the value of `freshStarts` when the event arrived
   */
  function applyUnlessOutdated(receivedIn: number): (line: string) => void {
    return (line) => guarded(() => receivedIn === freshStarts && !stopping.signal.aborted && applyLine(line));
  }

  /** Applies one watch event to the store, and returns its resourceVersion. Throws a KubeError for an ERROR event. */
  function applyLine(line: string): string | undefined {
    const { type, object } = parseObject(line, DEPTH.inEvent) as {
      type: string;
      object: T & { code?: number; reason?: string; message?: string };
    };
    if (type === "ERROR") {
      // The server sends errors inside a running stream too, usually "too old resource version".
      throw new KubeError({
        status: object.code ?? 500,
        reason: object.reason ?? "Error",
        message: object.message ?? "watch error",
      });
    }
    const version = object.metadata?.resourceVersion;
    if (type === "BOOKMARK" || hasUnsafeName(object)) return version;
    if (type === "DELETED") account?.release(keyOf(object));
    const kept = type === "DELETED" ? reduce(object) : keep(object);
    if (kept !== undefined) applyChange(type as Change, kept);
    return version;
  }

  async function listAndStream(): Promise<void> {
    if (abandoning.signal.aborted) resourceVersion = undefined;
    abandoning = new AbortController();
    if (resourceVersion === undefined) await outdated.during(() => list(false));
    const query = { ...selectors, watch: true, allowWatchBookmarks: true, resourceVersion, timeoutSeconds: 600 };
    const silentMs = options.silentMs ?? 65_000;
    const accept = slim ? { accept: METADATA.one } : {};
    const signal = AbortSignal.any([stopping.signal, abandoning.signal]);
    await kube.stream({ path: path + queryString(query), onLine, signal, silentMs, ...accept });
  }

  /** Lists all objects again at intervals. The stream keeps running meanwhile, so that no event has to wait. */
  async function relistPeriodically(): Promise<void> {
    for (;;) {
      await sleep(relistMs * (0.9 + Math.random() * 0.2), undefined, { ref: false, signal: stopping.signal });
      if (resourceVersion === undefined) continue;
      await outdated
        .during(() => list(true))
        .catch((error: unknown) => log.debug({ err: error, path }, "a periodic list failed"));
      listing = undefined;
    }
  }

  async function run(): Promise<void> {
    let delayMs = 0;
    while (!stopping.signal.aborted) {
      const startedAt = performance.now();
      let failure: unknown;
      try {
        await listAndStream();
      } catch (error) {
        failure = error;
        if (isGone(error)) resourceVersion = undefined;
      }
      if (stopping.signal.aborted) return;
      const cause = failure === undefined ? "ended" : failure instanceof KubeError ? failure.reason : "error";
      guarded(() => options.onRestart?.(cause));
      log.debug({ err: failure, path, cause }, "a watch is started again");
      delayMs =
        performance.now() - startedAt > HEALTHY_MS ? 0 : Math.min(Math.max(delayMs * 2, BACKOFF_MS.first), BACKOFF_MS.most);
      // Add jitter, because a restart of the API server ends the watches of all redis-ha pods at the same time.
      const pauseMs = Math.max(delayMs * (0.5 + Math.random() / 2), askedPauseMs(failure));
      await sleep(pauseMs, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  }

  run().catch(logFault(log, "a watch ended", { path }));
  relistPeriodically().catch(() => undefined);

  return {
    stop: () => {
      stopping.abort();
      synced.resolve();
    },
    items: () => store.items,
    indexBy: store.indexBy,
    outdatedForMs: (key) => outdated.forMs(key),
    learn: (object) => {
      const known = store.items.get(keyOf(object));
      if (known !== undefined && known.metadata?.uid === object.metadata?.uid) store.learn(keep(object) ?? known);
    },
    synced: synced.promise,
    get changes() {
      return changes;
    },
    get lastEventAt() {
      return lastEventAt;
    },
  };
}

const askedPauseMs = (failure: unknown): number =>
  failure instanceof KubeError ? Math.min(failure.retryAfterMs ?? 0, BACKOFF_MS.mostAsked) : 0;

function keepIdentity(object: KubeObject): void {
  const { name, namespace, uid, resourceVersion } = object.metadata ?? {};
  object.metadata = {
    ...(name === undefined ? {} : { name }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
  };
}
