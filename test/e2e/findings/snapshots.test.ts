/**
 * Tests the recovery from an outage. The last master restarts with a snapshot from before its promotion, while another
 * pod has newer data.
 */
import { expect } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { test } from "../lib/scenario.ts";
import { info, ipOf, podNamed } from "./lib/ask.ts";
import { crash, drop, letStart } from "./lib/faults.ts";
import { expectChosenBy, expectKept, expectStale, save, untilWaiting, write } from "./lib/recovery.ts";
import { A, B, C, handOver, startStore, untilWhole } from "./lib/store.ts";

const historyOf = async (group: Group, pod: string): Promise<string> => await info(group, pod, "master_replid");

/**
 * Kills the servers. Then starts only the last master B, and checks that it has loaded an outdated snapshot.
 * @param history the replication ID that this snapshot must have
 */
async function restartLastMaster(group: Group, history: string, killed = [A, C, B]): Promise<void> {
  expect(await historyOf(group, B)).not.toBe(history);
  await crash(group, killed);
  await letStart(group, [B]);
  await expectStale(group, B);
  expect(await historyOf(group, B)).toBe(history);
}

test("a replica's snapshot from after the promotion wins over the last master's older one", async ({ space }) => {
  const group = await startStore(space, { volumes: true });
  await write(group, "old");
  await save(group, [A, B, C]);
  const first = await historyOf(group, A);
  await handOver(group, B);
  await write(group, "late");
  await save(group, [C]);

  await restartLastMaster(group, first);
  await letStart(group, [A, C]);
  expect(await untilWhole(group)).toBe(C);
  await expectKept(group, "late");
});

test("the newest snapshot wins if no server has saved since the last promotion", async ({ space }) => {
  const group = await startStore(space, { volumes: true });
  await write(group, "old");
  await save(group, [A, B, C]);
  const first = await historyOf(group, A);
  // Promote C, so that its snapshot gets a new replication ID. The snapshots then cannot be compared by offset.
  await handOver(group, C);
  await write(group, "late");
  await save(group, [C]);
  await handOver(group, B);

  await restartLastMaster(group, first);
  await letStart(group, [A, C]);
  expect(await untilWhole(group)).toBe(C);
  await expectKept(group, "late");
});

test("the group waits for the former master's volume, also while its pod is created again", async ({ k8s, space }) => {
  const group = await startStore(space, { volumes: true });
  await write(group, "old");
  await save(group, [B, C]);
  await write(group, "late");
  await save(group, [A]);
  const first = await historyOf(group, A);
  await handOver(group, B);

  await restartLastMaster(group, first);
  await letStart(group, [C]);
  await expectStale(group, C);
  await untilWaiting(group, `for volume data-${A} of pod ${A}, which`);
  const deleted = (await podNamed(group, A)).metadata?.uid;
  await k8s.kubectl(["-n", space.namespace, "delete", "pod", A, "--grace-period=1", "--wait=false"]);
  await untilWaiting(group, `no pod has the volume data-${A} yet`);
  await waitUntil("the next pod", 30_000, async () => expect((await podNamed(group, A)).metadata?.uid).not.toBe(deleted));
  await letStart(group, [A]);
  expect(await untilWhole(group)).toBe(A);
  await expectKept(group, "late");
});

test("a replica that never stopped wins over an older snapshot of the same history", async ({ space }) => {
  // With the default down-after, Sentinel would promote the replica before redis-ha compares the servers.
  const group = await startStore(space, { volumes: true, annotations: { [ANNOTATION.downAfter]: "60s" } });
  await write(group, "old");
  await save(group, [A, B]);
  await write(group, "late");
  const first = await historyOf(group, A);
  // Block C from syncing with the next master, B. So C keeps the former replication ID, and no failover can promote C.
  await drop(group, C, [`ip saddr ${await ipOf(group, B)} tcp sport 6379`]);
  await handOver(group, B);

  await restartLastMaster(group, first, [A, B]);
  expect(await historyOf(group, C)).toBe(first);
  await letStart(group, [A]);
  await drop(group, C, []);
  expect(await untilWhole(group)).toBe(C);
  await expectKept(group, "late");
  await expectChosenBy(group, REASON.Recovered);
});
