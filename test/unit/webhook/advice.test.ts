/** Gives the webhook what a piece of advice makes of a workload. test/e2e/advice.test.ts runs the commands themselves. */
import { expect, test } from "vitest";
import { assumeAdoption } from "../../../cli/inject/as-adopted.ts";
import { adviceForRefusal } from "../../../model/advice/by-words.ts";
import { asObject, at, type JsonObject } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt } from "./support.ts";

function admitted(object: JsonObject, oldObject?: JsonObject): JsonObject {
  const answer = injectWorkload(object, { ...contextAt(), oldObject });
  expect(answer.errors).toEqual([]);
  return apply(object, answer);
}

test("the copy of an adopted StatefulSet keeps its pods and its derived settings, also after the next apply", () => {
  const labels = { app: "cache" };
  const containers = [{ name: "redis", image: "redis:7", volumeMounts: [{ name: "disk", mountPath: "/data" }] }];
  const template = { metadata: { labels }, spec: { containers } };
  const spec = {
    replicas: 1,
    selector: { matchLabels: labels },
    template,
    volumeClaimTemplates: [{ metadata: { name: "disk" } }],
  };
  const { running, annotated = {} } = assumeAdoption({ kind: "StatefulSet", metadata: { name: "cache" }, spec }, "shop") ?? {};
  const adopted = admitted(annotated, running);
  const status = { observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 3 };
  const parallel = { ...asObject(adopted.spec), replicas: 3, podManagementPolicy: "Parallel" };
  expect(at(parallel, "template", "metadata", "annotations")).toHaveProperty(["redis-ha.io/auth"]);

  const copy = admitted({ ...adopted, spec: parallel, status });
  expect(copy.spec).toEqual(parallel);
  expect(admitted({ ...copy, spec: { ...parallel, replicas: 1 } }, copy).spec).toEqual(parallel);
  // The way back removes the derived settings by this record.
  expect(at(copy, "metadata", "annotations", "redis-ha.io/adopted")).toContain("redis-ha.io/auth");
});

test.each([
  ["minimum cpu usage per Container is 150m, but request is 10m", '"cpu=150m"'],
  ["minimum memory usage per Container is 32Mi, but request is 16Mi", '"memory=128Mi"'],
  ["failed quota: all: must specify limits.cpu for: redis-ha-boot", '"cpu=100m"'],
  ["maximum memory usage per Container is 1Gi, but limit is 2Gi", "change the pod template"],
  ["exceeded quota: all, requested: pods=1", "raise the ResourceQuota"],
])("the advice for the refusal %j", (refusal, words) => {
  expect(adviceForRefusal(refusal, { namespace: "shop", kind: "statefulset", name: "store" }).text).toContain(words);
});
