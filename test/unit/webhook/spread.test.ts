/** Tests how the webhook spreads the pods of a group over nodes and zones. The user's constraints have priority. */
import { describe, expect, test } from "vitest";
import { uninject } from "../../../cli/inject/uninject.ts";
import { at, type JsonObject } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { apply, contextAt, injected, NOW, redisPod } from "./support.ts";

const pod = (annotations: Readonly<Record<string, string>> = {}, spec: JsonObject = {}, labels: JsonObject = {}): JsonObject => {
  const made = redisPod({ cluster: "cache", ...annotations }, spec);
  return { ...made, metadata: { ...(made.metadata as JsonObject), labels } };
};
const OF_DEPLOYMENT = { "pod-template-hash": "7d4b9" };
const constraints = (of: JsonObject) => at(of, "spec", "topologySpreadConstraints");
const zones = (of: JsonObject) => at(of, "spec", "affinity", "podAntiAffinity");

const servers = { matchLabels: { "redis-ha.io/cluster": "cache", "redis-ha.io/has-redis": "true" } };
const soft = {
  maxSkew: 1,
  topologyKey: "kubernetes.io/hostname",
  whenUnsatisfiable: "ScheduleAnyway",
  labelSelector: servers,
};

test("by default the pods of one template are spread, over nodes by a soft constraint and over zones by an anti-affinity", () => {
  const made = injected(pod({}, {}, OF_DEPLOYMENT));
  const labelSelector = { matchLabels: { ...servers.matchLabels, ...OF_DEPLOYMENT } };
  expect(constraints(made)).toEqual([{ ...soft, labelSelector }]);
  expect(zones(made)).toEqual({
    preferredDuringSchedulingIgnoredDuringExecution: [
      {
        weight: 100,
        podAffinityTerm: { topologyKey: "topology.kubernetes.io/zone", labelSelector },
      },
    ],
  });
});

test("pods of a StatefulSet, and of several Deployments in one group, are spread with all servers of the group", () => {
  expect(constraints(injected(pod()))).toEqual([soft]);
  for (const role of ["master", "replica"]) expect(constraints(injected(pod({ role }, {}, OF_DEPLOYMENT)))).toEqual([soft]);
});

test("a new pod of an adopted StatefulSet also avoids the nodes and zones of the plain pods", () => {
  const NAME = "statefulset.kubernetes.io/pod-name";
  const made = injected(pod({ adoption: "copy" }, {}, { [NAME]: "cache-2" }));
  const matchExpressions = [
    { key: NAME, operator: "In", values: ["cache-1", "cache-0"] },
    { key: "redis-ha.io/cluster", operator: "DoesNotExist" },
  ];
  expect(at(zones(made), "preferredDuringSchedulingIgnoredDuringExecution")).toEqual(
    [
      { topologyKey: "topology.kubernetes.io/zone", labelSelector: servers },
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchExpressions } },
      { topologyKey: "topology.kubernetes.io/zone", labelSelector: { matchExpressions } },
    ].map((podAffinityTerm) => ({ weight: 100, podAffinityTerm })),
  );
  expect(injectPod(made, contextAt()).operations).toEqual([]);
  expect(zones(apply(made, { operations: uninject(made).operations }))).toBeUndefined();
  expect(zones(injected(pod({ adoption: "copy" }, {}, { [NAME]: "cache-0" })))).toEqual(zones(injected(pod())));
});

test("separate sentinel pods are spread among themselves", () => {
  const made = injected(pod({ role: "sentinel" }, {}, OF_DEPLOYMENT));
  expect(constraints(made)).toEqual([
    {
      ...soft,
      labelSelector: { matchLabels: { "redis-ha.io/cluster": "cache", "redis-ha.io/has-sentinel": "true", ...OF_DEPLOYMENT } },
    },
  ]);
});

test("`require` waits for a free node, and does not count nodes that accept no pod", () => {
  const made = injected(pod({ spread: "require" }));
  expect(constraints(made)).toEqual([{ ...soft, whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" }]);
  expect(zones(made)).toBeDefined();
});

describe("left unchanged", () => {
  const own = { topologySpreadConstraints: [{ maxSkew: 2, topologyKey: "rack", whenUnsatisfiable: "DoNotSchedule" }] };
  const apart = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "rack" }] } } };
  test.each<[string, Readonly<Record<string, string>>, JsonObject, number]>([
    ["the annotation is none", { spread: "none" }, {}, 0],
    ["the user has a constraint", {}, own, 0],
    ["the user has a podAntiAffinity", {}, apart, 0],
    ["the user has a constraint and the annotation: with a warning", { spread: "require" }, own, 1],
    ["the user has a constraint and the annotation none: without a warning", { spread: "none" }, own, 0],
  ])("%s", (_, annotations, spec, warnings) => {
    const before = pod(annotations, spec);
    const result = injectPod(before, contextAt());
    expect(result.errors).toEqual([]);
    expect(result.warnings).toHaveLength(warnings);
    expect(result.operations.filter(({ path }) => /affinity|topology/i.test(path))).toEqual([]);
  });

  test("the user's other affinities stay; empty or null lists count as not set", () => {
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
    const made = injected(pod({}, { affinity: { nodeAffinity }, topologySpreadConstraints: [] }));
    expect(at(made, "spec", "affinity", "nodeAffinity")).toEqual(nodeAffinity);
    expect(constraints(made)).toEqual([soft]);
    expect(constraints(injected(pod({}, { affinity: null, topologySpreadConstraints: null })))).toEqual([soft]);
  });
});

describe("a second time", () => {
  test("in the same request there is nothing to do", () => {
    const once = injected(pod());
    expect(injectPod(once, contextAt()).operations).toEqual([]);
  });

  test("a template that was copied from a running pod gets the constraint of its own group, without the running pod's hash", () => {
    const live = structuredClone(injected(pod({}, {}, OF_DEPLOYMENT), contextAt(NOW - 3_600_000))) as {
      metadata: { annotations: Record<string, string>; labels: Record<string, string> };
      spec: { topologySpreadConstraints: { labelSelector: object }[] };
    };
    const hash = { key: "pod-template-hash", operator: "In", values: ["7d4b9"] };
    for (const one of live.spec.topologySpreadConstraints) Object.assign(one.labelSelector, { matchExpressions: [hash] });
    live.metadata.annotations["redis-ha.io/cluster"] = "other";
    live.metadata.labels = {};
    const copy = injected(live as unknown as JsonObject);
    expect(JSON.stringify([constraints(copy), zones(copy)])).not.toMatch(/7d4b9|"cache"/);
    expect(JSON.stringify(constraints(copy))).toContain('"other"');
    live.metadata.annotations["redis-ha.io/spread"] = "none";
    const none = injected(live as unknown as JsonObject);
    expect([constraints(none), zones(none)]).toEqual([undefined, undefined]);
  });
});

test("uninject removes the injected constraints and keeps the user's", () => {
  const back = (of: JsonObject): JsonObject => apply(of, { operations: uninject(of).operations });
  expect(back(injected(pod()))).not.toHaveProperty(["spec", "affinity"]);
  expect(constraints(back(injected(pod())))).toBeUndefined();
  const own = { topologySpreadConstraints: [{ maxSkew: 2, topologyKey: "rack" }] };
  expect(constraints(back(injected(pod({}, own))))).toEqual(own.topologySpreadConstraints);
});
