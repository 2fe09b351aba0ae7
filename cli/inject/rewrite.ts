/**
 * Implements `inject` and `uninject` on YAML text, with the webhook's own validation and patches.
 * Pure except for `context.now` and `context.random`.
 */

import { ANNOTATION, LABEL, MARK, PREFIX } from "../../model/names.ts";
import { nearestName } from "../../model/text/nearest.ts";
import { asObject, at, type JsonObject, objects, stringMap } from "../../webhook/json.ts";
import { NO_MEMBER, runsToItsEnd } from "../../webhook/pod/job-pod.ts";
import { optsIn } from "../../webhook/pod/opt-in.ts";
import type { Operation } from "../../webhook/pod/patch.ts";
import { type InjectContext, injectPod } from "../../webhook/pod/pod.ts";
import { withAssumedPool } from "../../webhook/pod/pool.ts";
import { readTemplate } from "../../webhook/pod/template-reader.ts";
import { injectWorkload } from "../../webhook/workload/workload.ts";
import { readWorkload } from "../../webhook/workload/workload-reader.ts";
import { documentsOf, type Item, itemsIn, type Source } from "./documents.ts";
import { uninject } from "./uninject.ts";
import { layoutOf, patchDocument } from "./yaml-patch.ts";

export interface Rewritten {
  readonly text: string;
  /** messages for stderr that say how each object was changed, or why it was not changed */
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
  readonly errors: readonly string[];
}

export interface InjectOptions {
  /** annotations to write, with full keys */
  readonly annotations: Readonly<Record<string, string>>;
  /** whether the output also contains what the webhook would inject */
  readonly full: boolean;
}

/**
 * Returns the annotations for `--cluster` and `--set KEY=VALUE`.
 * @throws Error if a setting has no value or does not exist. The message suggests the most similar setting
 */
export function annotationsOf(cluster: string | undefined, settings: readonly string[]): Record<string, string> {
  const known = Object.values(ANNOTATION).map((key) => key.slice(key.indexOf("/") + 1));
  const pairs = settings.map((text): [string, string] => {
    const [key = "", ...value] = text.split("=");
    if (!known.includes(key)) {
      const near = nearestName(key, known);
      throw new Error(`--set ${text}: there is no setting "${key}"${near === undefined ? "" : `; did you mean ${near}?`}`);
    }
    if (value.length === 0) throw new Error(`--set ${text}: use KEY=VALUE`);
    return [`${PREFIX}${key}`, value.join("=")];
  });
  return { ...(cluster === undefined ? {} : { [ANNOTATION.cluster]: cluster }), ...Object.fromEntries(pairs) };
}

export function injectText(source: Source, options: InjectOptions, context: InjectContext): Rewritten {
  return rewrite(source, (item) => injectItem(item, options, context));
}

export function uninjectText(source: Source): Rewritten {
  return rewrite(source, (item) => {
    const { shape, object, what, document, path } = item;
    if (shape === undefined) return NOTHING;
    const pod = asObject(at(object, ...shape.podPath)) ?? {};
    const { operations, warnings } = uninject(pod);
    // Remove the annotations of the workload too, or the webhook copies them into the template again.
    const own = shape.podPath.length === 0 ? [] : uninject({ metadata: asObject(object.metadata) ?? {} }).operations;
    if (operations.length + own.length === 0) return NOTHING;
    patchDocument(document, operations, [...path, ...shape.podPath]);
    patchDocument(document, own, path);
    const { isInGroup, settings } = readTemplate(pod);
    const { namesGroup, ownSettings, replicas } = readWorkload(object);
    const runsRedis = (isInGroup || namesGroup) && ![settings.role, ownSettings[ANNOTATION.role]].includes("sentinel");
    const shrinks = runsRedis && replicas > 1;
    if (shrinks) document.setIn([...path, "spec", "replicas"], 1);
    return {
      changed: true,
      notes: [`${what}: the parts of redis-ha were removed`],
      warnings: [...warnings, ...(shrinks ? [ONE_REPLICA] : [])].map(prefixedWith(what)),
      errors: [],
    };
  });
}

