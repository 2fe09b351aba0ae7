/** Runs simulations in a worker thread of `WorkerPool`. */
import { parentPort, workerData } from "node:worker_threads";
import { load } from "./thread.ts";
import type { Task, TaskResult } from "./worker-pool.ts";
import type { Change } from "./world/hooks.ts";

const { simulate, drawPlan } = await load(workerData as readonly Change[]);

parentPort?.on("message", ({ id, plan, withLog }: Task) => {
  simulate(typeof plan === "number" ? drawPlan(plan) : plan, withLog).then(
    (verdict) => parentPort?.postMessage({ id, verdict } satisfies TaskResult),
    (error: unknown) =>
      parentPort?.postMessage({
        id,
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      } satisfies TaskResult),
  );
});
