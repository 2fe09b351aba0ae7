/** What an injected pod needs for the Cluster Autoscaler and for pod-level resources. No autoscaler runs here. */
import { describe, expect, test } from "vitest";
import { uninject } from "../../../cli/inject/uninject.ts";
import { asObject, at, type JsonObject, named, objects } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { apply, contextAt, injected, NOW, redisPod } from "./support.ts";

describe("the Cluster Autoscaler", () => {
  const key = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
  const listOf = (pod: JsonObject): unknown => at(pod, "metadata", "annotations", key);

  /** The volumes for which the autoscaler keeps the pod's node, by its rule for local storage. */
  const blocking = (pod: JsonObject): unknown[] =>
    objects(at(pod, "spec", "volumes"))
      .filter(({ object }) => object.emptyDir !== undefined && !String(listOf(pod)).split(",").includes(String(object.name)))
      .map(({ object }) => object.name);

  test.each([{}, { role: "sentinel" }, { sentinel: "none" }, { tls: "secret:tls" }])(
    "no injected volume blocks it: %o",
    (more) => {
      expect(blocking(injected(redisPod({ cluster: "cache", ...more })))).toEqual([]);
    },
  );

  test("Velero leaves the injected volume out, and whatever the user has listed; uninject restores that list", () => {
    const excludes = "backup.velero.io/backup-volumes-excludes";
    const excludedOf = (pod: JsonObject): unknown => at(pod, "metadata", "annotations", excludes);
    const pod = redisPod(undefined, { volumes: ["tmp", "data"].map((name) => ({ name, emptyDir: {} })) });
    Object.assign(asObject(at(pod, "metadata", "annotations")) ?? {}, { [excludes]: "tmp" });
    const after = injected(pod);
    expect(excludedOf(after)).toBe("tmp,redis-ha");
    expect(excludedOf(apply(after, uninject(after)))).toBe("tmp");
    expect(listOf(apply(after, uninject(after)))).toBeUndefined();
  });

  test("the user's list stays, and so does the block of the user's other emptyDir; uninject restores the list", () => {
    const pod = redisPod(undefined, { volumes: ["tmp", "data"].map((name) => ({ name, emptyDir: {} })) });
    Object.assign(asObject(at(pod, "metadata", "annotations")) ?? {}, { [key]: "tmp" });
    const after = injected(pod);
    expect(blocking(after)).toEqual(["data"]);
    expect(listOf(injected(after, contextAt(NOW + 3_600_000)))).toBe(listOf(after));
    expect(listOf(apply(after, uninject(after)))).toBe("tmp");
    const plain = injected(redisPod());
    expect(listOf(apply(plain, uninject(plain)))).toBeUndefined();
  });
});

describe("pod-level resources", () => {
  const some = { cpu: "500m", memory: "256Mi" };
  const raised = { cpu: "520m", memory: "288Mi" };
  const large = { cpu: "2", memory: "1Gi" };
  // Through JSON, so that a patch of one place does not change another with the same object.
  const podWith = (resources: JsonObject, ofRedis: JsonObject, more: JsonObject = {}): JsonObject =>
    JSON.parse(
      JSON.stringify(
        redisPod(undefined, { resources, containers: [{ name: "redis", image: "redis:7", resources: ofRedis }], ...more }),
      ),
    );

  test.each<[string, JsonObject, JsonObject, JsonObject]>([
    [
      "requests that the server uses up",
      { requests: some, limits: large },
      { requests: some },
      { requests: raised, limits: large },
    ],
    [
      "equal requests and limits stay equal",
      { requests: some, limits: some },
      { requests: some },
      { requests: raised, limits: raised },
    ],
    ["enough room", { requests: large }, { requests: some }, { requests: large }],
    ["only limits, which the server uses up", { limits: some }, { requests: some }, { limits: raised }],
    ["only limits, and no other request", { limits: some }, {}, { limits: some, requests: some }],
    ["decimal units", { requests: { memory: "1G" } }, { limits: { memory: "1G" } }, { requests: { memory: "1033554432" } }],
    ["a pod that is invalid anyway", { requests: some }, { requests: large }, { requests: some }],
  ])("%s", (_case, resources, ofRedis, expected) => {
    const after = injected(podWith(resources, ofRedis));
    expect(at(after, "spec", "resources")).toEqual(expected);
    expect(injectPod(after, contextAt()).operations, "a reinvocation").toEqual([]);
    expect(at(injected(after, contextAt(NOW + 3_600_000)), "spec", "resources"), "a copy of the pod").toEqual(expected);
  });

  test("the sentinel also runs beside the user's init container, and the change is told", () => {
    const initContainers = [{ name: "restore", image: "x", resources: { requests: { memory: "256Mi" } } }];
    const pod = podWith({ requests: some }, {}, { initContainers });
    expect(at(injected(pod), "spec", "resources")).toEqual({ requests: { ...some, memory: "288Mi" } });
    expect(injectPod(pod, contextAt()).warnings).toEqual([
      "spec.resources: memory is raised to 288Mi for the containers of redis-ha",
    ]);
  });

  test("no injected container has a higher limit than the pod", () => {
    const after = injected(podWith({ limits: { memory: "100Mi" } }, {}));
    const sentinel = named(at(after, "spec", "initContainers"), "redis-ha-sentinel")?.object;
    expect(at(sentinel, "resources", "limits")).toEqual({ memory: "100Mi" });
  });
});
