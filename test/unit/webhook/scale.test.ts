import { expect, test } from "vitest";
import { ADOPTED, ANNOTATION, SCALE_ROLE } from "../../../model/names.ts";
import { poolOf } from "../../../model/volumes/pool.ts";
import { admit } from "../../../webhook/admit.ts";
import { at, type JsonObject } from "../../../webhook/json.ts";
import { parseReview } from "../../../webhook/review.ts";
import { review } from "./review.ts";
import { apply, contextAt, workload } from "./support.ts";

const GROUP = { annotations: { [ANNOTATION.cluster]: "cache" } };
const ON_CLAIM = {
  containers: [{ name: "redis", image: "redis:7", volumeMounts: [{ name: "data", mountPath: "/data" }] }],
  volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
};
const onClaim = (replicas: number, template: object = GROUP): JsonObject =>
  workload({}, template, { spec: { replicas }, pod: ON_CLAIM });

function scale(stored: JsonObject | undefined, replicas: number, manager = "kubectl", username = "admin", pool = undefined) {
  const object = { kind: "Scale", metadata: { name: "cache", managedFields: [{ manager }] }, spec: replicas ? { replicas } : {} };
  const kind = { group: "autoscaling", version: "v1", kind: "Scale" };
  const resource = { group: "apps", version: "v1", resource: "deployments" };
  const request = parseReview(
    review(object, { kind, resource, subResource: "scale", operation: "UPDATE", userInfo: { username } }),
  );
  if ("problem" in request) throw new Error(request.problem);
  const admission = admit(request, { ...contextAt(), pool }, stored);
  return { ...admission, managers: at(apply(object, admission), "metadata", "managedFields") };
}

test.each([0, 1])("from %i to several pods on one claim is refused", (before) => {
  expect(scale(onClaim(before), 2).denied?.message).toContain('the same folder of volume "data"');
});

test.each([
  [0, 1],
  [1, 0],
  [3, 2],
])("from %i to %i pods on one claim is allowed, and kubectl does not become the manager", (before, after) => {
  const { denied, managers } = scale(onClaim(before), after);
  expect({ denied, managers }).toEqual({ denied: undefined, managers: [] });
});

test("a single pod gets company only after its roll-out", () => {
  const withPods = (replicas: number): JsonObject => ({
    ...workload({}, GROUP, { spec: { replicas: 1 } }),
    status: { replicas, updatedReplicas: 1 },
  });
  expect(scale(withPods(2), 3).denied?.message).toContain("kubectl -n shop rollout status deployment cache");
  expect(scale(withPods(1), 3).denied).toBeUndefined();
});

test("a StatefulSet keeps the pod that copies its plain Redis, until the roll-out has ended", () => {
  const template = { annotations: { ...GROUP.annotations, [ANNOTATION.adoption]: "copy" } };
  const adopting = (updatedReplicas: number): JsonObject => ({
    ...workload({ annotations: { [ADOPTED]: '{"pods":2}' } }, template, { spec: { replicas: 2 } }),
    kind: "StatefulSet",
    status: { replicas: 2, updatedReplicas, readyReplicas: 1 },
  });
  expect(scale(adopting(1), 1).denied?.message).toContain("kubectl -n shop rollout status statefulset cache");
  expect(scale(adopting(1), 0).denied).toBeUndefined();
  expect(scale(adopting(2), 1).denied).toBeUndefined();
});

test("an autoscaler stays the manager", () => {
  expect(scale(workload({}, GROUP), 5, "kube-controller-manager")).toMatchObject({ outcome: "unchanged", operations: [] });
});

test("a workload without redis-ha is left alone", () => {
  expect(scale(onClaim(1, {}), 3)).toMatchObject({ outcome: "skipped", operations: [], warnings: [] });
});

test("if the workload cannot be read, the scaling passes with a warning", () => {
  const { outcome, warnings } = scale(undefined, 3);
  expect({ outcome, warnings }).toEqual({ outcome: "unchanged", warnings: [expect.stringContaining(SCALE_ROLE)] });
  expect(warnings[0]?.length).toBeLessThanOrEqual(120);
});

test("scaling below three pods gets a warning", () => {
  const group = workload({}, GROUP, { spec: { replicas: 5 } });
  expect(scale(group, 3).warnings).toEqual([]);
  expect(scale(group, 1).warnings).toEqual(["spec.replicas: from 5 to 1: too few pods for a failover"]);
});

test.each(["redis-ha", "redis-ha-handlers-shop"])("the account %s can scale only to the number that is waited for", (account) => {
  const metadata = { generation: 2, annotations: { [ADOPTED]: '{"settings":{},"growth":{"replicas":3,"generation":2}}' } };
  const waiting = { ...workload({}, GROUP, { spec: { replicas: 1 } }), metadata };
  const user = `system:serviceaccount:redis-ha-system:${account}`;
  expect(scale(waiting, 3, "redis-ha", user)).toMatchObject({ outcome: "injected", managers: [] });
  expect(scale(waiting, 4, "redis-ha", user).outcome).toBe("denied");
  for (const other of [onClaim(1, {}), undefined]) expect(scale(other, 3, "redis-ha", user).outcome).toBe("denied");
});

test.each([
  [1, 2, "injected"],
  [2, 1, "injected"],
  [3, 0, "denied"],
  [0, 3, "denied"],
  [3, 2, "denied"],
  [1, 3, "denied"],
])("for a move to the PVC of the manifest, the handlers scale from %i to %i pods: %s", (before, after, outcome) => {
  const pool = poolOf("data", [{ metadata: { name: "data" } }, { metadata: { name: "data-1-redis-ha" } }]);
  const user = "system:serviceaccount:redis-ha-system:redis-ha";
  expect(scale(onClaim(before), after, "redis-ha", user, pool).outcome).toBe(outcome);
  expect(scale(onClaim(before, {}), after, "redis-ha", user).outcome).toBe("denied");
});

test("scaling up to fewer pods than the annotation asks for keeps its effect, and gets a warning", () => {
  const stopped = workload({}, { annotations: { ...GROUP.annotations, [ANNOTATION.replicas]: "3" } }, { spec: { replicas: 0 } });
  const { denied, warnings } = scale(stopped, 1);
  expect({ denied, warnings }).toEqual({
    denied: undefined,
    warnings: [expect.stringContaining("stays at 1 until you scale it to 3")],
  });
  expect(scale(stopped, 3).warnings).toEqual([]);
});
