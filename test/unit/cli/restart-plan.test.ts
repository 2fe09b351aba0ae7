import { expect, test } from "vitest";
import { lastingFault, planRestart, stillMissing } from "../../../cli/restart/restart-plan.ts";
import { MARK } from "../../../model/names.ts";

const BORN = Date.parse("2030-01-01T00:00:00Z");
const ALL = { createdBefore: BORN + 1 };
const OUTDATED = { ...ALL, otherVersionThan: "0.7.0" };

const pod = (name, { version = "0.6.0", at = BORN } = {}) => ({
  metadata: {
    name,
    uid: `${name}@${at}`,
    creationTimestamp: new Date(at).toISOString(),
    annotations: { [MARK.status]: JSON.stringify({ version }) },
  },
});

function workload(name, pods, { kind = "deployment", spec = {}, status = {} } = {}) {
  const ready = { observedGeneration: 1, updatedReplicas: pods.length, readyReplicas: pods.length };
  const object = { metadata: { name, generation: 1 }, spec: { replicas: pods.length, ...spec }, status: { ...ready, ...status } };
  return { kind, name, pods, object };
}

function group(workloads, status = {}, otherPods = []) {
  const pods = [...workloads.flatMap((one) => one.pods), ...otherPods];
  const members = pods.map(({ metadata }) => ({ pod: metadata.name, createdAt: Date.parse(metadata.creationTimestamp) }));
  const healthy = { state: "ok", master: "a", successors: ["b"], writes: { accepted: true }, notes: [], members };
  return { workloads, otherPods, status: { ...healthy, survival: { settled: true, risks: [] }, ...status } };
}

const three = (options) => ["a", "b", "c"].map((name) => pod(name, options));
const cache = (options, status) => group([workload("cache", three(), options)], status);
const namesIn = (step) => step.workloads.map(({ name }) => name);

test("all workloads of a group are restarted, and that of the master last", () => {
  const workloads = [workload("first", [pod("a")]), workload("sentinel", [pod("s")]), workload("replica", [pod("b")])];
  expect(namesIn(planRestart(group(workloads), ALL))).toEqual(["sentinel", "replica", "first"]);
});

test("a second run leaves out what the first has renewed", () => {
  const renewed = workload("replica", [pod("b", { version: "0.7.0", at: BORN + 1000 })]);
  const half = group([workload("first", [pod("a")]), renewed]);
  expect(namesIn(planRestart(half, ALL))).toEqual(["first"]);
  expect(namesIn(planRestart(half, { ...OUTDATED, createdBefore: BORN + 5000 }))).toEqual(["first"]);
  expect(planRestart(group([workload("cache", three({ version: "0.7.0" }))]), OUTDATED)).toEqual({ action: "none" });
  expect(planRestart(group([workload("cache", three({ version: "0.7.0" }))]), ALL).action).toBe("restart");
});

test.for([
  ["its state is degraded (CopyFailed)", cache({}, { state: "degraded", notes: [{ level: "warning", reason: "CopyFailed" }] })],
  ["writes fail: full", cache({}, { writes: { accepted: false, intended: false, message: "full" } })],
  ["it is adopting", cache({}, { intended: { condition: "adopting" } })],
  ["cannot be moved", cache({}, { survival: { settled: true, risks: [{ kind: "route", name: "cache-master" }] } })],
  ["could cost data", group([workload("cache", [pod("a")])], { successors: [] })],
  ["not all pods of deployment/cache are updated", cache({ status: { updatedReplicas: 1 } })],
  ["is paused", cache({ spec: { paused: true } })],
  ["Recreate", cache({ spec: { strategy: { type: "Recreate" } } })],
  ["OnDelete", cache({ kind: "statefulset", spec: { updateStrategy: { type: "OnDelete" } }, status: { updatedReplicas: 0 } })],
  ["partition", cache({ kind: "statefulset", spec: { updateStrategy: { rollingUpdate: { partition: 1 } } } })],
  ["is deleted", group([{ ...workload("cache", three()), object: undefined }])],
  ["owns its pod d", group([workload("cache", three())], {}, [pod("d")])],
])("a group is skipped: %s", ([why, seen]) => {
  expect(planRestart(seen, ALL)).toEqual({ action: "skip", why: expect.stringContaining(why) });
});

test.for([
  ["its pods share a node", cache({}, { survival: { settled: false, risks: [{ kind: "node", level: "warning" }] } })],
  ["its partition is 0", cache({ kind: "statefulset", spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } })],
])("a group is restarted although %s", ([, seen]) => {
  expect(planRestart(seen, ALL).action).toBe("restart");
});

test("a group without a pod to replace is not named, even if it is broken or stopped", () => {
  expect(planRestart(cache({}, { state: "degraded" }), { createdBefore: BORN })).toEqual({ action: "none" });
  expect(planRestart(group([], { state: "waiting", intended: { condition: "stopped" } }), ALL)).toEqual({ action: "none" });
});

test("the rollout of an interrupted run is awaited, also after its last old pod, but not if it is stuck", () => {
  const passing = { state: "degraded", passing: { waitsFor: "the rollout" } };
  expect(planRestart(cache({}, passing), ALL).action).toBe("wait");
  expect(planRestart(cache({}, passing), { createdBefore: BORN }).action).toBe("wait");
  const stuck = cache({ status: { conditions: [{ reason: "ProgressDeadlineExceeded" }] } }, passing);
  expect(planRestart(stuck, ALL).action).toBe("skip");
  expect(lastingFault(stuck)).toContain("progress deadline");
});

test("the exceeded deadline of an earlier template is no fault of the new rollout", () => {
  const status = { observedGeneration: 0, conditions: [{ reason: "ProgressDeadlineExceeded" }] };
  expect(lastingFault(cache({ status }))).toBeUndefined();
});

test("a workload has recovered when its old pods are gone, and the handlers find the new ones ok", () => {
  const old = three();
  const renewed = [workload("cache", three({ at: BORN + 9000 }), { kind: "statefulset" })];
  expect(stillMissing(cache(), old)).toBe("0 of 3 pods are replaced");
  expect(stillMissing(group(renewed, { members: cache().status.members }), old)).toBe("the handlers have not read pod a yet");
  expect(stillMissing(group(renewed, { state: "degraded" }), old)).toBe("its state is degraded");
  expect(stillMissing(group(renewed), old)).toBeUndefined();
});
