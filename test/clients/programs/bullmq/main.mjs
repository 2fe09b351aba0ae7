/** Each write is a job: a writer adds it, and waits until the worker has run it. The job sets the key. */
import { env } from "node:process";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { RECOMMENDED, TARGET, write } from "../shared/writers.mjs";

// docs:begin
const settings = {
  // limits one attempt to connect; the next attempt follows soon
  connectTimeout: 1000,
  // close a connection that is silent for this time; a worker's blocking command takes up to 10 s
  socketTimeout: 15_000,
  // each pause between attempts is 20 ms longer; by default BullMQ waits 1 to 20 s
  retryStrategy: (attempt) => Math.min(20 * attempt, 300),
};
// docs:end

const RUN_WITHIN_MS = 20_000;
class JobNotRun extends Error {}

const connection = { ...TARGET, ...(RECOMMENDED ? settings : {}) };
const store = new Redis({ ...connection, maxRetriesPerRequest: null });
const waiting = new Map();
const queue = new Queue(env.RUN, { connection });
const run = async ({ data: { key, value } }) => {
  await store.set(key, value);
  waiting.get(key)?.();
};
const worker = new Worker(env.RUN, run, { connection });
for (const emitter of [store, queue, worker]) emitter.on("error", () => undefined);
await worker.waitUntilReady();

await write(async (key, value) => {
  const { promise, resolve } = Promise.withResolvers();
  waiting.set(key, () => resolve(true));
  await queue.add("set", { key, value });
  const timer = setTimeout(resolve, RUN_WITHIN_MS, false);
  const hasRun = await promise;
  clearTimeout(timer);
  waiting.delete(key);
  if (!hasRun) throw new JobNotRun(`the job ${key} was added, but did not run within ${RUN_WITHIN_MS} ms`);
});
