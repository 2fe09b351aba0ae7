/**
 * Tests a network partition that cuts both replicas (B and C) off from the master (A) and the handlers. The sentinels
 * of B and C elect another master, so A must refuse writes.
 */
import { expect } from "vitest";
import { IN_SYNC_GATE } from "../../../model/names.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { groupStatuses } from "../../../scripts/driver/handlers-view.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { withoutHandlers } from "../lib/handlers.ts";
import { type Space, test } from "../lib/scenario.ts";
import { ipOf, monitored, parameter, podNamed, redis } from "./lib/ask.ts";
import { allExcept, drop, untilConfigured } from "./lib/faults.ts";
import { A, B, C, startStore, untilWhole } from "./lib/store.ts";

const MIN_REPLICAS = "min-replicas-to-write";

async function startProtected(space: Space): Promise<Group> {
  const group = await startStore(space, { endsSlowly: true });
  await waitUntil("the master to need a replica", 15_000, async () => expect(await parameter(group, A, MIN_REPLICAS)).toBe("1"));
  return group;
}

/**
 * Starts the partition: cuts the handlers off from the replicas' Redis servers, but not from their sentinels. redis-ha
 * never lowers min-replicas-to-write while these sentinels are unreachable (docs/design/failover.md). The test could then not detect a
 * wrong decision to lower it.
 */
async function hideReplicas(group: Group): Promise<void> {
  const others = await allExcept(group, [A, B, C, "client"]);
  await Promise.all([B, C].map((pod) => drop(group, pod, [`${others} tcp dport 6379`])));
}

/**
 * Completes the partition: cuts B and C off from the master and the handlers. The client still reaches all
 * pods, so that it can write on both sides.
 */
async function cutOffReplicas(group: Group): Promise<void> {
  const others = await allExcept(group, [B, C, "client"]);
  await Promise.all([B, C].map((pod) => drop(group, pod, [others])));
}

async function untilHandlersMissReplicas({ k8s, namespace }: Group): Promise<void> {
  await waitUntil("the handlers to reach only the master", 30_000, async () => {
    for (const { groups } of await groupStatuses(k8s)) {
      const members = groups.find((one) => one.namespace === namespace)?.members ?? [];
      const states = Object.fromEntries(members.map((member) => [member.pod, member.redis?.state]));
      expect(states).toEqual({ [A]: "up", [B]: "timeout", [C]: "timeout" });
    }
  });
}

async function untilElected(group: Group): Promise<void> {
  await waitUntil("a replica to take writes", 90_000, async () => {
    await Promise.any([B, C].map((pod) => redis(group, pod, "SET", "side", "replicas")));
  });
}

async function expectReplicaNeeded(group: Group): Promise<void> {
  await untilConfigured(group, A);
  expect(await parameter(group, A, MIN_REPLICAS), MIN_REPLICAS).toBe("1");
}

async function expectNoWrites(group: Group): Promise<void> {
  await expectReplicaNeeded(group);
  await expect(redis(group, A, "SET", "side", "master")).rejects.toThrow(/READONLY|NOREPLICAS/);
}

test("a master that is cut off takes no writes while its pod and that of a replica are deleted", async ({ k8s, space }) => {
  const group = await startProtected(space);
  await hideReplicas(group);
  await untilHandlersMissReplicas(group);
  await k8s.kubectl(["-n", space.namespace, "delete", "pod", B, "--wait=false"]);
  await waitUntil("redis-ha to see the deletion", 30_000, async () =>
    expect(await monitored(group, A, "parallel-syncs")).toBe("1"),
  );
  await expectReplicaNeeded(group);

  await cutOffReplicas(group);
  await k8s.kubectl(["-n", space.namespace, "delete", "pod", A, "--wait=false"]);
  await untilElected(group);
  await expectNoWrites(group);
  for (const pod of [A, B]) expect((await podNamed(group, pod)).metadata?.deletionTimestamp).toBeDefined();
});

test("a master that is cut off takes no writes after the handlers have restarted on its side", async ({ k8s, space }) => {
  const group = await startProtected(space);
  await withoutHandlers(k8s, async () => await hideReplicas(group));
  await untilHandlersMissReplicas(group);
  for (const pod of [B, C]) {
    const gate = (await podNamed(group, pod)).status?.conditions?.find(({ type }) => type === IN_SYNC_GATE);
    expect(gate?.status).toBe("True");
  }
  await expectReplicaNeeded(group);

  await cutOffReplicas(group);
  await untilElected(group);
  await expectNoWrites(group);

  for (const pod of [B, C]) await drop(group, pod, []);
  await untilWhole(group);
  // The former master applies replicated writes only after redis-ha has lifted its pause.
  await waitUntil("the write on the former master", 10_000, async () => {
    expect(await redis(group, A, "GET", "side")).toBe("replicas");
  });
});

test("a master that is cut off gets no new replica, and so takes no writes", async ({ k8s, space }) => {
  const group = await startProtected(space);
  await cutOffReplicas(group);
  await untilHandlersMissReplicas(group);
  await k8s.kubectl(["-n", space.namespace, "scale", "statefulset", "store", "--replicas=4"]);
  await untilElected(group);
  await waitUntil("the server of the new pod", 45_000, async () => await redis(group, "store-3", "ROLE"));
  await untilConfigured(group, "store-3");

  expect(await redis(group, "store-3", "ROLE")).not.toContain(await ipOf(group, A));
  await expectNoWrites(group);
});
