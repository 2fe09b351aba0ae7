/** Besides `status` and `doctor`, the Events, the condition and the page tell people about a group. They must be true too. */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { MASTER_CHANGED, REASON } from "../../model/reasons.ts";
import { CONDITION } from "../../model/status/conditions.ts";
import type { Life } from "./life.ts";
import type { GroupPage } from "./page.ts";

export async function eventsOf({ world, namespace }: Life) {
  return (await world.k8s.kube.list(PATH.events(namespace), { query: { fieldSelector: "source=redis-ha" } })).items;
}

export async function lastEventNamesMaster(life: Life): Promise<void> {
  if (!life.isServing) return;
  // If the handlers' leader fails with the master, Sentinel elects, and the other replica only moves the Service.
  const changes = (await eventsOf(life)).filter(({ reason }) => MASTER_CHANGED.has(reason) || reason === REASON.MasterRouted);
  // An Event's time is in whole seconds, so several can be the last.
  const last = changes
    .map(({ lastTimestamp }) => lastTimestamp)
    .toSorted()
    .at(-1);
  const messages = changes.filter(({ lastTimestamp }) => lastTimestamp === last).map(({ message }) => message);
  expect(messages.join("\n")).toContain(await life.servingPod());
}

/** Returns the Warnings since the last call that have none of these reasons. */
export async function takeOtherWarnings(life: Life, expected: readonly string[]): Promise<string[]> {
  const occurrence = ({ metadata, count }) => `${metadata.uid} ${count}`;
  const warnings = (await eventsOf(life)).filter((event) => event.type === "Warning" && !life.seenEvents.has(occurrence(event)));
  for (const event of warnings) life.seenEvents.add(occurrence(event));
  return warnings
    .filter(({ reason }) => !expected.includes(reason))
    .map(({ reason, message }) => `Warning ${reason}: ${message}`);
}

export async function conditionIsTrue(life: Life): Promise<void> {
  const { items } = await life.world.k8s.kube.list(PATH.services(life.namespace));
  const conditions = items.flatMap(({ status }) => status?.conditions ?? []);
  const [ready, details] = [CONDITION.ready, CONDITION.details].map((wanted) => conditions.find(({ type }) => type === wanted));
  if (!life.isServing) return expect(ready?.status, JSON.stringify(ready)).not.toBe("True");
  expect(ready, JSON.stringify(ready)).toMatchObject({ status: "True", reason: "ok" });
  expect(JSON.parse(details.message).master).toBe(await life.servingPod());
}

export async function pageIsTrue(life: Life, page: GroupPage): Promise<void> {
  expect(page.scriptErrors).toEqual([]);
  const shown = await page.shown();
  const quoted = JSON.stringify(shown);
  // The handlers forget a group that has left.
  if (!life.isGroup) return expect(["left", undefined], quoted).toContain(shown.state);
  if (!life.isServing) return expect(shown, quoted).toMatchObject({ state: "stopped", isCurrent: true });
  const master = await life.servingPod();
  const pods = (await life.pods()).map(({ metadata: { name } }) => `${name} ${name === master ? "master" : "replica"}`);
  expect(shown, quoted).toEqual({ state: "ok", master, isCurrent: true, pods: pods.sort() });
}
