/** Tests the memory budget for each namespace's cached Kubernetes objects, and what happens when it is exceeded. */
import { expect, onTestFinished, test, vi } from "vitest";
import { serviceSpecs } from "../../../handlers/decide/objects/service-specs.ts";
import { startHandlers } from "../../../handlers/manager.ts";
import { NamespaceBudgets } from "../../../handlers/namespace-budgets.ts";
import { askSlices } from "../../../handlers/observe/services/endpoints-view.ts";
import { podFact } from "../../../handlers/observe/watch/pod-fact.ts";
import { usedOfPod, usedOfPolicy } from "../../../handlers/observe/watch/used-fields.ts";
import { MemoryBudget } from "../../../kube/limits/memory-budget.ts";
import { PATH } from "../../../kube/paths.ts";
import type { KubeObject, NetworkPolicy, Pod } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { LABEL, MANAGED_BY } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { injected, redisPod } from "../webhook/support.ts";

const MIB = 1024 * 1024;
const heap = vi.hoisted(() => ({ heap_size_limit: 0 }));
vi.mock("node:v8", () => ({ getHeapStatistics: () => heap }));

const SOON = { timeout: 30_000 };
const EXPIRED = JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired" } });
const UID = crypto.randomUUID();
const labels = { [LABEL.managedBy]: MANAGED_BY, [LABEL.cluster]: "cache" };
function newBudget(heapMiB: number, running: readonly string[] = []): MemoryBudget {
  heap.heap_size_limit = heapMiB * MIB;
  const isRunning = (namespace: string, group: string): boolean => running.includes(`${namespace}/${group}`);
  return new NamespaceBudgets({ reporter: { report: vi.fn() }, pods: () => [], isRunning, onRefused: vi.fn(), onRoom: vi.fn() })
    .memory;
}
const inGroup = (object: KubeObject, namespace: string, group: string, name = group): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, namespace, name, labels: { ...object.metadata?.labels, [LABEL.cluster]: group } },
});
const policy = (namespace: string, name: string, rules = 9900): NetworkPolicy => ({
  metadata: { namespace, name, labels },
  spec: { podSelector: {}, ingress: Array(rules).fill({}) },
});

function member(namespace: string, annotations = {}): Pod {
  const pod = injected(redisPod({ cluster: "cache", ...annotations })) as Pod;
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "cache-7d4", uid: UID, controller: true }];
  const one = { name: "redis", image: "", imageID: "", ready: true, restartCount: 1, state: { running: {} }, lastState: {} };
  const conditions = Array(6).fill({ type: "ContainersReady", status: "True" });
  const status = { phase: "Running", conditions, containerStatuses: [one], initContainerStatuses: [one, one] };
  return { ...pod, metadata: { ...pod.metadata, namespace, name: "cache-1", uid: UID, ownerReferences }, status };
}

async function newApi() {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  return api;
}

test("the used fields of a pod give the same fact as the whole pod", () => {
  const pod = member("shop", { tls: "secret:tls", users: "separate", "master-name": "mymaster", auth: "secret:own/key" });
  expect(podFact(usedOfPod(pod))).toEqual(podFact(pod) ?? "a fact");
});

test("the rules of a user's NetworkPolicy are not kept", () => {
  expect(usedOfPolicy({ ...policy("a", "b"), metadata: {} }).spec).toEqual({ podSelector: {} });
});

test.each([
  [300, 1, 160],
  [1000, 1, 320],
  [1000, 1000, 320],
])("%i groups in %i namespaces have room in a heap of %i MiB", (groups, namespaces, heapMiB) => {
  const metadata = { namespace: "shop", uid: UID, labels };
  const endpoint = { addresses: ["10.244.100.100"], conditions: { ready: true }, targetRef: { uid: UID } };
  const service = { metadata: { ...metadata, annotations: { a: "x".repeat(2000) } }, ...serviceSpecs("cache", 6379).master };
  const thrice = [usedOfPod(member("shop")), service, { metadata, endpoints: [endpoint, endpoint] }];
  const budget = newBudget(heapMiB);
  for (const object of [...thrice, ...thrice, ...thrice]) {
    const account = budget.account();
    for (let at = 0; at < groups; at += 1) account.admit(inGroup(object, `n${at % namespaces}`, `cache-${at}`));
  }
  expect([...budget.incomplete()]).toEqual([]);
});

test("several large namespaces together do not fill the heap, and a small one still has room", () => {
  const account = newBudget(160).account();
  let kept = 0;
  for (const namespace of "abcdef") while (account.admit(policy(namespace, `p${kept}`))) kept += 1;
  expect(kept * sizeOf(policy("a", "p"))).toBeLessThan(64 * MIB);
  expect(account.admit(member("shop"))).toBe(true);
});

