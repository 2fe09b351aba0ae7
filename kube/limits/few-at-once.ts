/** Limits concurrent requests, so that one tenant's pods cannot occupy the API server and all connections to it. */
import { KubeError } from "../error.ts";

/**
 * Limits a task's wait in the queue. After a timeout or an abort, the call rejects and the task never runs. `withinMs`
 * or `signal` is required, so that a queued task does not hold memory long after its caller has stopped.
 */
export type Wait = {
  /** names the task in the error */
  readonly what: string;
  readonly withinMs?: number;
  readonly signal?: AbortSignal | undefined;
} & ({ readonly withinMs: number } | { readonly signal: AbortSignal });

/** Returns a function that runs tasks in FIFO order. `most` is the concurrency limit for tasks with the same key. */
export function fewAtOnce(most: number): <T>(key: string, task: () => Promise<T>, wait: Wait) => Promise<T> {
  const queues = new Map<string, { running: number; readonly waiting: Set<() => void> }>();
  return async (key, task, wait) => {
    const queue = queues.get(key) ?? { running: 0, waiting: new Set() };
    queues.set(key, queue);
    if (queue.running < most) queue.running += 1;
    else await waitForTurn(queue.waiting, wait);
    try {
      return await task();
    } finally {
      const [next] = queue.waiting;
      if (next === undefined) queue.running -= 1;
      else next();
      if (queue.running === 0) queues.delete(key);
    }
  };
}

function waitForTurn(waiting: Set<() => void>, { what, withinMs, signal }: Wait): Promise<void> {
  return new Promise((resolve, reject) => {
    const leave = (error?: KubeError): void => {
      waiting.delete(begin);
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      if (error === undefined) resolve();
      else reject(error);
    };
    const begin = (): void => leave();
    const abort = (): void => leave(new KubeError({ status: 0, reason: "Stopped", message: `${what}: stopped` }));
    const expire = (): void =>
      leave(new KubeError({ status: 0, reason: "Timeout", message: `${what}: not sent in ${withinMs} ms` }));
    const timer = withinMs === undefined ? undefined : setTimeout(expire, withinMs);
    waiting.add(begin);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted === true) abort();
  });
}
