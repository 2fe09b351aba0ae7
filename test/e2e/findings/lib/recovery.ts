/** Helpers that write and check test data, and that follow the recovery of a group through its Events. */
import { expect } from "vitest";
import type { Reason } from "../../../../model/reasons.ts";
import type { Group } from "../../../../scripts/driver/group.ts";
import { waitUntil } from "../../../../scripts/driver/wait.ts";
import { countOf, seed } from "../../lib/data.ts";
import { eventsSoFar, waitForEvent } from "../../lib/events.ts";
import { masters } from "../../lib/outage.ts";
import { keysOf, redis } from "./ask.ts";
import { SERVICE } from "./store.ts";

export const KEYS = 1000;

/** Writes KEYS keys, and waits until the replicas have them. */
export async function write(group: Group, kind: "old" | "late", replicas = 2): Promise<void> {
  await seed(group, kind, KEYS, "kept", replicas);
}

export async function expectKept(group: Group, kind: "old" | "late"): Promise<void> {
  const found = await waitUntil("an answer through the Service", 15_000, async () => await countOf(group, kind, KEYS, "kept"));
  expect(found, `the ${kind} keys`).toBe(KEYS);
}

export async function save(group: Group, pods: readonly string[]): Promise<void> {
  // A hand-over that is just ending still cuts the connections to its former master.
  for (const pod of pods) await waitUntil(`a snapshot of ${pod}`, 15_000, async () => await redis(group, pod, "SAVE"));
}

/** Checks by the number of keys that the server has the first batch of `write` ("old"), but not the second ("late"). */
export async function expectStale(group: Group, pod: string): Promise<void> {
  expect(Math.floor((await keysOf(group, pod)) / KEYS), `thousands of keys in ${pod}`).toBe(1);
}

/** Waits until an Event of the master Service contains the text. Fails at once if a server becomes the master. */
export async function untilWaiting(group: Group, text: string): Promise<void> {
  const promoted = await waitUntil(`an Event with "${text}"`, 45_000, async () => {
    const events = await eventsSoFar(group.k8s, group.namespace, "Service", SERVICE);
    const found = await masters(group);
    if (found.length > 0 || events.some(({ message }) => message.includes(text))) return found;
    throw new Error(`the last Event is: ${events.at(-1)?.message}`);
  });
  expect(promoted, "the masters while the group must wait").toEqual([]);
}

/**
 * Waits for the Event that says how the master was chosen. The master Service's annotation also has a reason, but it
 * depends on a race: if a non-leader handler updates the Service first, that reason is MasterRouted.
 */
export async function expectChosenBy({ k8s, namespace }: Group, reason: Reason): Promise<void> {
  await waitForEvent(k8s, namespace, "Service", SERVICE, reason);
}
