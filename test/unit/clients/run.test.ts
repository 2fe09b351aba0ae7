import { afterEach, expect, test, vi } from "vitest";
import { measuredBlock } from "../../clients/docs.ts";
import { measure } from "../../clients/measure.ts";
import { clientsIn, isDone, plan } from "../../clients/plan.ts";
import { CONFIGS } from "../../clients/programs.ts";
import { untilSteady } from "../../clients/steady.ts";
import type { Sample, Trial } from "../../clients/trial.ts";

afterEach(() => void vi.useRealTimers());

function trialOf(fault: string, client: string, withDefaults: Partial<Sample> = {}): Trial {
  const measured = measure([], [], { faultAtMs: 0, endMs: 300, writers: 1, stuckAfterMs: 1000 });
  const sample = { ...measured, client, fault, lost: 0 };
  const samples = CONFIGS.map((config) => ({ ...sample, config, ...(config === "default" ? withDefaults : {}) }));
  return { fault, samples, strays: [], stallMs: 0 };
}

test.each(["handover", "kill9"])("each client has its own trial of the fault %s", (fault) => {
  const planned = plan(clientsIn("rq,ioredis,celery,jedis"), [fault], 1);
  expect(planned.map(({ clients }) => clients)).toEqual([["rq"], ["ioredis"], ["celery"], ["jedis"]]);
});

test("libraries, job queues and the benchmark never share a trial", () => {
  const planned = plan(clientsIn("rq,ioredis,redis-benchmark,queues,jedis"), ["node-off"], 1);
  expect(planned.map(({ clients }) => clients.join())).toEqual(["ioredis,jedis", "rq,bullmq,celery,sidekiq", "redis-benchmark"]);
  expect(() => clientsIn("nope")).toThrow("no client is called nope");
});

test("a resumed run leaves out only the stored trials", () => {
  const results = { about: {}, trials: [trialOf("kill9", "ioredis")] };
  const open = plan(["ioredis", "rq"], ["kill9"], 2).filter((one) => !isDone(one, CONFIGS, results));
  expect(open.map(({ run, clients }) => `${clients} ${run}`)).toEqual(["rq 1", "ioredis 2", "rq 2"]);
});

test("the table has only measured clients, and states the time without power and the lost writes", () => {
  const trials = [
    { ...trialOf("node-off", "rq", { stuckWriters: 1, lost: 2 }), offSeconds: 60 },
    trialOf("handover", "rq", { worstWriterMs: 1240, errors: { A: 1, B: 2 } }),
  ];
  const lines = measuredBlock({ about: { cores: 2 }, trials })
    .replace(/ +/g, " ")
    .split("\n");
  expect(lines.toSpliced(1, 1)).toEqual([
    "| client | switchover | node stays off |",
    expect.stringContaining("| 1.2 (3) → 0.3 | **stuck** → 0.3 |"),
    "",
    "The node stayed off until all writers were back, or for 60 s.",
    "Acknowledged writes that were lost: 2 of RQ (default, node-off).",
    "cores 2.",
  ]);
});

test("a table with an empty cell is refused", () => {
  const trials = [trialOf("kill9", "rq"), trialOf("kill9", "jedis"), trialOf("handover", "jedis")];
  expect(() => measuredBlock({ about: {}, trials })).toThrow("rq (default) has no result for handover");
});

test.each([
  ["is back after 10 s", (now: number) => (now > 10_000 ? now : -1), true, 15_000],
  ["never writes again", () => -1, false, 60_000],
  ["writes for a second and then hangs", (now: number) => Math.min(now, 1000), false, 60_000],
])("the end of a trial with a writer that %s", async (_, lastAckAt, steady, endMs) => {
  vi.useFakeTimers({ now: 0 });
  const waiting = untilSteady([{ allWroteSince: () => true }, { allWroteSince: (at) => lastAckAt(Date.now()) >= at }], 60_000);
  await vi.runAllTimersAsync();
  expect([await waiting, Date.now()]).toEqual([steady, endMs]);
});
