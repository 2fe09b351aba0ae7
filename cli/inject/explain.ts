/** Describes the changes that redis-ha makes to a pod, and their reasons, as lines of text. Pure. */

import { structuredPatch } from "diff";
import fastJsonPatch from "fast-json-patch";
import { stringify } from "yaml";
import { ANNOTATION, LABEL, MARK, MAX_NAME_LENGTH } from "../../model/names.ts";
import { TABLE } from "../../model/settings/annotation-table.ts";
import { mistypedPrefixes } from "../../model/settings/unknown-keys.ts";
import { refusalMessage } from "../../webhook/admit.ts";
import { asObject, asString, at, type JsonObject, parseAnnotation, stringMap } from "../../webhook/json.ts";
import { NO_MEMBER } from "../../webhook/pod/job-pod.ts";
import type { Operation } from "../../webhook/pod/patch.ts";
import { type InjectContext, injectPod } from "../../webhook/pod/pod.ts";
import type { Colors } from "../terminal.ts";
import { assumeAdoption } from "./as-adopted.ts";
import type { Item } from "./documents.ts";
import { contextOf, judge, patched } from "./judge.ts";
import { byPart, described, WHY } from "./patch-parts.ts";
import type { Prediction } from "./prediction.ts";
import { uninject } from "./uninject.ts";

export interface Explanation {
  readonly heading: string;
  /** One line for each setting, or undefined if the webhook would skip the object's pods. */
  readonly settings: readonly string[] | undefined;
  readonly operations: readonly Operation[];
  readonly warnings: readonly string[];
  /** what Kubernetes itself refuses */
  readonly errors: readonly string[];
  /** the webhook's refusal, as kubectl prints it */
  readonly refusal?: string | undefined;
  /** the workload has no annotation, so this explains the command that would adopt it */
  readonly assumesAdoption?: boolean;
  /** for a workload of a file that is accepted: how it would be stored, and where */
  readonly admitted?: JsonObject;
  readonly namespace?: string;
  /** what follows from the other objects of the files */
  readonly predictions?: readonly Prediction[] | undefined;
  readonly before: JsonObject;
  readonly after: JsonObject;
}

/** Explains what the webhook will change in the pods of an object from a file. */
export function explainObject({ object: given, what, shape, mistakes }: Item, defaults: InjectContext): Explanation {
  const context = contextOf(given, defaults);
  const name = asString(at(given, "metadata", "name") ?? at(given, "metadata", "generateName"));
  const errors = mistakes.length > 0 ? mistakes : nameMistakes(name, given);
  const refused = { heading: `${what}: it would be refused`, settings: undefined, operations: [], errors, before: {}, after: {} };
  if (shape === undefined || errors.length > 0) return { ...refused, warnings: [] };

  const adoption = assumeAdoption(given, context.namespace);
  const object = adoption?.annotated ?? given;
  const own = judge(object, shape, context, adoption?.running);
  // The webhook does not get an object whose only annotation has a mistyped prefix.
  const typos = [[], shape.podPath].flatMap((path) => mistypedPrefixes(stringMap(at(given, ...path, "metadata", "annotations"))));
  const admitted = patched(object, own.operations);
  const template = asObject(at(admitted, ...shape.podPath)) ?? {};
  const pod = own.errors.length > 0 ? own : injectPod(template, context);
  const skipped = pod.skipped !== undefined;
  const whySkipped = pod.skipped === "runs-to-its-end" ? NO_MEMBER : "not changed (it has no annotation of redis-ha)";
  return {
    heading: `${what}: ${skipped ? whySkipped : "what the webhook would add to each of its pods"}`,
    settings: skipped ? undefined : settingsLines(template, context.namespace),
    operations: pod.operations,
    warnings: [...new Set([...typos, ...own.warnings])],
    errors,
    before: template,
    after: patched(template, pod.operations),
    ...(own.errors.length > 0
      ? { heading: refused.heading, refusal: refusalMessage(`${object.kind} ${context.namespace}/${name}`, own.errors) }
      : !skipped && { admitted, namespace: context.namespace }),
    ...(adoption && {
      heading: `${what} has no annotation of redis-ha. Assuming that it already runs in a cluster, this is what would happen after: ${adoption.advice.text}`,
      assumesAdoption: true,
    }),
  };
}

function nameMistakes(name: string | undefined, object: JsonObject): string[] {
  if (!name) return ["metadata.name is missing, which Kubernetes refuses"];
  const whole = at(object, "metadata", "name") === undefined ? `${name}x` : name;
  const isValid = whole.length <= MAX_NAME_LENGTH && whole.split(".").every((part) => /^[a-z\d]([a-z\d-]*[a-z\d])?$/.test(part));
  return isValid
    ? []
    : ['Kubernetes refuses this metadata.name: use lower-case letters and digits, with "-" or "." between them'];
}

