/** The resources of the injected containers depend on the flags, on the user's containers and on an annotation. */
import { expect, test } from "vitest";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectedResources } from "../../../webhook/pod/resources.ts";

const all = { cpu: "2", memory: "4Gi" };
const guaranteed = { spec: { containers: [{ name: "redis", resources: { requests: all, limits: all } }] } };
const memory = "64Mi";

test.each([
  ["a small request becomes 100m, because it is a limit too", "20m", "100m"],
  ["a larger request stays", "250m", "250m"],
  ["a larger request without the unit m stays", "0.5", "0.5"],
  ["without a request it is 100m", undefined, "100m"],
])("CPU limit: %s", (_case, request, expected) => {
  const requests = request === undefined ? { memory } : { cpu: request, memory };
  const both = { cpu: expected, memory };
  expect(injectedResources(guaranteed, { requests })).toEqual({ requests: both, limits: both });
});

test("a configured CPU limit stays", () => {
  const configured = { requests: { cpu: "10m", memory }, limits: { cpu: "50m" } };
  expect(injectedResources(guaranteed, configured)).toMatchObject({ requests: { cpu: "50m" }, limits: { cpu: "50m" } });
});

const pod = (...limits: JsonObject[]): JsonObject => ({
  spec: { containers: limits.map((one) => ({ resources: { limits: one } })) },
});

test("if every container has a CPU limit, the injected ones get one: a ResourceQuota may require it", () => {
  const configured = { requests: { cpu: "20m", memory }, limits: { memory } };
  const limited = pod({ cpu: "500m", memory: "128Mi" }, { cpu: "1" });
  expect(injectedResources(limited, configured)).toEqual({ ...configured, limits: { cpu: "100m", memory } });
  expect(injectedResources(pod({ cpu: "500m" }, {}), configured)).toEqual(configured);
});

test("the annotation injected-resources sets requests and limits, and keeps the other resources", () => {
  const configured = { requests: { cpu: "20m", memory }, limits: { memory } };
  const wanted = { cpu: "200m", "ephemeral-storage": "50Mi" };
  expect(injectedResources(pod({}), configured, wanted)).toEqual({
    requests: { ...wanted, memory },
    limits: { ...wanted, memory },
  });
});

test.each<[string, JsonObject, JsonObject, boolean]>([
  ["CPU in two units", { cpu: "2000m" }, { cpu: "2" }, true],
  ["CPU as a number", { cpu: 0.1 }, { cpu: "100m" }, true],
  ["memory in bytes", { memory: "1073741824" }, { memory: "1Gi" }, true],
  ["memory as a fraction", { memory: "1536Mi" }, { memory: "1.5Gi" }, true],
  ["memory with an exponent", { memory: "1e9" }, { memory: "1G" }, true],
  ["a decimal and a binary unit", { memory: "1G" }, { memory: "1Gi" }, false],
  ["zero, which counts as not set", { cpu: "0" }, { cpu: "0" }, false],
])("quantities are compared by value: %s", (_case, requests, limits, isGuaranteed) => {
  const resources = { requests: { ...all, ...requests }, limits: { ...all, ...limits } };
  const injected = injectedResources({ spec: { containers: [{ resources }] } }, { requests: { cpu: "20m", memory } });
  expect(injected.requests).toEqual({ cpu: isGuaranteed ? "100m" : "20m", memory });
});
