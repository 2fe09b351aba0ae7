/** From a late answer to the measurement, and from that to the cause in the Warning MasterSlow. */
import { expect, test, vi } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { lookUpLatency } from "../../../handlers/observe/lookups/latency.ts";
import { activityOf, measureLatency } from "../../../handlers/observe/servers/latency.ts";
import { readPulse } from "../../../handlers/observe/servers/pulse.ts";
import { freshMemory } from "../../../model/memory.ts";
import { expand } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

const groupWith = (master = "") => ({
  redis: { a: `master 1000 ${master}`, b: "replica a 1000", c: "replica a 1000" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
});

test.each([
  ["command=KEYS cores=1", undefined, "", /command KEYS of client 10.0.1.7 \(report\) takes 400 ms.* slowlog get$/],
  ["command=KEYS cores=0.5", 0.5, "", /command KEYS/],
  ["command=GET ms=90 times=20 cores=0.06", 0.1, "", /throttled at its CPU limit of 100m.*remove resources.limits.cpu/],
  ["cores=0.1", 0.5, "", /shows no cause.*switchover shop\/cache$/],
  ["command=GET ms=11 times=1 cores=1", 2, "", /uses a whole CPU core/],
  ["fork=900 child", undefined, "", /fork for a save or a rewrite takes 900 ms/],
  ["fork=2 child", undefined, "", /runs in a fork/],
  ["child fsync-late", undefined, "", /It waits for its disk/],
  ["", undefined, "fsync=always", /probably waits for its disk/],
])("the cause of %j, with the CPU limit %s", (slow, cpuLimit, master, words) => {
  let plan = { memory: freshMemory(START - 600_000), notices: [] };
  for (const at of ["0s", "10s", "20s"]) {
    const facts = expand({ ...groupWith(master), slow, at });
    plan = decide({ ...facts, members: facts.members.map((one) => ({ ...one, pod: { ...one.pod, cpuLimit } })) }, plan.memory);
  }
  expect(plan.notices.find(({ reason }) => reason === "MasterSlow")?.message).toMatch(words);
});

test("of SLOWLOG, only the names and clients of new entries are kept", () => {
  const info = (s, cpu, forks) =>
    `server_time_usec:${s}000000\r\nused_cpu_user:${cpu}\r\nused_cpu_sys:1\r\ntotal_forks:${forks}\r\nlatest_fork_usec:7000\r\n`;
  const log = [
    [9, 101, 400_000, ["hgetall", "secret:key"], "10.0.1.7:4711", "re\u001bport"],
    [8, 99, 900_000, ["keys", "*"], "10.0.1.8:4711", ""],
    "nonsense",
  ];
  expect(activityOf(info(100, 5, 3), info(102, 6, 4), log)).toEqual({
    commands: [{ name: "HGETALL", client: "10.0.1.7 (re?port)", ms: 400 }],
    ...{ cores: 0.5, forkMs: 7, hasChild: false, isFsyncLate: false },
  });
  expect(activityOf(new Error("late"), "", new Error("NOPERM"))).toMatchObject({ commands: [], cores: undefined, forkMs: 0 });
});

/** A stand-in for a link whose answers take `ms` of the fake clock. */
function linkOf(ms) {
  const sent = [];
  const all = async (commands) => {
    sent.push(...commands.map(([name]) => name));
    await new Promise((resolve) => setTimeout(resolve, ms));
    return commands.map(() => "");
  };
  return { state: "up", options: {}, sent, all };
}

/** The pause between two PINGs is real, because node:timers/promises has no fake. */
async function inFakeTime(work) {
  vi.useFakeTimers({ toFake: ["performance", "setTimeout"] });
  let isDone = false;
  const result = work().finally(() => {
    isDone = true;
  });
  while (!isDone) await (vi.getTimerCount() > 0 ? vi.advanceTimersToNextTimerAsync() : new Promise(setImmediate));
  vi.useRealTimers();
  return await result;
}

test("a master is slow if it answers later than its sentinel, and only then is SLOWLOG read", async () => {
  const [slow, distant] = [linkOf(500), linkOf(500)];
  expect(await inFakeTime(() => measureLatency(slow, linkOf(100), false))).toMatchObject({ share: 0.8, longestMs: 400 });
  expect(await inFakeTime(() => measureLatency(distant, linkOf(490), false))).toBeUndefined();
  expect([slow.sent.at(-1), distant.sent]).toEqual(["SLOWLOG", ["INFO", "PING"]]);
});

test.each([
  [1, [false, false]],
  [80, [false, true]],
])("pulses that take %i ms send one command each, and ask for a round: %j", async (ms, asks) => {
  const member = { redis: linkOf(ms), lastRedis: { version: "redis 7.0.0" }, steady: "null" };
  const pulses = await inFakeTime(async () => [await readPulse(member), await readPulse(member)]);
  expect(pulses.map(({ hasChanged }) => hasChanged)).toEqual(asks);
  expect(member.redis.sent).toEqual(["INFO", "INFO"]);
});

test.each([
  [false, true, []],
  [true, false, []],
  [true, true, ["INFO"]],
])("after a late answer (%s), the leader (%s) begins to measure", (isLate, leading, sent) => {
  const facts = expand({ ...groupWith(), leading });
  const link = { ...linkOf(0), isClosed: true };
  const links = { redisLink: () => link, sentinelLink: () => undefined, wasLate: () => isLate };
  lookUpLatency({ links, wake: vi.fn() })(facts, decide(facts, freshMemory(START)).memory);
  expect(link.sent).toEqual(sent);
});
