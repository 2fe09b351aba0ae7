/**
 * Throttles watch events with a CPU time budget for each namespace (docs/design/security.md). While a namespace is over its budget,
 * its events wait unparsed in a queue. The stream itself cannot pause, because all namespaces share it.
 */
import { copyOf } from "../../model/text/short.ts";
import type { KubeObject } from "../types.ts";

/** The maximum total length of all queued events, in characters. The event of a typical pod has about 20,000. */
export const MAX_WAITING = 4 * 1024 * 1024;

export interface Budget {
  waitMs(): number;
  charge(work: () => void): void;
}

export interface PacedEvent {
  readonly namespace: string;
  /** identifies the object among all watches */
  readonly key: string;
  readonly line: string;
  /** parses and applies the line; must not throw */
  readonly apply: (line: string) => void;
  /** true for a deletion, which is cheap: it is applied at once, and any queued event for the object is discarded */
  readonly isUrgent?: boolean;
}

interface Queue {
  characters: number;
  /** the newest event of each object, in the order in which the objects began to wait */
  readonly events: Map<string, PacedEvent>;
}

/**
 * Returns a function that applies an event now or later. A newer event replaces the waiting event of its object. If the
 * waiting events exceed MAX_WAITING, the largest queue drops its oldest event. The watch's next list request repairs
 * that loss. Until then the object counts as outdated (outdated.ts).
 */
export function paceEvents(budgetOf: (namespace: string) => Budget): (event: PacedEvent) => void {
  const queues = new Map<string, Queue>();
  let characters = 0;
  const count = (queue: Queue, more: number): void => {
    queue.characters += more;
    characters += more;
  };
  const take = (queue: Queue | undefined, key: string): PacedEvent | undefined => {
    const event = queue?.events.get(key);
    if (event !== undefined && queue?.events.delete(key)) count(queue, -event.line.length);
    return event;
  };
  const takeOldest = (queue: Queue): PacedEvent | undefined => take(queue, queue.events.keys().next().value ?? "");
  const drainLater = (namespace: string, queue: Queue): void => {
    const applyOldest = (): void => {
      const oldest = takeOldest(queue);
      budgetOf(namespace).charge(() => oldest?.apply(oldest.line));
      if (queue.events.size === 0) queues.delete(namespace);
      else drainLater(namespace, queue);
    };
    setTimeout(applyOldest, budgetOf(namespace).waitMs()).unref();
  };

  return (event) => {
    const { namespace, key, line, apply } = event;
    const budget = budgetOf(namespace);
    if (event.isUrgent) take(queues.get(namespace), key);
    if (event.isUrgent || (!queues.has(namespace) && budget.waitMs() === 0)) return budget.charge(() => apply(line));
    const queue = queues.get(namespace) ?? { characters: 0, events: new Map() };
    if (!queues.has(namespace)) drainLater(namespace, queue);
    queues.set(namespace, queue);
    count(queue, line.length - (queue.events.get(key)?.line.length ?? 0));
    // Copy the line. It is a slice of a longer text, and would keep that text in memory.
    queue.events.set(key, { ...event, line: copyOf(line) });
    while (characters > MAX_WAITING)
      takeOldest([...queues.values()].reduce((one, other) => (other.characters > one.characters ? other : one)));
  };
}

/**
 * Matches metadata.resourceVersion in an event. No other field can match first: only names and the UID come earlier,
 * and JSON escapes any quotes inside them.
 */
const VERSION = /"resourceVersion":"\d+"/;

/** Parses namespace, name and resourceVersion from the beginning of an event. Returns undefined if that fails. */
export function identityOf(line: string): KubeObject["metadata"] {
  const found = VERSION.exec(line);
  if (found === null) return undefined;
  try {
    return (JSON.parse(`${line.slice(0, found.index)}${found[0]}}}}`) as { object?: KubeObject }).object?.metadata;
  } catch {
    return undefined;
  }
}
