/** Helpers for the webhook's tests. */
import fastJsonPatch from "fast-json-patch";
import { parse } from "yaml";
import { injectConfig } from "../../../webhook/config.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import type { InjectContext, InjectResult } from "../../../webhook/pod/pod.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";

export const NOW = Date.parse("2026-11-22T12:00:00Z");

export function contextAt(now = NOW, random: () => number = () => 0): InjectContext {
  return { namespace: "shop", config: injectConfig("0.1.0"), random, now: () => now };
}

export function yaml(text: string): JsonObject {
  return parse(text) as JsonObject;
}

/**
 * Returns a pod with one Redis container.
 * @param annotations the pod's annotations, without the prefix `redis-ha.io/`
 * @param spec fields to add to or replace in the pod's spec
 */
export function redisPod(
  annotations: Readonly<Record<string, string>> = { cluster: "cache" },
  spec: JsonObject = {},
): JsonObject {
  const prefixed = Object.fromEntries(Object.entries(annotations).map(([key, value]) => [`redis-ha.io/${key}`, value]));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { generateName: "cache-7d4b9-", labels: { app: "cache" }, annotations: prefixed },
    spec: { containers: [{ name: "redis", image: "redis:7" }], ...spec },
  };
}

/** Applies the operations as the API server does; throws if one does not apply. */
export function apply(object: JsonObject, { operations }: Pick<InjectResult, "operations">): JsonObject {
  const document = structuredClone(object) as object;
  return fastJsonPatch.applyPatch(document, structuredClone(operations) as fastJsonPatch.Operation[], true)
    .newDocument as JsonObject;
}

/** Returns the pod with the webhook's patch applied. Throws if the webhook refuses the pod. */
export function injected(pod: JsonObject, context = contextAt()): JsonObject {
  const result = injectPod(pod, context);
  if (result.errors.length > 0) throw new Error(result.errors.join("\n"));
  return apply(pod, result);
}

type Maps = { readonly annotations?: Record<string, string>; readonly labels?: Record<string, string> };

/**
 * Returns a workload, by default a Deployment with one Redis container.
 * @param own the annotations and labels of the workload itself
 * @param template the annotations and labels of its pod template
 */
export function workload(
  own: Maps,
  template: Maps = {},
  more: { readonly kind?: string; readonly spec?: JsonObject; readonly pod?: JsonObject } = {},
): JsonObject {
  return {
    apiVersion: "apps/v1",
    kind: more.kind ?? "Deployment",
    metadata: { name: "cache", ...own },
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: "cache" } },
      template: {
        metadata: { ...template, labels: { app: "cache", ...template.labels } },
        spec: more.pod ?? { containers: [{ name: "redis", image: "redis:7" }] },
      },
      ...more.spec,
    },
  };
}
