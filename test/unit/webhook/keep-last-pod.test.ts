/** A controller cannot delete a master while no pod that stays has the data. */
import { describe, expect, test } from "vitest";
import { ANNOTATION, LABEL, MAY_END } from "../../../model/names.ts";
import { admit } from "../../../webhook/admit.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { UNREAD, workloadOfDeleted } from "../../../webhook/keep-last-pod.ts";
import { parseReview, type ReviewRequest } from "../../../webhook/review.ts";
import { review } from "./review.ts";
import { contextAt, workload } from "./support.ts";

const GROUP = { annotations: { [ANNOTATION.cluster]: "cache" } };

function deletion({ role = "master", mayEnd = "" } = {}): ReviewRequest {
  const oldObject = {
    metadata: {
      name: "cache-7d4b9-x2x2x",
      labels: { [LABEL.role]: role, "pod-template-hash": "7d4b9" },
      ownerReferences: [{ kind: "ReplicaSet", name: "cache-7d4b9", controller: true }],
    },
    status: { phase: "Running", conditions: mayEnd === "" ? [] : [{ type: MAY_END, status: mayEnd }] },
  };
  const request = parseReview(review(null, { operation: "DELETE", oldObject }));
  if ("problem" in request) throw new Error(request.problem);
  return request;
}

const refusal = (stored: JsonObject | undefined, request = deletion()): string | undefined =>
  admit(request, contextAt(), stored).denied?.message;

const deployment = (template: object, spec: JsonObject = {}): JsonObject =>
  workload({}, template, { spec: { replicas: 1, ...spec } });

describe("a Deployment", () => {
  test("is found by the name of the pod's ReplicaSet", () => {
    expect(workloadOfDeleted(deletion())).toEqual({ resource: "deployments", name: "cache" });
  });

  test("that has left its group keeps the master until the handlers let it go", () => {
    expect(refusal(deployment({}))).toContain("kubectl -n shop delete pod cache-7d4b9-x2x2x");
    expect(refusal(deployment({}), deletion({ mayEnd: "False" }))).toBeDefined();
    expect(refusal(deployment({}), deletion({ mayEnd: "True" }))).toBeUndefined();
    expect(refusal(deployment({}), deletion({ role: "replica" }))).toBeUndefined();
  });

  test("in its group keeps only a marked master", () => {
    expect(refusal(deployment(GROUP))).toBeUndefined();
    expect(refusal(deployment(GROUP), deletion({ mayEnd: "False" }))).toBeDefined();
  });

  test("that starts no pod before the old one has ended keeps none", () => {
    const marked = deletion({ mayEnd: "False" });
    expect(refusal(deployment({}, { replicas: 0 }), marked)).toBeUndefined();
    expect(refusal(deployment({}, { strategy: { type: "Recreate" } }), marked)).toBeUndefined();
    expect(refusal(undefined, marked)).toBeUndefined();
  });

  test("that could not be read keeps only a marked master", () => {
    expect(refusal(UNREAD)).toBeUndefined();
    expect(refusal(UNREAD, deletion({ mayEnd: "False" }))).toBeDefined();
  });
});

test.for([
  { wanted: 1, all: 3, ready: 2, hasVolumes: true, isKept: true },
  { wanted: 1, all: 3, ready: 3, hasVolumes: true, isKept: false },
  { wanted: 3, all: 5, ready: 3, hasVolumes: false, isKept: false },
  { wanted: 0, all: 3, ready: 1, hasVolumes: false, isKept: false },
  { wanted: 3, all: 3, ready: 1, hasVolumes: false, isKept: true },
  { wanted: 3, all: 3, ready: 2, hasVolumes: false, isKept: false },
  { wanted: 3, all: 3, ready: 1, hasVolumes: true, isKept: false },
  { wanted: 1, all: 1, ready: 1, hasVolumes: false, isKept: false },
])("a Parallel StatefulSet wants $wanted of $all pods, $ready Ready, volumes $hasVolumes: keeps its master $isKept", (row) => {
  const volumeClaimTemplates = row.hasVolumes ? [{ metadata: { name: "data" } }] : [];
  const stored = {
    ...workload({}, GROUP, { spec: { replicas: row.wanted, volumeClaimTemplates, podManagementPolicy: "Parallel" } }),
    kind: "StatefulSet",
    status: { replicas: row.all, readyReplicas: row.ready },
  };
  expect(refusal(stored) !== undefined).toBe(row.isKept);
});

test.for([
  { podManagementPolicy: "OrderedReady", mayEnd: "" },
  { podManagementPolicy: "Parallel", mayEnd: "True" },
])("a StatefulSet with $podManagementPolicy scales to 1 past an unready pod", ({ podManagementPolicy, mayEnd }) => {
  const stored = {
    ...workload({}, GROUP, { spec: { replicas: 1, podManagementPolicy } }),
    kind: "StatefulSet",
    status: { replicas: 3, readyReplicas: 2 },
  };
  expect(refusal(stored, deletion({ mayEnd }))).toBeUndefined();
});
