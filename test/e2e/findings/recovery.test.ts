/** Tests recovery from an outage in which the last master known to redis-ha comes back with no data or stale data. */
import { expect } from "vitest";
import { ANNOTATION, MARK } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { script } from "../lib/data.ts";
import { withoutHandlers } from "../lib/handlers.ts";
import { masters } from "../lib/outage.ts";
import { test } from "../lib/scenario.ts";
import { info, ipOf, keysOf, monitored, redis, SENTINEL } from "./lib/ask.ts";
import { crash, letStart, shell, signalAll, untilConfigured } from "./lib/faults.ts";
import { expectChosenBy, expectKept, expectStale, KEYS, save, untilWaiting, write } from "./lib/recovery.ts";
import { A, B, C, startStore, untilWhole } from "./lib/store.ts";

/** The test waits this many seconds, longer than a recovery's short wait for missing pods (`RECOVERY.pendingMs`). */
const PENDING_WAIT_S = 9;

test("the recorded master's append-only file loses if Sentinel replaced that master", async ({ k8s, space }) => {
  const group = await startStore(space, { files: "aof", volumes: true });
  await write(group, "old");
  await withoutHandlers(k8s, async () => {
    await crash(group, [A]);
    const elected = await waitUntil("a failover by Sentinel", 90_000, async () => {
      const [pod = ""] = await masters(group);
      expect([B, C]).toContain(pod);
      for (const one of [A, B, C]) expect(await monitored(group, one, "ip")).toBe(await ipOf(group, pod));
      await redis(group, pod, "SET", "e2e:writable", "yes");
      return pod;
    });
    const late = `for i = 1, ${KEYS} do redis.call('set', 'late:' .. i, 'kept') end`;
    await script(group.client, await group.at(await ipOf(group, elected)), late);
    await waitUntil("the replica to have the late keys", 15_000, async () => {
      for (const pod of [B, C]) expect(await keysOf(group, pod)).toBeGreaterThan(2 * KEYS);
    });
    await crash(group, [B, C], ["redis", SENTINEL]);
    await letStart(group, [A, B, C]);
    await expectStale(group, A);
    for (const pod of [A, B, C]) expect(await info(group, pod, "role")).toBe("slave");
    expect((await group.master()).name, "the recorded master").toBe(A);
  });
  await untilWhole(group);
  await expectKept(group, "late");
  await expectChosenBy(group, REASON.Recovered);
});

test("an empty last master waits for a pod that has files but no volume", async ({ space }) => {
  const group = await startStore(space);
  await write(group, "old");
  await save(group, [C]);
  await crash(group, [B, C, A], ["redis", SENTINEL]);
  for (const pod of [A, B]) await shell(group, pod, "redis", "rm -f /data/dump.rdb");
  await letStart(group, [A, B]);
  for (const pod of [A, B]) expect(await keysOf(group, pod)).toBe(0);
  await untilWaiting(group, `not up yet: ${C}`);
  await waitUntil("the end of the short wait for missing pods", 30_000, async () => {
    expect(Number(await info(group, B, "uptime_in_seconds"))).toBeGreaterThan(PENDING_WAIT_S);
  });
  expect(await masters(group)).toEqual([]);

  await letStart(group, [C]);
  expect(await untilWhole(group)).toBe(C);
  await expectKept(group, "old");
});

test("the group halts while the only server with keys is silent", async ({ space }) => {
  const group = await startStore(space, { files: "none", annotations: { [ANNOTATION.recoveryWait]: "5s" } });
  await write(group, "old");
  // Before C is frozen, wait until redis-ha has seen that C has keys.
  await untilConfigured(group, C);
  await signalAll(group, [C], ["redis"], "SIGSTOP");
  await crash(group, [B, A]);
  await letStart(group, [A, B]);
  for (const pod of [A, B]) expect(await keysOf(group, pod)).toBe(0);
  await untilWaiting(group, "which had keys, does not answer. Bring the data back");
  await waitUntil("the halt", 10_000, async () => {
    expect((await group.service()).metadata?.annotations?.[MARK.halted]).toContain(REASON.HaltedDataMissing);
  });

  await signalAll(group, [C], ["redis"], "SIGCONT");
  expect(await untilWhole(group)).toBe(C);
  await expectKept(group, "old");
});