/** Explains what the webhook has changed in a running pod, by comparing the pod with a copy without injected parts. */
export function explainPod(pod: JsonObject): Explanation {
  const name = `Pod ${String(at(pod, "metadata", "name"))}`;
  const status = stringMap(at(pod, "metadata", "annotations"))[MARK.status];
  // Keep only the labels, the annotations and the spec. The webhook changes no other part of a pod.
  const shown: JsonObject = {
    metadata: { labels: at(pod, "metadata", "labels"), annotations: at(pod, "metadata", "annotations") },
    spec: at(pod, "spec"),
  };
  const removal = uninject(shown, { keepSettings: true });
  const before = patched(shown, removal.operations);
  const injected = status !== undefined;
  return {
    heading: injected ? `${name}: injected ${statusText(status)}` : `${name}: not injected`,
    settings: settingsLines(shown, asString(at(pod, "metadata", "namespace")) ?? "NAMESPACE"),
    operations: injected ? additions(before, shown) : [],
    warnings: injected
      ? removal.warnings
      : ["it runs without redis-ha. If it has the annotation of a group, see redis-ha doctor"],
    errors: [],
    before,
    after: injected ? shown : before,
  };
}

/** The operations that turn `before` into `after`. */
function additions(before: JsonObject, after: JsonObject): Operation[] {
  return fastJsonPatch.compare(before as object, after as object).filter(({ op }) => op !== "test") as unknown as Operation[];
}

function statusText(status: string): string {
  const { version = "?", at: time = "?" } = asObject(parseAnnotation(status)) ?? {};
  return `by version ${version} at ${time}`;
}

/** Every setting with the value of its annotation, or with its default. */
function settingsLines(pod: JsonObject, namespace: string): string[] {
  const annotations = stringMap(at(pod, "metadata", "annotations"));
  const cluster = annotations[ANNOTATION.cluster] ?? stringMap(at(pod, "metadata", "labels"))[LABEL.cluster] ?? "CLUSTER";
  const withNames = (text: string): string =>
    text.replaceAll(/CLUSTER|NAMESPACE/g, (word) => (word === "CLUSTER" ? cluster : namespace));
  return Object.values(TABLE).map(({ key, defaultText }) => {
    const given = annotations[key];
    return given === undefined ? `  ${key}: (default) ${withNames(defaultText)}` : `  ${key}: ${given}`;
  });
}

export interface ExplainStyle {
  readonly diff?: boolean;
  readonly settings?: boolean;
  /** also each part that the webhook adds to a pod */
  readonly verbose?: boolean;
}

export function renderExplanation(explanation: Explanation, style: ExplainStyle, colors: Colors): string[] {
  const { heading, settings, operations, warnings, errors, refusal, before, after, predictions = [] } = explanation;
  const predicted = (kind: Prediction["kind"]): string[] =>
    predictions.filter((one) => one.kind === kind).map(({ text }) => text);
  return [
    colors.bold(heading),
    ...verdictLines(explanation, colors),
    ...errors.map((error) => `  ${colors.red("error:")} ${error}`),
    ...predicted("waits").map((text) => `  ${colors.red("waits:")} ${text}`),
    ...predicted("changes").map((text) => `  result: ${text}`),
    ...[...predicted("warns"), ...warnings].map((warning) => `  ${colors.yellow("warning:")} ${warning}`),
    ...(refusal?.split("\n") ?? []),
    ...predicted("unchecked").map((text) => colors.dim(`  not checked: ${text}`)),
    ...(style.settings && settings !== undefined
      ? ["", ...settings.map((line) => (line.includes("(default)") ? colors.dim(line) : line))]
      : []),
    ...(style.verbose ? partLines(operations, colors) : []),
    ...(style.diff ? diff(before, after, colors) : []),
  ];
}

function verdictLines({ errors, refusal, predictions, assumesAdoption }: Explanation, colors: Colors): string[] {
  if (errors.length > 0 || refusal !== undefined) return [`  verdict: ${colors.red("refused")}`];
  if (predictions === undefined) return [];
  if (predictions.some(({ kind }) => kind === "waits"))
    return [`  verdict: ${colors.yellow("accepted, but it then waits for you")}`];
  return [`  verdict: ${colors.green(assumesAdoption === true ? "it becomes a group" : "accepted")}`];
}

const partLines = (operations: readonly Operation[], colors: Colors): string[] =>
  byPart(operations).flatMap(([part, own]) => [
    "",
    `  ${colors.bold(part)}  ${colors.dim(WHY[part])}`,
    ...[...new Set(own.flatMap(described))].map((line) => `    ${line}`),
  ]);

/** The time of a comparison grows with the square of this number. The webhook adds a few hundred lines. */
const MAX_CHANGED_LINES = 5000;

function diff(before: JsonObject, after: JsonObject, colors: Colors): string[] {
  const text = (object: JsonObject): string =>
    stringify(object, { lineWidth: 0, aliasDuplicateObjects: false, compat: "yaml-1.1" });
  const patch = structuredPatch("", "", text(before), text(after), "", "", { context: 2, maxEditLength: MAX_CHANGED_LINES });
  if (patch === undefined) return ["", `  more than ${MAX_CHANGED_LINES} lines differ, so they are not shown`];
  const paint: Record<string, (line: string) => string> = { "+": colors.green, "-": colors.red };
  const shown = (line: string): string => (paint[line.charAt(0)] ?? String)(`${line[0]} ${line.slice(1)}`);
  return ["", ...patch.hunks.flatMap(({ lines }) => [colors.dim("  …"), ...lines.map(shown)])];
}
