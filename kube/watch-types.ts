/** The options of `watchObjects` (watch.ts), and the watch that it returns. */
import type { Logger } from "../report/log.ts";
import type { Kube } from "./client.ts";
import type { PacedEvent } from "./event-pace.ts";
import type { MemoryBudget } from "./memory-budget.ts";
import type { Change, Store } from "./store.ts";
import type { KubeObject } from "./types.ts";

export interface WatchOptions<T extends KubeObject> {
  kube: Kube;
  /** The path of a collection (paths.ts). */
  path: string;
  labelSelector?: string;
  fieldSelector?: string;
  /**
   * Called when an object was added, changed or deleted, also if a list found the difference. If it throws, the error
   * is logged.
   */
  onEvent?: (type: Change, object: T) => void;
  /** Called after every list, with all objects. */
  onSync?: (objects: T[]) => void;
  /** Called before the watch starts again, also after a normal end. `cause` is a short word for a metric's label. */
  onRestart?: (cause: string) => void;
  log: Logger;
  /**
   * Fetch only the metadata, and keep only name, namespace, uid and resourceVersion. For callers that only need to know
   * that something changed.
   */
  identityOnly?: boolean;
  /** Keep metadata.managedFields of each object. Default false, since they can be half of an object's size. */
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
  /** By "namespace/name" (keyOf). This is the live map, not a copy. */
  items(): ReadonlyMap<string, T>;
  /** Counts added, changed and deleted objects. If the count is the same, `items()` is the same. */
  readonly changes: number;
  /**
   * Updates a stored object from the response to a write, without waiting for the watch event. Never adds an object.
   */
  learn(object: T): void;
  /** How long the stored object has been outdated because `pace` delayed or dropped an event, in ms; 0: up to date. */
  outdatedForMs(key: string): number;
  /** Resolves after the first list, or after stop(). */
  readonly synced: Promise<void>;
  /** When this watch last received data, by performance.now(); 0: never. */
  readonly lastEventAt: number;
}
