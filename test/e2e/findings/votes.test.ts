/** Tests a lost master and a second master while sentinels are silent, new, outdated or in TILT mode. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { masterName } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { WHOLE_MS } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { test } from "../lib/scenario.ts";
import { info, ipOf, monitored, redis, SENTINEL, SENTINEL_FILE, sentinelLog, votedEpoch } from "./lib/ask.ts";
import { crash, drop, handlerAddresses, restart, shell, signalAll } from "./lib/faults.ts";
import { expectChosenBy, expectKept, untilWaiting, write } from "./lib/recovery.ts";
import { A, B, C, handOver, startStore, untilReplaced, untilWhole } from "./lib/store.ts";

const WITHOUT_MASTER = "starting without a master";

test("in a group of two, a sentinel that started without a master gets its address and votes", async ({ k8s, space }) => {
  const group = await startStore(space, { pods: 2 });
  await write(group, "old", 1);
  // Let only the handlers reach B's sentinel. When pod A is recreated, its sentinel then cannot ask B for the master.
  await drop(group, B, [`ip saddr != { ${await handlerAddresses(k8s)} } tcp dport 26379`]);
  await signalAll(group, [A], ["redis", SENTINEL], "SIGSTOP");
  await k8s.kubectl(["-n", space.namespace, "delete", "pod", A, "--grace-period=1"]);
  await waitUntil("a sentinel without a master", 45_000, async () =>
    expect(await sentinelLog(group, A)).toContain(WITHOUT_MASTER),
  );

  await waitUntil(`${B} to be the master`, 45_000, async () => expect((await group.master()).name).toBe(B));
  await expectChosenBy(group, REASON.FailedOver);
  await drop(group, B, []);
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole({ replicas: 1, sentinels: 2 }, { lists: false }));
  await expectKept(group, "old");
});

test("the only sentinel that answers is not asked for its vote", async ({ space }) => {
  const group = await startStore(space);
  await write(group, "old");
  const before = await votedEpoch(group, C);
  await signalAll(group, [A, B], [SENTINEL], "SIGSTOP");
  await waitUntil("two sentinels to be down", 30_000, async () => {
    expect((await group.sentinels()).find(({ pod }) => pod === C)?.quorum).toContain("NOQUORUM 1 usable");
  });
  await crash(group, [A]);
  await waitUntil("the master to be down", 30_000, async () => expect(await monitored(group, C, "flags")).toContain("s_down"));
  expect(await votedEpoch(group, C), "the epoch of the last vote").toBe(before);
  await untilWaiting(group, "needs the votes of 2 sentinels, and only 1 can vote");

  await restart(group, [A, B], [SENTINEL]);
  await untilReplaced(group, A);
  expect(await votedEpoch(group, C)).toBeGreaterThan(before);
  await expectKept(group, "old");
});

test("new sentinels vote on the promotion while the only old sentinel is silent", async ({ space }) => {
  // Use no data files, so that the test fails if the handlers wrongly promote a replica without votes. With data files,
  // that code path (outage recovery) would wait for the crashed master, and the bug would stay hidden.
  const group = await startStore(space, { files: "none" });
  await write(group, "old");
  await signalAll(group, [A, B, C], [SENTINEL], "SIGSTOP");
  await crash(group, [A]);
  for (const pod of [B, C]) await shell(group, pod, SENTINEL, `rm ${SENTINEL_FILE}`);
  await restart(group, [B, C], [SENTINEL]);

  await untilReplaced(group, A);
  // Only one of the two logs needs the message. The second sentinel to start may learn the master from the first.
  expect((await sentinelLog(group, B)) + (await sentinelLog(group, C))).toContain(WITHOUT_MASTER);
  for (const pod of [B, C]) expect(await sentinelLog(group, pod)).toContain("+vote-for-leader");
  await expectChosenBy(group, REASON.FailedOver);
  await expectKept(group, "old");
});

test("sentinels that restart with an older master get the address of the lost master", async ({ space }) => {
  const group = await startStore(space);
  for (const pod of [A, C]) await shell(group, pod, SENTINEL, `cp ${SENTINEL_FILE} ${SENTINEL_FILE}.before`);
  await handOver(group, B);
  await untilWhole(group);
  await write(group, "old");
  const [older, lost] = [await ipOf(group, A), await ipOf(group, B)];
  // Block all packets from B. Otherwise B's sentinel would tell the restarted sentinels that B is the master.
  for (const pod of [A, C]) await drop(group, pod, [`ip saddr ${lost}`]);
  await signalAll(group, [A, C], [SENTINEL], "SIGSTOP");
  await signalAll(group, [B], ["redis"], "SIGSTOP");
  for (const pod of [A, C]) await shell(group, pod, SENTINEL, `mv ${SENTINEL_FILE}.before ${SENTINEL_FILE}`);
  await restart(group, [A, C], [SENTINEL]);

  const name = masterName(space.namespace, group.cluster);
  await waitUntil("both sentinels to change from the older master to the lost one", 20_000, async () => {
    for (const pod of [A, C])
      expect(await sentinelLog(group, pod)).toContain(`+switch-master ${name} ${older} 6379 ${lost} 6379`);
  });
  await untilReplaced(group, B);
  await expectKept(group, "old");
});

test("a second master is demoted while all sentinels are in TILT mode", async ({ space }) => {
  const group = await startStore(space);
  const tilts = async () => (await group.sentinels()).map(({ tilt }) => tilt);
  await signalAll(group, [A, B, C], [SENTINEL], "SIGSTOP");
  // A sentinel enters TILT mode after a stop of more than 2 s (SENTINEL_TILT_TRIGGER in sentinel.c).
  await sleep(2500);
  await signalAll(group, [A, B, C], [SENTINEL], "SIGCONT");
  await waitUntil("all sentinels to be in TILT mode", 10_000, async () => expect(await tilts()).toEqual([true, true, true]));

  await redis(group, B, "REPLICAOF", "NO", "ONE");
  await waitUntil(`${B} to be a replica again`, 45_000, async () => expect(await info(group, B, "role")).toBe("slave"));
  expect(await tilts(), "the TILT modes after the demotion").toEqual([true, true, true]);
  expect((await group.master()).name).toBe(A);
});
