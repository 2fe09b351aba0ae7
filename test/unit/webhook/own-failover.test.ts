/** A Redis whose master something else chooses is not adopted. */
import { expect, test } from "vitest";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt } from "./support.ts";

const SENTINEL = { name: "sentinel", image: "shop/own:1", ports: [{ containerPort: 26379 }] };
const GROUP = { "redis-ha.io/cluster": "cache" };
const REFUSAL = [expect.stringMatching(/cannot become a group in place.*docs\/from-sentinel\.md$/)];

const statefulSet = (sidecars: JsonObject[], metadata: JsonObject = {}): JsonObject => ({
  kind: "StatefulSet",
  metadata: { name: "old", ...metadata },
  spec: { replicas: 3, template: { spec: { containers: [{ name: "redis", image: "redis:7" }, ...sidecars] } } },
  status: { replicas: 3, updatedReplicas: 3 },
});
const errorsOf = (oldObject: JsonObject, sidecars: JsonObject[], annotations = {}): readonly string[] =>
  injectWorkload(statefulSet(sidecars, { annotations: { ...GROUP, ...annotations } }), { ...contextAt(), oldObject }).errors;

test.for<JsonObject>([
  SENTINEL,
  { name: "sentinel", image: "bitnami/redis-sentinel:7.4", args: ["-c", "/start.sh"] },
  { name: "watch", image: "valkey/valkey:8", command: ["/usr/bin/valkey-sentinel", "/conf"] },
  { name: "watch", image: "redis:7", args: ["redis-server", "/conf", "--sentinel"] },
])("the sidecar %j is refused", (sidecar) => {
  expect(errorsOf(statefulSet([sidecar]), [sidecar])).toEqual(REFUSAL);
});

test("it does not help to drop either sentinel in the same update", () => {
  expect(errorsOf(statefulSet([SENTINEL]), [SENTINEL], { "redis-ha.io/sentinel": "none" })).toEqual(REFUSAL);
  expect(errorsOf(statefulSet([SENTINEL]), [])).toEqual(REFUSAL);
});

test("only an owner that chooses masters is refused", () => {
  expect(errorsOf(statefulSet([], { ownerReferences: [{ kind: "RedisFailover" }] }), [])).toEqual(REFUSAL);
  expect(errorsOf(statefulSet([], { ownerReferences: [{ kind: "Shop" }] }), [])).toEqual([]);
});

test("another program of that name is no Sentinel", () => {
  const sidecars = [{ name: "log-sentinel", image: "fluent-bit" }];
  expect(errorsOf(statefulSet(sidecars), sidecars)).toEqual([]);
});
