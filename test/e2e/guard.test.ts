/**
 * Tests the guard on real pods (docs/guard.md), without measuring how fast it acts. The tests use settings such as a
 * very long down-after, so that they can pass only if the guard acts.
 */
import { expect } from "vitest";
import { ANNOTATION, GUARD_PORT, masterName, SENTINEL_PORT } from "../../model/names.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { underFault, verdict } from "./lib/fault.ts";
import { filter, unfilter } from "./lib/firewall.ts";
import { guardLines, LONG_SCRIPT, untilArmed, untilPaused, untilReplaced, withoutPackets } from "./lib/guard.ts";
import { annotatedQuickstart } from "./lib/quickstart.ts";
import { type Space, test } from "./lib/scenario.ts";
import { untilSettled } from "./lib/settled.ts";

const THREE = { replicas: 2, sentinels: 3 };
const TEST_MS = 240_000;
/** A down-after that is longer than a test, so that only the guard can cause a failover. */
const NEVER_MS = 600_000;

async function guardedGroup(space: Space, downAfterMs: number): Promise<Group> {
  const group = space.group();
  await space.apply({
    yaml: annotatedQuickstart(ANNOTATION.guard, `enabled\n        ${ANNOTATION.downAfter}: ${downAfterMs}ms`),
  });
  await untilSettled(group, THREE);
  await untilArmed(group);
  return group;
}

async function untilDownAfter(group: Group, ms: number): Promise<void> {
  await waitUntil(`down-after of ${ms} ms`, WHOLE_MS, async () => {
    for (const { status } of await group.pods()) {
      const sentinel = await group.at(status?.podIP ?? "", SENTINEL_PORT);
      const reply = await group.client.command(sentinel, "SENTINEL", "MASTER", masterName(group.namespace, group.cluster));
      expect(String(reply)).toContain(`down-after-milliseconds,${ms},`);
    }
  });
}

test("a master that is cut off or stopped is replaced before down-after", { timeout: TEST_MS }, async ({ k8s, space }) => {
  const group = await guardedGroup(space, NEVER_MS);
  await space.client.startWriters(await group.throughService());
  await underFault(group, "cut off", THREE, async (name) => {
    await withoutPackets(group, "", () => Promise.all([untilPaused(group, name), untilReplaced(group, name)]));
  });
  await untilDownAfter(group, NEVER_MS);
  await untilSettled(group, THREE);
  await untilArmed(group);
  await underFault(group, "SIGSTOP", THREE, async (name) => {
    await signal(k8s, space.namespace, name, "redis", "SIGSTOP");
    await untilReplaced(group, name).finally(() => signal(k8s, space.namespace, name, "redis", "SIGCONT"));
  });
  await untilDownAfter(group, NEVER_MS);
});

test("a master that is cut off is replaced before down-after, also after a late election", { timeout: TEST_MS }, async ({
  k8s,
  space,
}) => {
  const group = await guardedGroup(space, NEVER_MS);
  await space.client.startWriters(await group.throughService());
  // Wait 2 s, so that a heartbeat can tell the other guards that the master's guard is armed.
  await space.client.calm();
  const { name, ip } = await group.master();
  const pods = await group.pods();
  const nodes = [...new Set(pods.map(({ spec }) => spec?.nodeName ?? ""))];
  const cutOff = [`ip saddr ${ip} drop`, `ip daddr ${ip} drop`];
  try {
    await Promise.all(nodes.map((node) => filter(k8s, node, [...cutOff, `tcp dport ${SENTINEL_PORT} drop`])));
    await waitUntil("the other guards to close their connections to the master", WHOLE_MS, async () => {
      for (const replica of pods.map(({ metadata }) => metadata?.name ?? "").filter((pod) => pod !== name))
        expect((await guardLines(group, replica)).join("\n")).toMatch(/is lost.*the guard (keeps|sets) down-after/s);
    });
    await Promise.all(nodes.map((node) => filter(k8s, node, cutOff)));
    await untilReplaced(group, name);
  } finally {
    await Promise.all(nodes.map((node) => unfilter(k8s, node)));
  }
  await untilDownAfter(group, NEVER_MS);
});

test("a long script causes no failover, and a blocked guard port loses no write", { timeout: TEST_MS }, async ({ space }) => {
  const group = await guardedGroup(space, 5000);
  const { name, ip } = await group.master();
  await space.client.startWriters(await group.throughService());
  expect(await space.client.commands(await group.at(ip), [LONG_SCRIPT], 14_000)).toEqual([{ reply: 1 }]);
  await untilDownAfter(group, 5000);
  expect((await group.master()).name).toBe(name);

  await withoutPackets(group, `tcp dport ${GUARD_PORT}`, async () => {
    await untilPaused(group, name);
    await space.client.calm(30_000);
  });
  expect((await verdict(group)).missing).toBe(0);
});
