/** How much of a namespace's objects the handlers keep, and what happens with a namespace that needs more. */
import { expect, onTestFinished, test, vi } from "vitest";
import { startHandlers } from "../../../handlers/manager.ts";
import { networkPolicySpec } from "../../../handlers/owned/network-policy.ts";
import { serviceSpecs } from "../../../handlers/owned/service-specs.ts";
import { askSlices } from "../../../handlers/watch/endpoints-view.ts";
import { podFact } from "../../../handlers/watch/pod-fact.ts";
import { usedOfPod, usedOfPolicy } from "../../../handlers/watch/used-fields.ts";
import { MemoryBudget, sizeOf } from "../../../kube/memory-budget.ts";
import { PATH } from "../../../kube/paths.ts";
import type { NetworkPolicy, Pod } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import { LABEL, MANAGED_BY } from "../../../model/names.ts";
import { parseSettings } from "../../../model/settings.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { injected, redisPod } from "../webhook/support.ts";

// With so small a heap each namespace has 1 MiB.
vi.mock("node:v8", () => ({ getHeapStatistics: () => ({ heap_size_limit: 0 }) }));

const HEAP = 160 * 1024 * 1024;
const SOON = { timeout: 30_000 };
const UID = crypto.randomUUID();
const labels = { [LABEL.managedBy]: MANAGED_BY, [LABEL.cluster]: "cache" };
const newBudget = (heapBytes = 0) => new MemoryBudget({ heapBytes, onRefused: () => undefined, onComplete: () => undefined });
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
  expect(podFact(usedOfPod(pod), () => false)).toEqual(podFact(pod, () => false) ?? "a fact");
});

test("the rules of a user's NetworkPolicy are not kept", () => {
  expect(usedOfPolicy({ ...policy("a", "b"), metadata: {} }).spec).toEqual({ podSelector: {} });
});

test("the objects of 1,000 groups in one namespace have room with the heap of the manifests", () => {
  const metadata = { namespace: "shop", uid: UID, labels };
  const endpoint = { addresses: ["10.244.100.100"], conditions: { ready: true }, targetRef: { uid: UID } };
  const service = { metadata: { ...metadata, annotations: { a: "x".repeat(2000) } }, ...serviceSpecs("cache", 6379).master };
  const thrice = [usedOfPod(member("shop")), service, { metadata, endpoints: [endpoint, endpoint] }, { metadata }];
  const spec = networkPolicySpec({ ...parseSettings({}, labels).settings, networkPolicy: "labelled" }, "redis-ha-system", false);
  const group = [...thrice, ...thrice, ...thrice, { metadata, spec }];
  const budget = newBudget(HEAP);
  for (const object of group) {
    const account = budget.account();
    for (let at = 0; at < 1000; at += 1) account.admit({ ...object, metadata: { ...object.metadata, name: `cache-${at}` } });
  }
  expect(budget.isComplete("shop")).toBe(true);
});

test("several large namespaces together do not fill the heap, and a small one still has room", () => {
  const account = newBudget(HEAP).account();
  let kept = 0;
  for (const namespace of "abcdef") while (account.admit(policy(namespace, `p${kept}`))) kept += 1;
  expect(kept * sizeOf(policy("a", "p"))).toBeLessThan(0.55 * HEAP);
  expect(account.admit(member("shop"))).toBe(true);
});

test("an object that grows too large keeps its former version, until a list finds room for it", async () => {
  const [api, memory] = [await newApi(), newBudget()];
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

test("only the groups of a namespace without room stop, with an Event, and they start again later", async () => {
  const [api, report] = [await newApi(), vi.fn()];
  for (const namespace of ["large", "shop"]) api.put(`${PATH.pods()}/${namespace}`, member(namespace));
  const common = { kube: api.kube, log: silentLog(), metrics: createMetrics(), reporter: { report } };
  const handlers = await startHandlers({ ...common, namespace: "redis-ha-system", identity: "me" });
  onTestFinished(() => handlers.stop());
  const managed = (): string[] => handlers.groups().map(({ group }) => group.namespace);
  await expect.poll(api.watches, SOON).toBeGreaterThanOrEqual(7);
  for (const name of "ab") api.put(`${PATH.networkPolicies()}/${name}`, policy("large", name));
  await expect.poll(managed, SOON).toEqual(["shop"]);
  const event = () => report.mock.calls.flat().find(({ reason }) => reason === "NamespaceOverBudget");
  await expect.poll(event, SOON).toMatchObject({ namespace: "large", involved: [{ kind: "Pod" }] });
  api.drop(`${PATH.networkPolicies()}/a`);
  api.sendLine(JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired" } }));
  await expect.poll(managed, SOON).toEqual(["shop", "large"]);
});

test("of many large EndpointSlices of a Service only the first ones are kept", async () => {
  const api = await newApi();
  const slice = { metadata: {}, endpoints: Array(1000).fill({ addresses: ["10.0.0.1"] }) };
  for (let at = 0; at < 20; at += 1) api.put(PATH.endpointSlices("a", `s${at}`), slice);
  expect((await askSlices(api.kube, "a", "cache-master")).length).toBeLessThan(3);
});
