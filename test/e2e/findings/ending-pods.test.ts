/** A group of three is scaled to one pod, and the two deleted pods keep running. */
import { expect } from "vitest";
import { REASON } from "../../../model/reasons.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { isFullRun } from "../../full-run.ts";
import { eventsSoFar, waitForEvent } from "../lib/events.ts";
import { type Space, test } from "../lib/scenario.ts";
import { info, monitored, podNamed, redis, SENTINEL } from "./lib/ask.ts";
import { signalAll, untilConfigured } from "./lib/faults.ts";
import { A, B, C, GRACE_S, SERVICE, startStore } from "./lib/store.ts";

async function scaledToOne(space: Space): Promise<Group> {
  const group = await startStore(space, { endsSlowly: true });
  await waitUntil("the settings for three pods", 15_000, async () => {
    expect([await monitored(group, A, "quorum"), await monitored(group, A, "parallel-syncs")]).toEqual(["2", "2"]);
  });
  await group.k8s.kubectl(["-n", space.namespace, "scale", "statefulset", "store", "--replicas=1"]);
  // Wait until redis-ha has recomputed the quorum. The quorum may stay the same, so watch parallel-syncs instead:
  // redis-ha computes both together, and parallel-syncs drops to 1 when a pod is deleted.
  await waitUntil("redis-ha to configure the smaller group", 30_000, async () => {
    for (const pod of [B, C]) expect((await podNamed(group, pod)).metadata?.deletionTimestamp).toBeDefined();
    expect(await monitored(group, A, "parallel-syncs")).toBe("1");
  });
  // Wait until the kubelets have seen the deletion. Otherwise they would restart the containers that the tests kill.
  await waitUntil("the kubelets to stop both pods", 30_000, async () => {
    for (const pod of [B, C])
      expect((await eventsSoFar(group.k8s, space.namespace, "Pod", pod)).map(({ reason }) => reason)).toContain("Killing");
  });
  return group;
}

test.runIf(isFullRun())("the quorum is lowered only when the sentinels of deleted pods have ended", async ({ space }) => {
  const group = await scaledToOne(space);
  await untilConfigured(group, A);
  for (const pod of [A, B, C]) expect(await monitored(group, pod, "quorum"), `the quorum of ${pod}`).toBe("2");

  await signalAll(group, [B, C], ["redis"], "SIGKILL");
  // The kubelet usually stops a sidecar right after its Redis, but promises that only for the end of the grace period.
  await waitUntil("both pods to end", (GRACE_S + 45) * 1000, async () => {
    expect(await group.pods({ terminating: true })).toHaveLength(1);
  });
  await waitUntil("a quorum of 1", 45_000, async () => expect(await monitored(group, A, "quorum")).toBe("1"));
});

test("a second master is demoted although the sentinels of two terminating pods have ended", async ({ k8s, space }) => {
  const group = await scaledToOne(space);
  await signalAll(group, [B, C], [SENTINEL], "SIGKILL");
  const expectEnded = async (): Promise<void> => {
    for (const pod of [B, C]) await expect(monitored(group, pod, "ip")).rejects.toThrow(/refused/i);
  };
  await waitUntil("both sentinels to refuse connections", 10_000, expectEnded);

  await redis(group, B, "REPLICAOF", "NO", "ONE");
  // Check the Event to prove that redis-ha demoted B. The sentinel of A would also demote B, only later.
  await waitForEvent(k8s, space.namespace, "Service", SERVICE, REASON.StaleMasterFenced, { containing: `demotes ${B}` });
  await waitUntil(`${B} to be a replica`, 5000, async () => expect(await info(group, B, "role")).toBe("slave"));
  await expectEnded();
  expect((await group.master()).name).toBe(A);
});
