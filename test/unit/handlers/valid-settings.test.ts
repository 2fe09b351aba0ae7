/** Tests that the handlers never use the settings of a running pod whose annotations are invalid. */
import { expect, onTestFinished, test, vi } from "vitest";
import { startHandlers } from "../../../handlers/manager.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { injected, redisPod } from "../webhook/support.ts";

const SOON = { timeout: 30_000 };
const TYPOS = { "redis-ha.io/recovery": "manuel", "redis-ha.io/port": "x", "redis-ha.io/network-policy": "none" };
const VALID = { recovery: "manual", port: 7000, networkPolicy: "namespace" };

/**
 * Starts the handlers.
 * @param pods the changed annotations of each pod, by its name
 */
async function start(pods: Record<string, object>) {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const pod = injected(
    redisPod({ cluster: "cache", auth: "none", recovery: "manual", port: "7000", "network-policy": "namespace" }),
  ) as Pod;
  const put = (name: string, changed: object): void => {
    const annotations = { ...pod.metadata?.annotations, ...changed };
    api.put(`${PATH.pods()}/${name}`, { ...pod, metadata: { ...pod.metadata, namespace: "shop", name, uid: name, annotations } });
  };
  for (const [name, changed] of Object.entries(pods)) put(name, changed);
  const common = { kube: api.kube, log: silentLog(), metrics: createMetrics(), reporter: { report: vi.fn() } };
  const handlers = await startHandlers({ ...common, namespace: "redis-ha-system", identity: "me" });
  onTestFinished(() => handlers.stop());
  await expect.poll(api.watches, SOON).toBeGreaterThanOrEqual(7);
  return { put, view: () => handlers.groups()[0] };
}

test("a pod keeps its last valid settings", async () => {
  const { put, view } = await start({ a: {} });
  await expect.poll(() => view()?.facts, SOON).toBeDefined();
  put("a", TYPOS);
  await expect.poll(() => view()?.facts?.members[0]?.pod.settingErrors, SOON).toHaveLength(2);
  expect(view()?.facts?.settings).toMatchObject(VALID);
});

test("after a restart the settings come from a valid pod, and the port from the spec", async () => {
  const { view } = await start({ a: TYPOS, b: {} });
  await expect.poll(() => view()?.facts?.settings, SOON).toMatchObject(VALID);
  expect(view()?.facts?.members.map(({ pod }) => pod.port)).toEqual([7000, 7000]);
});

test("without valid settings nothing is decided, until a pod is corrected", async () => {
  const { put, view } = await start({ a: TYPOS });
  await expect.poll(() => view()?.halted?.reason, SOON).toBe("HaltedInvalidSettings");
  expect(view()?.plan).toBeUndefined();
  put("a", {});
  await expect.poll(() => view()?.facts?.settings, SOON).toMatchObject(VALID);
});
