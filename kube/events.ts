/**
 * Writes Kubernetes Events one at a time from a bounded queue, so that a write never delays or fails the caller. A
 * repetition within ten minutes raises the count of the first Event. Failed writes are retried with backoff. Each
 * namespace has its own backoff, because the API server can rate-limit Events by namespace.
 */

import { createHash, randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Reason } from "../model/reasons.ts";
import { withoutInvisible } from "../model/text/invisible.ts";
import type { Logger } from "../report/log.ts";
import type { Kube } from "./client.ts";
import { isConflict, isNotFound, isThrottled, isUnavailable, KubeError } from "./error.ts";
import { PATH } from "./paths.ts";
import type { CoreEvent, ObjectRef } from "./types.ts";

export interface EventInput {
  involved: ObjectRef;
  reason: Reason;
  message: string;
  type: "Normal" | "Warning";
}

export interface EventRecorder {
  /** Never throws and never waits. */
  record(event: EventInput): void;
  /** Resolves when every Event that was recorded so far has been written or dropped. */
  flush(): Promise<void>;
}

export interface EventRecorderOptions {
  kube: Kube;
  log: Logger;
  /** Shown as the Event's source. */
  component?: string;
  /** The pod that reports. */
  instance?: string;
  onDropped?: () => void;
  now?: () => number;
  /** Default 256. */
  capacity?: number;
  /** Replaces the wait before a write is tried again. For tests. */
  pause?: (ms: number) => Promise<unknown>;
}

const AGGREGATE_MS = 10 * 60_000;
/** How many written Events to remember. A repetition of a remembered Event only raises that Event's `count`. */
const MAX_REMEMBERED = 5000;
/** Longer messages are shortened to this size, the limit of the API events.k8s.io/v1. */
const MESSAGE_BYTES = 1024;

/** The backoff before each retry. */
const AGAIN_MS = [250, 500, 1000, 2000, 4000, 8000];
/** The maximum wait before a retry, even if the API server asks for a longer wait. */
const MAX_RETRY_AFTER_MS = 8000;

interface Written {
  name: string;
  namespace: string;
  count: number;
  at: number;
}

interface Waiting {
  event: EventInput;
  /**
   * The name of the Event. It is chosen before the first try, so that a retry after a lost answer creates no second
   * Event.
   */
  name: string;
  /** Number of failed tries. */
  tries: number;
  /** How many identical Events this entry stands for. */
  times: number;
  lastAt: number;
}

