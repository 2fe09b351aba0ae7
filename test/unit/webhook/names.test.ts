/** What `kubectl` says about names that cannot follow the master, and about pods that cannot spread. */
import { expect, test } from "vitest";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { plainWorkload } from "../../adoption-table.ts";
import { contextAt, workload } from "./support.ts";

const annotations = { "redis-ha.io/cluster": "cache" };

test.for<[number, JsonObject, JsonObject, RegExp]>([
  [1, {}, {}, /will lead to the master, as will cache-master. If one is headless, its DNS names follow/],
  [3, {}, {}, /names of pods will not follow.*use Service cache-master/],
  [1, { ports: [{ containerPort: 6379 }, { containerPort: 9121 }] }, {}, /its DNS names follow/],
  [1, {}, { "redis-ha.io/master-service": "cache-pods" }, /cache-0 will not follow.*use Service cache-pods/],
])("the adoption of a StatefulSet of %i, with %j and %j", ([pods, server, more, words]) => {
  const plain = plainWorkload({ kind: "StatefulSet", strategy: "default", pods, storage: "memory" }, server);
  const oldObject = { ...plain, status: { replicas: pods } };
  const metadata = { name: "cache", annotations: { ...annotations, ...more } };
  expect(injectWorkload({ ...oldObject, metadata }, { ...contextAt(), oldObject }).warnings[0]).toMatch(words);
});

const HOSTNAME = "kubernetes.io/hostname";
const required = (kind: string, rule: JsonObject | JsonObject[]): JsonObject => ({
  affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: rule } },
});
const onNodes = (...terms: string[][]): JsonObject =>
  required("nodeAffinity", {
    nodeSelectorTerms: terms.map((values) => ({ matchExpressions: [{ key: HOSTNAME, operator: "In", values }] })),
  });

test.for<[JsonObject, boolean]>([
  [{ nodeName: "a" }, true],
  [{ nodeSelector: { [HOSTNAME]: "a" } }, true],
  [{ nodeSelector: { pool: "redis" } }, false],
  [onNodes(["a"]), true],
  [onNodes(["a", "b"]), false],
  [onNodes(["a"], ["b"]), false],
  [required("podAffinity", [{ topologyKey: HOSTNAME }]), true],
  [required("podAffinity", [{ topologyKey: "topology.kubernetes.io/zone" }]), false],
])("%j ties the pods to one node: %s", ([fields, isTied]) => {
  const object = workload({}, { annotations }, { pod: { containers: [{ name: "redis", image: "redis:7" }], ...fields } });
  const warns = (oldObject?: JsonObject): boolean =>
    injectWorkload(object, { ...contextAt(), oldObject }).warnings.some((warning) => warning.includes("on one node, whose loss"));
  expect([warns(), warns(object)]).toEqual([isTied, false]);
});
