/**
 * Implements `inject` and `uninject` on YAML text, with the webhook's own validation and patches.
 * Pure except for `context.now` and `context.random`.
 */

import { ANNOTATION, LABEL, MARK, PREFIX } from "../../model/names.ts";
import { nearestName } from "../../model/text/nearest.ts";
import { asObject, at, type JsonObject } from "../../webhook/json.ts";
import { NO_MEMBER, runsToItsEnd } from "../../webhook/pod/job-pod.ts";
import { jsonPointer, type Operation } from "../../webhook/pod/patch.ts";
import { type InjectContext, injectPod } from "../../webhook/pod/pod.ts";
import { hasServer } from "../../webhook/pod/server-container.ts";
import { readTemplate, serverIn } from "../../webhook/pod/template-reader.ts";
import { readWorkload } from "../../webhook/workload/workload-reader.ts";
import { type Item, isJson, type Shape, type Source } from "./documents.ts";
import type { InFiles } from "./in-files.ts";
import { contextOf, judge, patched } from "./judge.ts";
import { configurationIn, predictConfiguration } from "./predict-configuration.ts";
import { uninject } from "./uninject.ts";
import { layoutOf, patchDocument, printDocument } from "./yaml-patch.ts";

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
  /** the objects of all files; absent: the server's files are not checked */
  readonly inFiles?: (namespace: string) => InFiles;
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
  return rewrite(source, (item, shape) => injectItem(item, shape, options, context));
}

export function uninjectText(source: Source): Rewritten {
  return rewrite(source, ({ object }, { podPath }) => {
    const pod = asObject(at(object, ...podPath)) ?? {};
    const ofPod = uninject(pod);
    // Remove the annotations of the workload too, or the webhook copies them into the template again.
    const own = podPath.length === 0 ? [] : uninject({ metadata: asObject(object.metadata) ?? {} }).operations;
    const operations = [...below(podPath, ofPod.operations), ...own];
    if (operations.length === 0) return {};
    const { isInGroup, settings } = readTemplate(pod);
    const { namesGroup, ownSettings, replicas } = readWorkload(object);
    const runsRedis = (isInGroup || namesGroup) && ![settings.role, ownSettings[ANNOTATION.role]].includes("sentinel");
    const shrinks = runsRedis && replicas > 1;
    if (shrinks) operations.push({ op: "replace", path: "/spec/replicas", value: 1 });
    return {
      operations,
      notes: ["the parts of redis-ha were removed"],
      warnings: [...ofPod.warnings, ...(shrinks ? [ONE_REPLICA] : [])],
    };
  });
}

const ONE_REPLICA =
  "spec.replicas is 1 now, because more plain pods would be separate masters. Scale the running group to 1 before you apply this";

/** The change of one object, and the messages about it. */
type Outcome = Partial<Omit<Rewritten, "text">> & { readonly operations?: readonly Operation[] };

const below = (prefix: readonly string[], operations: readonly Operation[]): Operation[] =>
  operations.map((operation) => ({ ...operation, path: jsonPointer(prefix) + operation.path }));

const merged = (value: unknown, [key, ...rest]: readonly string[], entries: JsonObject): JsonObject => ({
  ...asObject(value),
  ...(key === undefined ? entries : { [key]: merged(at(value, key), rest, entries) }),
});

/** A file often has the application, its database and tools too, and the flags are not meant for those. */
export function isMeant({ object, shape }: Item, { annotations }: InjectOptions): boolean {
  const pod = shape && at(object, ...shape.podPath);
  return readWorkload(object).optsIn || hasServer(pod, annotations[ANNOTATION.container]);
}

export const NO_SERVER = "no container seems to run Redis or Valkey. If one does, name it with --set container=NAME";

function injectItem(item: Item, shape: Shape, options: InjectOptions, defaults: InjectContext): Outcome {
  const { annotations, full, inFiles } = options;
  const context = contextOf(item.object, defaults);
  const path = [...shape.podPath, "metadata", "annotations"];
  const requested = Object.entries(annotations)
    .filter(([key, value]) => at(item.object, ...path, key) !== value)
    .map(([key, value]): Operation => ({ op: "add", path: jsonPointer([...path, key]), value }));
  const object = requested.length === 0 ? item.object : merged(item.object, path, annotations);
  const { operations, warnings, errors, skipped } = judge(object, shape, context);
  if (skipped === "not-annotated")
    return { notes: ["not changed, it has no annotation of redis-ha (--cluster NAME makes it a group)"] };
  if (runsToItsEnd(asObject(at(object, ...shape.podPath)) ?? {})) return { notes: [`not changed, ${NO_MEMBER}`] };
  if (requested.length > 0 && !isMeant(item, options)) return { notes: [`not changed, ${NO_SERVER}`] };
  if (item.mistakes.length > 0) return { errors: item.mistakes };
  if (errors.length > 0) return { warnings, errors };
  const admitted = patched(object, operations);
  const parts = full ? fullOperations(admitted, shape.podPath, context) : [];
  const inServerFiles = inFiles ? unfitFiles(at(admitted, ...shape.podPath), inFiles(context.namespace)) : [];
  const note = full ? "injected as the webhook would" : "annotated; the webhook injects the rest when the pods are created";
  return {
    operations: [...requested, ...operations, ...below(shape.podPath, parts)],
    notes: [note],
    warnings: [...warnings, ...inServerFiles],
  };
}

/** What would keep the group from starting, in files that the webhook cannot read. */
function unfitFiles(pod: unknown, objects: InFiles): string[] {
  const template = readTemplate(asObject(pod) ?? {});
  const server = template.settings.role === "sentinel" ? undefined : serverIn(template);
  const predictions = server ? predictConfiguration(server, template.settings, configurationIn(server, objects)) : [];
  return predictions.filter(({ kind }) => kind === "waits").map(({ text }) => text);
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

/** Changes the source's documents in place. Unchanged YAML documents are copied byte for byte, including their `---`. */
function rewrite({ text, documents, items }: Source, change: (item: Item, shape: Shape) => Outcome): Rewritten {
  const outcomes = items.map((item) => ({ ...item, ...(item.shape && change(item, item.shape)) }));
  for (const { document, operations = [], path } of outcomes) patchDocument(document, operations, path);
  const changed = new Set(outcomes.filter(({ operations = [] }) => operations.length > 0).map(({ document }) => document));
  // kubectl reads all that begins with a brace as JSON, so the output must not.
  const wasJson = isJson(text);
  const layout = wasJson ? ({ lineWidth: 0, collectionStyle: "block" } as const) : layoutOf(text);
  const texts = documents.map((document, index) => {
    const start = documents[index - 1]?.tree.range[2] ?? 0;
    if (!changed.has(document) && !wasJson) return text.slice(start, document.tree.range[2]);
    // An empty document ends before its line break.
    return (start > 0 && text[start - 1] !== "\n" ? "\n" : "") + printDocument(document, layout);
  });
  const all = (kind: keyof Omit<Rewritten, "text">): string[] =>
    outcomes.flatMap((outcome) => outcome[kind]?.map((line) => `${outcome.what}: ${line}`) ?? []);
  return { text: texts.join(""), notes: all("notes"), warnings: all("warnings"), errors: all("errors") };
}
