/** A pod that cannot start on the original PVC gets a sibling, against a stand-in for the cluster. */
import { afterEach, expect, test, vi } from "vitest";
import type { Pod } from "../../../kube/types.ts";
import { LABEL } from "../../../model/names.ts";
import { SPREAD } from "../../../model/timing.ts";
import { claimOf, StandIn, type StoredPod } from "./stand-in.ts";

const [ONE, TWO, THREE] = ["cache-1-redis-ha", "cache-2-redis-ha", "cache-3-redis-ha"] as const;

const podOn = (cluster: StandIn, claim: string): StoredPod =>
  cluster.opened().find((pod) => claimOf(pod) === claim) ?? expect.unreachable(`no pod on ${claim}`);

const lacks = (type: string, reason = ""): object => ({
  phase: "Pending",
  conditions: [{ type, status: "False", reason, lastTransitionTime: "2020-01-01T00:00:00Z" }],
});
const UNSCHEDULABLE = lacks("PodScheduled", "Unschedulable");
const UNMOUNTED = lacks("PodReadyToStartContainers");
const crashed = (restartCount: number): object => ({
  phase: "Running",
  containerStatuses: [{ name: "redis", restartCount, state: { waiting: { reason: "CrashLoopBackOff" } } }],
});

const pass = (ms: number): unknown => vi.setSystemTime(Date.now() + ms);
afterEach(() => vi.useRealTimers());

/** Three pods, of which the one on the original has this status, some seconds after it has got that PVC. */
async function group(status: object, seconds: number, master: string = ONE, cluster = new StandIn()): Promise<StandIn> {
  pass(0);
  await cluster.settle(3);
  cluster.promote(podOn(cluster, master));
  // The handlers give each pod a role at once, also one that has not started.
  for (const { metadata } of cluster.living()) metadata.labels = { [LABEL.role]: "replica", ...metadata.labels };
  await cluster.round();
  podOn(cluster, "cache").status = status as NonNullable<Pod["status"]>;
  pass(seconds * 1000);
  return cluster;
}

/** The claims in use after the evicted pods have ended. */
async function claimsLater(cluster: StandIn): Promise<string[]> {
  await cluster.settle(3);
  for (const pod of cluster.pods.values()) if (pod.metadata.deletionTimestamp) cluster.remove(pod);
  return await cluster.settle(3);
}

test.for([
  ["finds no node", UNSCHEDULABLE, 20, THREE],
  ["has just begun to look for one", UNSCHEDULABLE, 19, "cache"],
  ["gets no disk", UNMOUNTED, 90, THREE],
  ["may get it yet", UNMOUNTED, 89, "cache"],
  ["keeps crashing", crashed(3), 30, THREE],
  ["has crashed once", crashed(1), 30, "cache"],
  ["crashes long after its start", crashed(3), 900, "cache"],
  ["waits for its disk after a reboot", { ...UNMOUNTED, initContainerStatuses: [{ state: { terminated: {} } }] }, 900, "cache"],
  ["pulls its image", { phase: "Pending" }, 900, "cache"],
] as const)("the PVC of a pod that %s", async ([, status, seconds, claim]) => {
  expect(await claimsLater(await group(status, seconds))).toEqual([ONE, TWO, claim].sort());
});

const IN_ZONE = {
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "example.com/zone", operator: "DoesNotExist" }] }] },
};

test.for([
  ["any node", undefined, 299, "cache"],
  ["any node", undefined, 300, THREE],
  ["each node of a zone", IN_ZONE, 299, "cache"],
] as const)("a pod waits for an autoscaler if %s can mount the original: %j, %i s", async ([, nodeAffinity, seconds, claim]) => {
  const cluster = new StandIn();
  cluster.volume = () => ({ spec: { nodeAffinity } });
  expect(await claimsLater(await group(UNSCHEDULABLE, seconds, ONE, cluster))).toEqual([ONE, TWO, claim].sort());
});

test("it keeps the original if that has the newest data, or while no master runs", async () => {
  expect(await claimsLater(await group(UNMOUNTED, 90, "cache"))).toContain("cache");
  const cluster = await group(UNMOUNTED, 90);
  const waiting = podOn(cluster, "cache");
  cluster.terminate(podOn(cluster, ONE));
  await cluster.round();
  expect(cluster.living()).toContain(waiting);
});

test("it is not evicted if no sibling can be made", async () => {
  const cluster = await group(UNMOUNTED, 90);
  cluster.quota = 3;
  const waiting = podOn(cluster, "cache");
  await claimsLater(cluster);
  expect(cluster.living()).toContain(waiting);
});

test("the next pod gets a sibling too, and a later one the original again", async () => {
  const cluster = await group(UNSCHEDULABLE, 30);
  await claimsLater(cluster);
  cluster.remove(podOn(cluster, THREE));
  expect(await claimsLater(cluster)).toEqual([ONE, TWO, THREE]);
  pass(SPREAD.avoidMs);
  cluster.remove(podOn(cluster, THREE));
  expect(await claimsLater(cluster)).toEqual(["cache", ONE, TWO]);
});
