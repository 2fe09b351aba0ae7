/** Gives an object of a file to the webhook's own checks, for `explain` and `inject`. */
import fastJsonPatch from "fast-json-patch";
import { scan } from "../../model/limits/long-values.ts";
import { asString, at, type JsonObject, stringMap } from "../../webhook/json.ts";
import { optsIn } from "../../webhook/pod/opt-in.ts";
import type { Operation } from "../../webhook/pod/patch.ts";
import { type InjectContext, type InjectResult, injectPod, skip } from "../../webhook/pod/pod.ts";
import { withAssumedPool } from "../../webhook/pod/pool.ts";
import { MAX_VALUES, OVERSIZED, sizeProblem } from "../../webhook/size-limits.ts";
import { injectWorkload } from "../../webhook/workload/workload.ts";
import type { Shape } from "./documents.ts";

/** As in kubectl, an object's own namespace wins over that of the context. */
export const contextOf = (object: JsonObject, defaults: InjectContext): InjectContext => ({
  ...defaults,
  namespace: asString(at(object, "metadata", "namespace")) ?? defaults.namespace,
});

/** The operations are those for a workload itself, and none for a pod. */
export function judge(
  object: JsonObject,
  { kind, podPath }: Shape,
  context: InjectContext,
  oldObject?: JsonObject,
): InjectResult {
  const metadata = [at(object, "metadata"), at(object, ...podPath, "metadata")];
  if (!metadata.some((one) => optsIn(stringMap(at(one, "annotations")), stringMap(at(one, "labels")))))
    return skip("not-annotated");
  const { values } = scan(JSON.stringify(object), 0, () => undefined);
  const problem = sizeProblem(values > MAX_VALUES ? OVERSIZED : object, String(object.kind));
  if (problem !== undefined) return { operations: [], warnings: [], errors: [problem], auditAnnotations: {} };
  if (kind === "Pod") return { ...injectPod(object, context), operations: [] };
  return injectWorkload(object, { ...withAssumedPool(object, context), oldObject });
}

/** Copies through JSON, because the values of an anchor and its aliases are one object. */
export function patched(object: JsonObject, operations: readonly Operation[]): JsonObject {
  const [copy, patch] = JSON.parse(JSON.stringify([object, operations]));
  return fastJsonPatch.applyPatch<JsonObject>(copy, patch, false).newDocument;
}
