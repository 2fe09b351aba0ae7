import { afterEach, beforeEach, expect, test } from "vitest";
import { type Handlers, startHandlers } from "../../../handlers/manager.ts";
import { competingPods } from "../../../handlers/other-handlers.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { HANDLERS_FOR, HANDLERS_LABELS, handlersName } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const pod = (name: string, handlersFor?: string, phase = "Running"): Pod => ({
  metadata: { name, labels: { ...HANDLERS_LABELS, ...(handlersFor === undefined ? {} : { [HANDLERS_FOR]: handlersFor }) } },
  status: { phase },
});

test("shared and separate handlers compete with each other, unless their pod has ended", () => {
  const pods = [pod("shared"), pod("shop", "shop"), pod("blog", "blog", "Pending"), pod("evicted", undefined, "Failed")];
  expect(competingPods(pods, "shop")).toEqual(["shared"]);
  expect(competingPods(pods, undefined)).toEqual(["shop", "blog"]);
});

let api: FakeApi;
let handlers: Handlers | undefined;
beforeEach(async () => {
  api = await startFakeApi();
});
afterEach(async () => {
  await handlers?.stop();
  handlers = undefined;
  await api.close();
});

function start(handlersFor: string | undefined): Promise<Handlers> {
  const parts = { kube: api.kube, reporter: { report: () => undefined }, log: silentLog(), metrics: createMetrics() };
  return startHandlers({ ...parts, namespace: "sys", identity: "one", handlersFor });
}

test.each([
  ["shop", undefined],
  [undefined, "shop"],
])("the handlers for %s take their Lease only after the pod of the handlers for %s is gone", async (own, other) => {
  const [path, lease] = [PATH.pods("sys", "other"), PATH.leases("sys", handlersName(own))];
  api.put(path, pod("other", other));
  const started = start(own);
  await expect
    .poll(() => api.seen.filter((one) => one === `GET ${PATH.pods("sys")}`).length, { timeout: 10_000 })
    .toBeGreaterThan(1);
  expect(api.objects.has(lease)).toBe(false);
  api.drop(path);
  handlers = await started;
  await expect.poll(() => api.objects.get(lease), { timeout: 10_000 }).toMatchObject({ spec: { holderIdentity: "one" } });
});

test("separate handlers request only their own namespace, the namespace of redis-ha and the nodes", async () => {
  handlers = await start("shop");
  await expect.poll(() => handlers?.leads(), { timeout: 10_000 }).toBe(true);
  expect(new Set(api.seen.filter((one) => !/\/namespaces\/(shop|sys)\//.test(one)))).toEqual(new Set([`GET ${PATH.nodes()}`]));
});