/** Creates a recorder. A process should have only one, so that all its Events share the queue and the counts. */
export function createEventRecorder(options: EventRecorderOptions): EventRecorder {
  const { kube, log } = options;
  const now = options.now ?? Date.now;
  const capacity = options.capacity ?? 256;
  const pause = options.pause ?? ((ms: number) => sleep(ms, undefined, { ref: false }));
  const source = { component: options.component ?? "redis-ha", instance: options.instance ?? "redis-ha" };
  /** The Events to write, in the order of arrival. Identical Events share one entry. */
  const queue = new Map<string, Waiting>();
  /** The Events written recently, oldest first. `remember` limits their number, because tenants can cause very many. */
  const written = new Map<string, Written>();
  /** The namespaces that wait after a failed write. Each promise resolves at the end of the wait. */
  const paused = new Map<string | undefined, Promise<void>>();
  let working: Promise<void> | undefined;

  async function write(key: string, waiting: Waiting): Promise<void> {
    const before = written.get(key);
    if (before && now() - before.at < AGGREGATE_MS) {
      const count = before.count + waiting.times;
      try {
        const change = { count, lastTimestamp: new Date(waiting.lastAt).toISOString() };
        await kube.mergePatch(PATH.events(before.namespace, before.name), change);
        remember(key, { ...before, count, at: now() });
        return;
      } catch (error) {
        // The API server deletes Events after an hour, and people delete them too: create a new one.
        if (!isNotFound(error)) throw error;
      }
    }
    const body = eventBody(waiting, source);
    const namespace = body.metadata.namespace ?? "default";
    await kube.create(PATH.events(namespace), body).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });
    remember(key, { name: waiting.name, namespace, count: waiting.times, at: now() });
  }

  function remember(key: string, event: Written): void {
    written.delete(key);
    written.set(key, event);
    for (const [old, { at }] of written) {
      if (written.size <= MAX_REMEMBERED && now() - at <= AGGREGATE_MS) break;
      written.delete(old);
    }
  }

  /** Puts the Event back into the queue, or drops it. Pauses its namespace if the write is tried again. */
  function failed(key: string, waiting: Waiting, error: unknown): void {
    const again = AGAIN_MS[waiting.tries];
    if (again === undefined || !(isThrottled(error) || isUnavailable(error))) {
      options.onDropped?.();
      log.debug({ err: error, reason: waiting.event.reason }, "an Event could not be written");
      return;
    }
    const newer = queue.get(key);
    const times = waiting.times + (newer?.times ?? 0);
    put(key, { ...waiting, times, lastAt: newer?.lastAt ?? waiting.lastAt, tries: waiting.tries + 1 });
    const asked = error instanceof KubeError ? error.retryAfterMs : undefined;
    const { namespace } = waiting.event.involved;
    const over = pause(Math.min(Math.max(asked ?? 0, again), MAX_RETRY_AFTER_MS)).then(() => {
      paused.delete(namespace);
      start();
    });
    paused.set(namespace, over);
  }

  function put(key: string, waiting: Waiting): void {
    queue.set(key, waiting);
    if (queue.size <= capacity) return;
    // Drop the oldest Event of the busiest namespace: the newest Events matter most, and one tenant must not displace
    // the Events of others.
    const byNamespace = Map.groupBy(queue, ([, { event }]) => event.involved.namespace);
    const [busiest] = [...byNamespace.values()].sort((one, other) => other.length - one.length);
    const oldest = busiest?.[0]?.[0];
    if (oldest !== undefined) queue.delete(oldest);
    options.onDropped?.();
  }

  const nextDue = (): [string, Waiting] | undefined => [...queue].find(([, { event }]) => !paused.has(event.involved.namespace));

  async function work(): Promise<void> {
    for (let next = nextDue(); next !== undefined; next = nextDue()) {
      const [key, waiting] = next;
      queue.delete(key);
      try {
        await write(key, waiting);
      } catch (error) {
        failed(key, waiting, error);
      }
    }
  }

  function start(): void {
    working ??= work().finally(() => {
      working = undefined;
      if (nextDue() !== undefined) start();
    });
  }

  return {
    record: (event) => {
      const key = keyOf(event);
      const waiting = queue.get(key);
      const { name = nameFor(event.involved), tries = 0, times = 0 } = waiting ?? {};
      put(key, { event, name, tries, times: times + 1, lastAt: now() });
      start();
    },
    flush: async () => {
      while (working || paused.size > 0) await Promise.all([working, ...paused.values()]);
    },
  };
}

function keyOf({ involved, type, reason, message }: EventInput): string {
  const object = involved.uid ?? `${involved.kind}/${involved.namespace}/${involved.name}`;
  return createHash("sha256").update([involved.namespace, object, type, reason, message].join("\n")).digest("base64");
}

const nameFor = (involved: ObjectRef): string => `${involved.name.slice(0, 200)}.${randomBytes(8).toString("hex")}`;

function eventBody(waiting: Waiting, source: { component: string; instance: string }): CoreEvent {
  const { involved, reason, message, type } = waiting.event;
  const at = new Date(waiting.lastAt).toISOString();
  // The API expects Events about cluster-wide objects in the namespace "default".
  const namespace = involved.namespace ?? "default";
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { namespace, name: waiting.name },
    involvedObject: { ...involved },
    reason,
    message: shorten(withoutInvisible(message)),
    type,
    count: waiting.times,
    firstTimestamp: at,
    lastTimestamp: at,
    source: { component: source.component },
    reportingComponent: `redis-ha.io/${source.component}`,
    reportingInstance: source.instance.slice(0, 128),
  };
}

function shorten(message: string): string {
  if (Buffer.byteLength(message) <= MESSAGE_BYTES) return message;
  return `${Buffer.from(message)
    .subarray(0, MESSAGE_BYTES - 4)
    .toString("utf8")
    .replace(/\uFFFD+$/, "")}…`;
}