test("while other namespaces take all the room, running groups replace and add pods, and only new groups are refused", () => {
  const groups = Array.from({ length: 100 }, (_, at) => `g${at}`);
  const budget = newBudget(
    160,
    groups.map((group) => `shop/${group}`),
  );
  const [account, pod] = [budget.account(), usedOfPod(member("shop"))];
  const add = (names: string): void => {
    for (const group of groups) for (const name of names) account.admit(inGroup(pod, "shop", group, group + name));
  };
  add("abc");
  for (const group of groups) for (const name of "abc") account.release(`shop/${group}${name}`);
  for (let at = 0; at < 5000; at += 1) account.admit(inGroup(pod, `hostile-${at % 50}`, `g${at}`));
  expect(account.admit(inGroup(pod, "shop", "new"))).toBe(false);
  add("defg");
  expect(groups.filter((group) => !budget.isComplete("shop", group))).toEqual([]);
  expect(budget.isComplete("shop", "new")).toBe(false);
});

test("a list gives the room of a deleted object to a new one", async () => {
  const [api, memory] = [await newApi(), new MemoryBudget({ bytes: MIB })];
  api.put(PATH.networkPolicies("a", "old"), policy("a", "old"));
  const watch = watchObjects({ kube: api.kube, log: silentLog(), path: PATH.networkPolicies("a"), memory });
  onTestFinished(() => watch.stop());
  await expect.poll(api.watches, SOON).toBe(1);
  api.dropSilently(PATH.networkPolicies("a", "old"));
  api.put(PATH.networkPolicies("a", "new"), policy("a", "new"));
  api.sendLine(EXPIRED);
  await expect.poll(() => [...watch.items().keys()], SOON).toEqual(["a/new"]);
});

test("an object that grows too large keeps its former version, until a list finds room for it", async () => {
  const [api, memory] = [await newApi(), new MemoryBudget({ bytes: MIB })];
  const put = (name: string, rules?: number) => api.put(PATH.networkPolicies("a", name), policy("a", name, rules));
  put("large");
  put("growing", 1);
  const options = { kube: api.kube, log: silentLog(), path: PATH.networkPolicies("a"), memory, relistMs: 200 };
  const watch = watchObjects<NetworkPolicy>(options);
  onTestFinished(() => watch.stop());
  await watch.synced;
  put("growing");
  await expect.poll(() => memory.isComplete("a"), SOON).toBe(false);
  expect(watch.items().get("a/growing")?.spec?.ingress).toHaveLength(1);
  api.dropSilently(PATH.networkPolicies("a", "large"));
  await expect.poll(() => memory.isComplete("a"), SOON).toBe(true);
  expect(watch.items().get("a/growing")?.spec?.ingress).toHaveLength(9900);
});

/**
 * Starts the handlers with enough memory for about 40 groups.
 * @param groups how many groups each namespace has
 */
async function start(groups: Record<string, number>) {
  heap.heap_size_limit = 16 * MIB;
  const [api, report] = [await newApi(), vi.fn()];
  for (const [namespace, count] of Object.entries(groups))
    for (let at = 0; at < count; at += 1)
      api.put(`${PATH.pods()}/${namespace}-${at}`, inGroup(member(namespace, { cluster: `g${at}` }), namespace, `g${at}`));
  const common = { kube: api.kube, log: silentLog(), metrics: createMetrics(), reporter: { report } };
  const handlers = await startHandlers({ ...common, namespace: "redis-ha-system", identity: "me" });
  onTestFinished(() => handlers.stop());
  return { api, report, managed: (): string[] => handlers.groups().map(({ group }) => `${group.namespace}/${group.cluster}`) };
}

test("only the group without room stops, with an Event, and it starts again later", async () => {
  const { api, report, managed } = await start({ large: 2, shop: 1 });
  await expect.poll(api.watches, SOON).toBeGreaterThanOrEqual(7);
  const names = [..."abcdefghijkl"];
  for (const name of "abc") api.put(`${PATH.networkPolicies()}/${name}`, policy("shop", name));
  for (const name of names) api.put(`${PATH.services()}/${name}`, inGroup(policy("large", name), "large", "g0", name));
  await expect.poll(managed, SOON).toEqual(["large/g1", "shop/g0"]);
  const event = () => report.mock.calls.flat().find((one) => one.reason === "NamespaceOverBudget" && one.namespace === "large");
  await expect.poll(event, SOON).toMatchObject({ involved: [{ kind: "Pod" }] });
  for (const name of names) api.drop(`${PATH.services()}/${name}`);
  api.sendLine(EXPIRED);
  await expect.poll(managed, SOON).toEqual(["large/g1", "shop/g0", "large/g0"]);
});

test("after a start, large namespaces at the top of the list leave room for a later one", async () => {
  const { managed } = await start({ a: 50, b: 50, c: 50, shop: 10 });
  expect(managed().filter((key) => key.startsWith("shop/"))).toHaveLength(10);
  expect(managed().length).toBeLessThan(50);
});

test("of many large EndpointSlices of a Service only the first ones are kept", async () => {
  const api = await newApi();
  const slice = { metadata: {}, endpoints: Array(1000).fill({ addresses: ["10.0.0.1"] }) };
  for (let at = 0; at < 20; at += 1) api.put(PATH.endpointSlices("a", `s${at}`), slice);
  expect((await askSlices(api.kube, "a", "cache-master"))?.length).toBeLessThan(3);
});
