import { expect, test, vi } from "vitest";
import { DeletedGroups } from "../../../handlers/observe/lookups/deleted-groups.ts";
import { KubeError } from "../../../kube/error.ts";
import type { Pod } from "../../../kube/types.ts";
import { createMetrics, forgetGroup } from "../../../report/metrics.ts";

const CACHE = "shop/cache";
const podOf = (kind: string, name = "cache-1"): Pod =>
  ({ metadata: { ownerReferences: [{ apiVersion: "apps/v1", kind, name, uid: "u", controller: true }] } }) as Pod;

/** Creates a `DeletedGroups` with a fake API server, which answers NotFound unless `workloadExists` is true. */
function deletedGroups(workloadExists: boolean): DeletedGroups {
  const missing = new KubeError({ status: 404, reason: "NotFound", message: "gone" });
  return new DeletedGroups({ get: <T>() => (workloadExists ? Promise.resolve({} as T) : Promise.reject(missing)) });
}
const answered = async (): Promise<void> => await new Promise(setImmediate);

/** Removes the group's last pod. Returns the ms until the group counts as deleted, checking every 5 s. */
async function forgottenAfter(groups: DeletedGroups, kind: string, hasService: boolean): Promise<number | undefined> {
  expect(groups.checkAndForget(CACHE, [podOf(kind)], hasService, 1_000_000)).toBe(false);
  for (let after = 5000; after <= 900_000; after += 5000) {
    if (groups.checkAndForget(CACHE, [], hasService, 1_000_000 + after)) return after;
    await answered();
  }
  return undefined;
}

test("a group without pods and Services is forgotten within 30 s", async () => {
  expect(await forgottenAfter(deletedGroups(false), "StatefulSet", false)).toBeLessThan(30_000);
});

test("a group whose Deployment was deleted is forgotten within 30 s, although its Services stay", async () => {
  expect(await forgottenAfter(deletedGroups(false), "ReplicaSet", true)).toBeLessThan(30_000);
});

test("a group that is scaled to 0 is kept for ten minutes, counted from its last pod", async () => {
  const groups = deletedGroups(true);
  expect(await forgottenAfter(groups, "ReplicaSet", true)).toBeGreaterThanOrEqual(600_000);
  expect(await forgottenAfter(groups, "ReplicaSet", true)).toBeGreaterThanOrEqual(600_000);
});

test("no metric names a group that was deleted", async () => {
  const metrics = createMetrics();
  const labels = { namespace: "shop", group: "cache" };
  metrics.masterChanges.inc({ ...labels, reason: "FailedOver" });
  metrics.masterChanges.inc({ ...labels, group: "carts", reason: "FailedOver" });
  metrics.lostBytes.inc(labels, 7);
  forgetGroup(metrics, { namespace: "shop", cluster: "cache" });
  const text = await metrics.registry.metrics();
  expect(text).not.toContain('group="cache"');
  expect(text).toContain('group="carts"');
});

test.each([
  ["a usual owner is kept", "cache-1", false, 1],
  ["the owners of a stopped group are not kept", "cache-1", true, 0],
  ["an owner with a name of kilobytes is not kept", "x".repeat(4096), false, 0],
])("%s", (_, name, isStopped, requests) => {
  const get = vi.fn().mockResolvedValue({});
  const groups = new DeletedGroups({ get });
  groups.checkAndForget(CACHE, [podOf("ReplicaSet", name)], true, 1_000_000);
  if (isStopped) groups.forget(CACHE);
  groups.checkAndForget(CACHE, [], true, 1_005_000);
  expect(get).toHaveBeenCalledTimes(requests);
});

const ANNOTATED = { metadata: { annotations: { "redis-ha.io/cluster": "cache" } } };

test.each([
  ["nothing", { replicas: 0, template: ANNOTATED }, true],
  ["plain-pods", { replicas: 1, template: {} }, true],
  ["pods", { replicas: 3, template: ANNOTATED }, false],
])(
  "a workload that wants %s is told from the others; only one that wants pods is never forgotten",
  async (want, spec, isForgotten) => {
    // The ReplicaSet of the last pods is an old one, so only its Deployment tells.
    const replicaSet = { metadata: podOf("Deployment", "cache").metadata, spec: { replicas: 0 } };
    for (const kind of ["ReplicaSet", "StatefulSet"]) {
      const groups = new DeletedGroups({
        get: async <T>(path: string) => (path.includes("/replicasets/") ? replicaSet : { spec }) as T,
      });
      groups.checkAndForget(CACHE, [podOf(kind)], true, 1_000_000);
      groups.checkAndForget(CACHE, [], true, 1_005_000);
      await answered();
      expect(groups.workloadsWant(CACHE)).toBe(want);
      expect((await forgottenAfter(groups, kind, true)) !== undefined).toBe(isForgotten);
    }
  },
);

test("the workload is read once, as soon as the last pod begins to end", async () => {
  const get = vi.fn().mockResolvedValue({ spec: { replicas: 0, template: ANNOTATED } });
  const groups = new DeletedGroups({ get });
  const staying = podOf("StatefulSet");
  const ending = { metadata: { ...staying.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } } as Pod;
  groups.see(CACHE, [staying, ending], 1_000_000);
  expect([get.mock.calls.length, groups.workloadsWant(CACHE)]).toEqual([0, undefined]);
  groups.see(CACHE, [ending, ending], 1_000_001);
  expect(groups.workloadsWant(CACHE)).toBe("pods");
  await answered();
  groups.see(CACHE, [ending], 1_000_002);
  expect([get.mock.calls.length, groups.workloadsWant(CACHE)]).toEqual([1, "nothing"]);
  groups.see(CACHE, [staying], 1_000_003);
  expect(groups.workloadsWant(CACHE)).toBeUndefined();
});
