/** Tests how watched objects are trimmed to save memory. A tenant can make these objects very large. */
import { expect, test } from "vitest";
import { MAX_TEXT } from "../../../handlers/secrets/user-record-text.ts";
import { trim } from "../../../kube/limits/trim.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { MARK } from "../../../model/names.ts";

const kept = (annotations: Record<string, string>, keepManagedFields = false): KubeObject["metadata"] => {
  const object: KubeObject = { metadata: { name: "a", managedFields: [{}], annotations } };
  trim(object, { keepManagedFields });
  return object.metadata;
};

test("only the annotations of redis-ha stay", () => {
  expect(kept({ "redis-ha.io/master": "a", "example.com/large": "x" })?.annotations).toEqual({ "redis-ha.io/master": "a" });
});

test("the largest record of users stays, and so does the state beside it", () => {
  const annotations = { [MARK.userRecord]: "x".repeat(MAX_TEXT.stored), [MARK.history]: "x".repeat(40_000), [MARK.master]: "a" };
  expect(kept({ ...annotations })?.annotations).toEqual(annotations);
});

test("managed fields stay only on request", () => {
  expect([kept({})?.managedFields, kept({}, true)?.managedFields]).toEqual([undefined, [{}]]);
});

test("lists in lists, labels and managed fields count together", () => {
  const peers = Array.from({ length: 400 }, () => ({ podSelector: {} }));
  const ingress = Array.from({ length: 400 }, () => ({ from: peers }));
  const many = Object.fromEntries(Array.from({ length: 60_000 }, (_, index) => [`f:l${index}`, {}]));
  const object = { metadata: { labels: many, managedFields: [{ fieldsV1: many }] }, spec: { ingress: structuredClone(ingress) } };
  trim(object as object, { keepManagedFields: true });
  expect(object.metadata).toEqual({ labels: {}, managedFields: [{ fieldsV1: {} }] });
  expect(JSON.stringify(object.spec).match(/podSelector/g)?.length).toBeLessThan(10_000);
});

test("long texts, lists and maps of the spec are emptied, and all others stay", () => {
  const expressions = Array.from({ length: 10_000 }, () => ({ key: "a", operator: "DoesNotExist" }));
  const labels = Object.fromEntries(expressions.map((_, index) => [`l${index}`, "x"]));
  const env = [
    { name: "REDIS_HA_CLUSTER", value: "cache" },
    { name: "LARGE", value: "x".repeat(100_000) },
  ];
  const object = {
    spec: { selector: { matchLabels: labels, matchExpressions: expressions }, containers: [{ name: "redis", env }] },
  };
  trim(object as KubeObject, { keepManagedFields: false });
  expect(object.spec).toEqual({
    selector: { matchLabels: {}, matchExpressions: [] },
    containers: [
      {
        name: "redis",
        env: [
          { name: "REDIS_HA_CLUSTER", value: "cache" },
          { name: "LARGE", value: "" },
        ],
      },
    ],
  });
});

test.each([9990, 9993, 9995])("the status of a pod stays beside %i labels", (count) => {
  const labels = Object.fromEntries(Array.from({ length: count }, (_, at) => [`label-${at}`, ""]));
  const status = { phase: "Succeeded", podIP: "10.0.0.1", hostIP: "10.0.1.1", qosClass: "Burstable", startTime: "", reason: "" };
  const pod = { metadata: { name: "a", labels }, spec: { nodeName: "n", hostname: "a", subdomain: "b" }, status: { ...status } };
  trim(pod, { keepManagedFields: false });
  expect(pod.status).toEqual(status);
});