const ONE_REPLICA =
  "spec.replicas is 1 now, because more plain pods would be separate masters. Scale the running group to 1 before you apply this";

interface Outcome {
  readonly changed: boolean;
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
  readonly errors: readonly string[];
}

const NOTHING: Outcome = { changed: false, notes: [], warnings: [], errors: [] };
const prefixedWith =
  (what: string) =>
  (text: string): string =>
    `${what}: ${text}`;

function injectItem(item: Item, { annotations, full }: InjectOptions, context: InjectContext): Outcome {
  const { shape, what, document } = item;
  if (shape === undefined) return NOTHING;
  const current = (): JsonObject => {
    const whole = asObject(document.toJS()) ?? {};
    return item.path.length === 0 ? whole : (objects(whole.items)[Number(item.path[1])]?.object ?? {});
  };
  const requested = Object.entries(annotations);
  for (const [key, value] of requested) {
    const path = [...item.path, ...shape.podPath, "metadata", "annotations"];
    if (document.getIn([...path, key]) !== value) document.setIn([...path, key], value);
  }
  const object = current();
  if (!wantsInjection(object, shape.podPath)) {
    return { ...NOTHING, notes: [`${what}: not changed, it has no annotation of redis-ha (--cluster NAME makes it a group)`] };
  }
  if (runsToItsEnd(asObject(at(object, ...shape.podPath)) ?? {}))
    return { ...NOTHING, notes: [`${what}: not changed, ${NO_MEMBER}`] };
  const own = shape.kind === "Pod" ? injectPod(object, context) : injectWorkload(object, withAssumedPool(object, context));
  if (own.errors.length > 0)
    return { ...NOTHING, warnings: own.warnings.map(prefixedWith(what)), errors: own.errors.map(prefixedWith(what)) };
  if (shape.kind === "Workload") patchDocument(document, own.operations, item.path);
  const parts = full ? fullOperations(current(), shape.podPath, context) : [];
  patchDocument(document, parts, [...item.path, ...shape.podPath]);
  const changed = requested.length > 0 || parts.length > 0 || (shape.kind === "Workload" && own.operations.length > 0);
  const note = full ? "injected as the webhook would" : "annotated; the webhook injects the rest when the pods are created";
  return { changed, notes: [prefixedWith(what)(note)], warnings: own.warnings.map(prefixedWith(what)), errors: [] };
}

function wantsInjection(object: JsonObject, podPath: readonly string[]): boolean {
  return [[], podPath].some((path) =>
    optsIn(stringMap(at(object, ...path, "metadata", "annotations")), stringMap(at(object, ...path, "metadata", "labels"))),
  );
}

/**
 * The operations of the webhook, without the instance label and the status annotation. Each pod needs its own values
 * for these two keys, so they must not be in a template.
 */
function fullOperations(object: JsonObject, podPath: readonly string[], context: InjectContext): Operation[] {
  const { operations } = injectPod(asObject(at(object, ...podPath)), context);
  const perPod = [LABEL.instance, MARK.status].map((key) => key.replaceAll("/", "~1"));
  return operations.filter(({ path }) => !perPod.some((key) => path.endsWith(`/${key}`)));
}

/** Applies `change` to each YAML document. Unchanged documents are copied byte for byte, including their `---`. */
function rewrite(source: Source, change: (item: Item) => Outcome): Rewritten {
  const layout = layoutOf(source.text);
  let from = 0;
  let text = "";
  const outcomes = documentsOf(source).flatMap((document) => {
    const own = itemsIn(document, source).map(change);
    const end = document.range[2];
    text += own.some(({ changed }) => changed) ? document.toString(layout) : source.text.slice(from, end);
    from = end;
    return own;
  });
  return {
    text: outcomes.some(({ changed }) => changed) ? text : source.text,
    notes: outcomes.flatMap(({ notes }) => notes),
    warnings: outcomes.flatMap(({ warnings }) => warnings),
    errors: outcomes.flatMap(({ errors }) => errors),
  };
}
