import { queryObjects } from "node:v8";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { isOutsider, selectorBack, watchAbandoned } from "../../../handlers/abandoned-services.ts";
import { workloadFact } from "../../../handlers/observe/lookups/workloads.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Deployment, Pod, Service } from "../../../kube/types.ts";
import { deploymentInName } from "../../../model/workloads/pod-names.ts";
import { silentLog } from "../../../report/log.ts";
import type { Occurrence } from "../../../report/report.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const RECORD = {
  pod: "legacy-7d4b9c6f8-x2x5z",
  uid: "u1",
  instance: "abcdefghij",
  ip: "10.0.0.1",
  epoch: 3,
  since: "2026-11-22T12:00:00Z",
  reason: "Adopted",
};
const ORIGINAL = JSON.stringify({ app: "legacy" });

function service(more: Record<string, string> = {}, selector: Record<string, string> = {}): Service {
  const annotations = {
    "redis-ha.io/master": JSON.stringify(RECORD),
    "redis-ha.io/history": "[]",
    "redis-ha.io/original-selector": ORIGINAL,
    ...more,
  };
  const labels = { "redis-ha.io/cluster": "cache", team: "a" };
  return {
    metadata: { name: "legacy", namespace: "shop", uid: "s1", resourceVersion: "1", annotations, labels },
    spec: { selector: { "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "abcdefghij", ...selector } },
  };
}

function deployment(annotations = {}, template: object = {}): Deployment {
  const spec = { selector: { matchLabels: { app: "legacy", tier: "b" } }, template: { metadata: template } };
  return { metadata: { name: "legacy", namespace: "shop", annotations }, spec } as Deployment;
}

const outsider = (more: Pod["metadata"] = {}, phase = "Running"): Pod => ({
  metadata: { name: "legacy-5c5c5c5c5-abcde", namespace: "shop", labels: { app: "legacy" }, ...more },
  status: { phase },
});

test("the name of a pod contains the name of its Deployment", () => {
  expect(deploymentInName("legacy-7d4b9c6f8-x2x5z")).toBe("legacy");
  expect(deploymentInName("my-old-redis-7d4b9c6f8-x2x5z")).toBe("my-old-redis");
  for (const other of ["store-0", "store-12", "cache", "my-store-0"]) expect(deploymentInName(other)).toBeUndefined();
});

/** Returns a Deployment name of this length, and a name that Kubernetes could generate for one of its pods. */
function named(length: number): { name: string; pod: string } {
  const name = "-redis".padStart(length, "a");
  return { name, pod: `${`${name}-7d4b9c6f85-`.slice(0, 58)}x2x5z` };
}

test.each([46, 47, 50, 54])("a Deployment name of %i characters is found in the shortened name of its pod", (length) => {
  const { name, pod } = named(length);
  expect(deploymentInName(pod)).toBe(name);
});

test.each([55, 57, 58, 63])("a Deployment name of %i characters is not mistaken for a shorter one", (length) => {
  expect(deploymentInName(named(length).pod)).toBeUndefined();
});

describe("selectorBack", () => {
  const read = (object: Deployment) => workloadFact({ kind: "Deployment", name: "legacy" }, object);

  test("a Service that was taken over gets its former selector", () => {
    expect(selectorBack(service(), read(deployment()))).toEqual({ app: "legacy" });
  });

  test("a Service that redis-ha made gets the selector of the Deployment", () => {
    const own = service();
    delete own.metadata?.annotations?.["redis-ha.io/original-selector"];
    expect(selectorBack(own, read(deployment()))).toEqual({ app: "legacy", tier: "b" });
  });

  test.each([
    ["its annotation", deployment({ "redis-ha.io/cluster": "cache" })],
    ["a mistyped annotation", deployment({ "redis-ha.io/clutser": "cache" })],
    ["its template's annotation", deployment({}, { annotations: { "redis-ha.io/cluster": "cache" } })],
    ["its template's label", deployment({}, { labels: { "redis-ha.io/cluster": "cache" } })],
  ])("the Service is left alone while the workload asks for redis-ha by %s", (_, asking) => {
    expect(selectorBack(service(), read(asking))).toBeUndefined();
  });

  test("the Service is left alone if it had no selector before", () => {
    expect(selectorBack(service({ "redis-ha.io/original-selector": "{}" }), read(deployment()))).toBeUndefined();
  });
});

test("an outsider runs, is not terminating, and has no key of redis-ha", () => {
  expect(isOutsider(outsider())).toBe(true);
  expect(isOutsider(outsider({}, "Pending"))).toBe(false);
  expect(isOutsider(outsider({ deletionTimestamp: new Date("2026-11-22T12:00:00Z") } as never))).toBe(false);
  expect(isOutsider(outsider({ annotations: { "redis-ha.io/cluster": "cache" } }))).toBe(false);
});

describe("watchAbandoned", () => {
  let api: FakeApi;
  let wake = (): void => undefined;
  let remaining = (): string[] => [];
  let stop: (() => Promise<void>) | undefined;
  beforeEach(async () => {
    api = await startFakeApi();
  });
  afterEach(async () => {
    await stop?.();
    await api.close();
  });

  const path = PATH.services("shop", "legacy");
  const stored = (): Service => api.objects.get(path) as Service;
  const patches = (): string[] => api.seen.filter((line) => line.startsWith("PATCH"));

  function start({ pods = [] as Pod[], leading = true, withoutPodsMs = 0, everyMs = 20 } = {}): Occurrence[] {
    const reports: Occurrence[] = [];
    ({ stop, wake, remaining } = watchAbandoned({
      kube: api.kube,
      reporter: { report: (occurrence) => void reports.push(occurrence) },
      log: silentLog(),
      leading: () => leading,
      services: () => [stored()],
      pods: () => pods,
      budgetsOf: () => ({}),
      everyMs,
      withoutPodsMs,
    }));
    return reports;
  }

  function putObjects({ annotations = {} } = {}): void {
    api.put(path, service() as never);
    api.put(PATH.deployments("shop", "legacy"), deployment(annotations) as never);
    api.put(PATH.pods("shop", "legacy-5c5c5c5c5-abcde"), outsider() as never);
  }

  const injected = (phase: string): Pod => ({
    metadata: { name: "x", namespace: "shop", labels: { "redis-ha.io/cluster": "cache" } },
    status: { phase },
  });

  test("a group without pods remains for as long as its workload names it", async () => {
    const workload = PATH.deployments("shop", "legacy");
    api.put(path, service() as never);
    api.put(workload, deployment({}, { annotations: { "redis-ha.io/cluster": "cache" } }) as never);
    const pods: Pod[] = [];
    start({ pods });
    await vi.waitUntil(() => api.seen.filter((line) => line.includes(workload)).length > 1);
    expect(remaining()).toEqual(["shop/cache"]);
    api.drop(workload);
    await vi.waitFor(() => expect(remaining()).toEqual([]));
    pods.push(injected("Running"));
    expect(remaining()).toEqual(["shop/cache"]);
  });

  test("the outsiders of earlier pages are not kept in memory, because each can have a megabyte", async () => {
    class Spec {}
    const kept: number[] = [];
    // Do not use `vi.spyOn`: it stores each returned list, which would keep the pods in memory.
    api.kube.list = async <T>() => {
      kept.push(queryObjects(Spec, { format: "count" }));
      const items = Array.from({ length: 10 }, () => ({ ...outsider(), spec: new Spec() }));
      return { metadata: { continue: `page-${kept.length}` }, items: items as T[] };
    };
    putObjects();
    start();
    await vi.waitFor(() => expect(patches()).toHaveLength(1), { timeout: 50_000 });
    expect(kept).toHaveLength(5);
    expect(Math.max(...kept)).toBeLessThanOrEqual(20);
  });

  test("the Service of a StatefulSet is given back", async () => {
    api.put(path, service({ "redis-ha.io/master": JSON.stringify({ ...RECORD, pod: "legacy-0" }) }) as never);
    api.put(PATH.statefulSets("shop", "legacy"), deployment() as never);
    api.put(PATH.pods("shop", "legacy-0"), outsider({ name: "legacy-0" }) as never);
    const reports = start();
    await vi.waitFor(() => expect(reports).toHaveLength(1), { timeout: 50_000 });
    expect(stored().spec?.selector).toEqual({ app: "legacy" });
    expect(reports[0]?.message).toContain("StatefulSet legacy runs without redis-ha");
  });

  test("a Service without a group is given back, without any field of redis-ha", async () => {
    putObjects();
    const reports = start({ pods: [injected("Failed")] });
    await vi.waitFor(() => expect(reports).toHaveLength(1), { timeout: 5000 });
    expect(stored().spec?.selector).toEqual({ app: "legacy" });
    expect(stored().metadata?.annotations).toEqual({});
    expect(stored().metadata?.labels).toEqual({ team: "a" });
    expect(reports[0]).toMatchObject({
      reason: "ServiceGivenBack",
      namespace: "shop",
      cluster: "cache",
      involved: [
        { kind: "Service", name: "legacy" },
        { kind: "Deployment", name: "legacy" },
      ],
    });
    expect(reports[0]?.message).toContain("leads to legacy-5c5c5c5c5-abcde");
  });

  test("a Service is given back to a plain workload that has replaced the deleted one", async () => {
    api.put(path, service() as never);
    api.put(PATH.pods("shop", "next"), outsider({ name: "next", creationTimestamp: "2026-11-23T12:00:00Z" }) as never);
    start();
    await vi.waitFor(() => expect(stored().spec?.selector).toEqual({ app: "legacy" }), { timeout: 50_000 });
  });

  test("a workload that has left its group gets its Service as soon as its plain pod runs", async () => {
    putObjects();
    api.drop(PATH.pods("shop", "legacy-5c5c5c5c5-abcde"));
    const pods = [injected("Running")];
    start({ pods, withoutPodsMs: 3_600_000, everyMs: 3_600_000 });
    pods.pop();
    wake();
    await vi.waitUntil(() => api.seen.filter((line) => line.includes("/pods")).length > 1);
    api.put(PATH.pods("shop", "legacy-5c5c5c5c5-abcde"), outsider() as never);
    await vi.waitFor(() => expect(stored().spec?.selector).toEqual({ app: "legacy" }));
  });

  test("a deleted workload has time to come back", async () => {
    api.put(path, service() as never);
    api.put(PATH.pods("shop", "next"), outsider({ name: "next", creationTimestamp: "2026-11-23T12:00:00Z" }) as never);
    start({ withoutPodsMs: 3_600_000 });
    await vi.waitUntil(() => api.seen.filter((line) => line.includes("/deployments/")).length > 2);
    expect(patches()).toEqual([]);
  });

  test("a Service that redis-ha made is not led to several plain pods", async () => {
    putObjects();
    delete stored().metadata?.annotations?.["redis-ha.io/original-selector"];
    for (const name of ["one", "two"])
      api.put(PATH.pods("shop", name), outsider({ name, labels: { app: "legacy", tier: "b" } }) as never);
    const reports = start();
    await vi.waitFor(() => expect(reports[0]?.message).toContain("separate masters"), { timeout: 50_000 });
    expect(patches()).toEqual([]);
  });

  const claimed = service({ "redis-ha.io/master": JSON.stringify({ ...RECORD, reason: "WaitingForPods" }) });

  test.each([
    { why: "a pod of the group is there", pods: [injected("Running")] },
    { why: "a pod of the group is coming", pods: [injected("Pending")] },
    { why: "this process does not lead", leading: false },
    { why: "the workload still has the annotation", annotations: { "redis-ha.io/cluster": "cache" } },
    { why: "there is no outsider", lacks: PATH.pods("shop", "legacy-5c5c5c5c5-abcde") },
    { why: "the workload is gone", lacks: PATH.deployments("shop", "legacy") },
    { why: "the first master is chosen, but not confirmed yet", instead: claimed },
  ])("the Service is not changed while $why", async ({ annotations = {}, lacks, instead, ...options }) => {
    putObjects({ annotations });
    if (lacks !== undefined) api.drop(lacks);
    if (instead !== undefined) api.put(path, instead as never);
    const reports = start(options);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect([reports, patches()]).toEqual([[], []]);
  });
});

test("the master record of an unchanged Service is parsed only once", async () => {
  const record = vi.fn(() => JSON.stringify(RECORD));
  const one = service();
  Object.defineProperty(one.metadata?.annotations, "redis-ha.io/master", { get: record });
  const services = vi.fn(() => [one]);
  const options = {
    log: silentLog(),
    leading: () => true,
    services,
    pods: () => [],
    everyMs: 1,
    withoutPodsMs: Number.POSITIVE_INFINITY,
  };
  const watch = watchAbandoned(options as unknown as Parameters<typeof watchAbandoned>[0]);
  await expect.poll(() => services.mock.calls.length).toBeGreaterThan(2);
  await watch.stop();
  expect(record).toHaveBeenCalledTimes(1);
});
