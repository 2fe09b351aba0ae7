import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Lookup, LookupOfEach, type Need, ONCE } from "../../../handlers/observe/lookups/lookup.ts";
import { silentLog } from "../../../report/log.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

/** Reads that end when the test says so. */
function reads() {
  const started: (PromiseWithResolvers<number> & { occasion: string })[] = [];
  const need = (occasion: string, more: Partial<Need<number>> = {}): Need<number> => ({
    occasion,
    maxAgeMs: 1000,
    read: () => {
      const read = { ...Promise.withResolvers<number>(), occasion };
      started.push(read);
      return read.promise;
    },
    ...more,
  });
  const end = async (answer: number | Error): Promise<void> => {
    if (answer instanceof Error) started.at(-1)?.reject(answer);
    else started.at(-1)?.resolve(answer);
    await setImmediate();
  };
  return { lookup: new Lookup<number>("a number", silentLog()), need, end, occasions: () => started.map((one) => one.occasion) };
}

test("an answer stays while it is read again, and after a failure", async () => {
  const { lookup, need, end, occasions } = reads();
  expect(lookup.of(need("a"))).toBe("unread");
  await end(1);
  expect([lookup.of(need("a")), occasions()]).toEqual([1, ["a"]]);
  vi.advanceTimersByTime(1001);
  expect([lookup.of(need("a")), occasions()]).toEqual([1, ["a", "a"]]);
  await end(new Error("no answer"));
  expect([lookup.of(need("a")), occasions()]).toEqual([1, ["a", "a"]]);
});

test("a read that began before an occasion does not answer it, even if an earlier one had the same name", async () => {
  const { lookup, need, end, occasions } = reads();
  lookup.of(need("outage"));
  expect(lookup.of(undefined)).toBeUndefined();
  expect([lookup.of(need("outage")), occasions()]).toEqual(["unread", ["outage"]]);
  await end(1);
  expect(lookup.of(need("outage"))).toBe("unread");
  await end(2);
  expect(lookup.of(need("outage"))).toBe(2);
});

test("a delayed lookup makes no request for a short occasion", () => {
  const { lookup, need, occasions } = reads();
  lookup.of(need("short", { isDelayed: true }));
  vi.advanceTimersByTime(900);
  lookup.of(need("long", { isDelayed: true }));
  vi.advanceTimersByTime(1001);
  lookup.of(need("long", { isDelayed: true }));
  expect(occasions()).toEqual(["long"]);
});

test("a lookup that reads once ends the wait for it also by a failure", async () => {
  const { lookup, need, end, occasions } = reads();
  const once = need("a", { maxAgeMs: ONCE, ifFailed: () => 0 });
  lookup.of(once);
  await end(new Error("no answer"));
  vi.advanceTimersByTime(3_600_000);
  expect([lookup.of(once), occasions()]).toEqual([0, ["a"]]);
});

test("the lookups of several objects take turns, although each is always due", async () => {
  const { need, end, occasions } = reads();
  const lookups = new LookupOfEach<number>("a number", silentLog());
  const needs = new Map(["a", "b", "c"].map((key) => [key, need(key)]));
  for (const answer of [1, 2, 3, 4]) {
    lookups.of(needs);
    lookups.of(needs);
    await end(answer);
    vi.advanceTimersByTime(1001);
  }
  expect(occasions()).toEqual(["a", "b", "c", "a"]);
  needs.delete("b");
  expect(Object.fromEntries(lookups.of(needs))).toEqual({ a: 4, c: 3 });
});
