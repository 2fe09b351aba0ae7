import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BackgroundTask } from "../../../handlers/limits/background-task.ts";

beforeEach(() => vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => vi.useRealTimers());

const unexpected = (error: unknown): never => expect.unreachable(String(error));

test("runs one piece of work at a time, also after makeDue", async () => {
  const task = new BackgroundTask();
  const { promise, resolve } = Promise.withResolvers<void>();
  const work = vi.fn(() => promise);
  const runningAtEnd: boolean[] = [];
  task.start(work, unexpected, () => runningAtEnd.push(task.isRunning));
  task.makeDue();
  task.start(work, unexpected);
  expect(work).toHaveBeenCalledTimes(1);
  resolve();
  await setImmediate();
  expect(runningAtEnd).toEqual([false]);
  task.start(work, unexpected);
  expect(work).toHaveBeenCalledTimes(2);
});

test.for<[string, () => Promise<unknown>]>([
  ["rejects", () => Promise.reject(new Error("refused"))],
  ["throws", () => expect.unreachable("refused")],
])("work that %s is tried again after its back-off", async ([, work]) => {
  const task = new BackgroundTask();
  const onError = vi.fn(() => task.backOff.begin(5000));
  for (const passedMs of [0, 4999]) {
    vi.advanceTimersByTime(passedMs);
    task.start(work, onError);
    await setImmediate();
  }
  expect(onError).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime(1);
  expect(task.isFree).toBe(true);
});

test("repeated work is due at first, after its interval, and after makeDue", async () => {
  const task = new BackgroundTask();
  expect(task.isDue(1000)).toBe(true);
  task.start(() => Promise.resolve(), unexpected);
  await setImmediate();
  expect(task.isDue(1000)).toBe(false);
  vi.advanceTimersByTime(1001);
  expect([task.isDue(1000), task.isDue(2000)]).toEqual([true, false]);
  task.restartInterval();
  task.backOff.begin(5000);
  expect(task.isDue(1000)).toBe(false);
  task.makeDue();
  expect(task.isDue(1000)).toBe(true);
});
