/** A pool of worker threads that run simulations. Each thread loads redis-ha once, optionally with mutated source. */
import { Worker } from "node:worker_threads";
import type { Plan, Verdict } from "./thread.ts";
import type { Change } from "./world/hooks.ts";

export interface Task {
  readonly id: number;
  /** the input of the simulation, or a seed from which the input is generated */
  readonly plan: number | Plan;
  readonly withLog: boolean;
}

export type TaskResult = { readonly id: number } & ({ readonly verdict: Verdict } | { readonly error: string });

interface PoolWorker {
  readonly thread: Worker;
  busy: boolean;
}

/** A large young generation reduces V8's garbage collection work, because most objects live only for one run. */
const MEMORY = { maxYoungGenerationSizeMb: 384 } as const;

export class WorkerPool {
  readonly #workers: PoolWorker[];
  readonly #waiting: (() => void)[] = [];
  readonly #running = new Map<
    number,
    { resolve: (verdict: Verdict) => void; reject: (error: Error) => void; worker: PoolWorker }
  >();
  #lastId = 0;

  constructor(jobs: number, changes: readonly Change[] = []) {
    this.#workers = Array.from({ length: jobs }, () => {
      const thread = new Worker(new URL("./worker.ts", import.meta.url), { workerData: changes, resourceLimits: MEMORY });
      const worker = { thread, busy: false };
      thread.on("message", (result: TaskResult) => this.#finish(result));
      thread.on("error", (error) => this.#fail(worker, error instanceof Error ? error : new Error(String(error))));
      return worker;
    });
  }

  async run(plan: number | Plan, withLog: boolean): Promise<Verdict> {
    let worker = this.#workers.find(({ busy }) => !busy);
    while (worker === undefined) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
      worker = this.#workers.find(({ busy }) => !busy);
    }
    worker.busy = true;
    const assigned = worker;
    this.#lastId += 1;
    const id = this.#lastId;
    return new Promise((resolve, reject) => {
      this.#running.set(id, { resolve, reject, worker: assigned });
      assigned.thread.postMessage({ id, plan, withLog } satisfies Task);
    });
  }

  async end(): Promise<void> {
    await Promise.all(this.#workers.map(({ thread }) => thread.terminate()));
  }

  #finish(result: TaskResult): void {
    const running = this.#running.get(result.id);
    if (running === undefined) return;
    this.#running.delete(result.id);
    running.worker.busy = false;
    this.#waiting.shift()?.();
    if ("verdict" in result) running.resolve(result.verdict);
    else running.reject(new Error(result.error));
  }

  #fail(worker: PoolWorker, error: Error): void {
    for (const [id, running] of this.#running) {
      if (running.worker !== worker) continue;
      this.#running.delete(id);
      running.reject(error);
    }
  }
}
