/** Another program changes the selector of the master Service. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { eventsSoFar } from "./lib/events.ts";
import { WHOLE_MS } from "./lib/group.ts";
import { metricSum } from "./lib/installation.ts";
import { EXAMPLES } from "./lib/k8s.ts";
import { test } from "./lib/scenario.ts";
import { withoutSelectorWebhook } from "./lib/selector-webhook.ts";
import { say, waitUntil } from "./lib/wait.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const RESETS_MS = 4000;
/** Each replica of the handlers repairs the selector three times without a delay, then once a second. */
const MOST_REPAIRS = 2 * (3 + RESETS_MS / 1000 + 1);
test("another program resets the selector again and again: it is repaired, counted and reported, without a race", async ({
  k8s,
  space,
}) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const path = PATH.services(space.namespace, "cache-master");
  const { pod, name } = await group.master();
  const right = pod.metadata?.labels?.[LABEL.instance];
  const wrong = (await group.pods()).find(({ metadata }) => metadata?.name !== name)?.metadata?.labels?.[LABEL.instance];
  const counted = async (): Promise<number> => await metricSum(k8s, `redis_ha_events_total{reason="${REASON.SelectorRepaired}"}`);
  const before = await counted();

  const reset = async (): Promise<boolean> => {
    const { spec } = await k8s.kube.get<Service>(path);
    if (spec?.selector?.[LABEL.instance] !== right) return false;
    await k8s.kube.mergePatch(path, { spec: { selector: { [LABEL.instance]: wrong } } });
    return true;
  };
  const countEvents = async (): Promise<number> => {
    const events = await eventsSoFar(k8s, space.namespace, "Service", "cache-master");
    const repairs = events.filter(({ reason }) => reason === REASON.SelectorRepaired);
    expect(repairs.every(({ message }) => message.includes("--show-managed-fields"))).toBe(true);
    return repairs.reduce((sum, { count }) => sum + count, 0);
  };

  let resets = 0;
  await withoutSelectorWebhook(k8s, space.namespace, "cache-master", async () => {
    await reset();
    await waitUntil("the Event about the repair", 5000, async () => expect(await countEvents()).toBeGreaterThan(0));
    expect((await group.master()).name).toBe(name);

    // Like `helm upgrade`: add a label that the master does not have.
    await k8s.kube.mergePatch(path, { spec: { selector: { component: "master" } } });
    await waitUntil("the label to be removed", 5000, async () => {
      const { spec } = await k8s.kube.get<Service>(path);
      expect(Object.keys(spec?.selector ?? {}).sort()).toEqual([LABEL.cluster, LABEL.instance]);
    });
    await waitUntil("the program to be named", 5000, async () => {
      const events = await eventsSoFar(k8s, space.namespace, "Service", "cache-master");
      expect(events.map(({ message }) => message).join("\n")).toContain(
        "redis-ha-test changed the selector of Service cache-master (component=master)",
      );
    });

    const until = performance.now() + RESETS_MS;
    while (performance.now() < until) {
      if (await reset()) resets += 1;
      await sleep(20);
    }
  });
  await waitUntil("the last repair", 5000, async () => expect((await group.master()).name).toBe(name));
  const repairs = (await counted()) - before;
  say(`the selector was reset ${resets} times in ${RESETS_MS} ms, counted ${repairs} times`);
  expect(resets, "repaired again and again").toBeGreaterThan(3);
  expect(resets, "but not in a race").toBeLessThanOrEqual(MOST_REPAIRS);
  // Each replica of the handlers counts the resets that it sees. Two resets in quick succession can count as one.
  expect(repairs).toBeGreaterThanOrEqual(resets / 2);
  await waitUntil("the Events about all of it", 5000, async () => expect(await countEvents()).toBeGreaterThanOrEqual(resets / 2));
  expect(await group.history(), "no change of master").toHaveLength(0);
  // redis-ha closes all connections to the wrongly selected pod, including the test's. So the check may need retries.
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
});
