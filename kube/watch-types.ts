/** The options of `watchObjects` (watch.ts), and the watch that it returns. */
import type { Logger } from "../report/log.ts";
import type { Kube } from "./client.ts";
import type { PacedEvent } from "./limits/event-pace.ts";
import type { MemoryBudget } from "./limits/memory-budget.ts";
import type { Change, Store } from "./store.ts";
import type { KubeObject } from "./types.ts";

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
