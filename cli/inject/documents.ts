/** Parses YAML files of Kubernetes objects, and finds the pod or the pod template in each document. */
import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import { isNode, LineCounter } from "yaml";
import FIELD_TYPES from "../../kube/field-types.json" with { type: "json" };
import { MIB } from "../../model/text/amounts.ts";
import { nearestName } from "../../model/text/nearest.ts";
import { listed } from "../../model/text/short.ts";
import { asObject, at, type JsonObject } from "../../webhook/json.ts";
import { Problem } from "../exit.ts";
import { fieldMistakes } from "./field-mistakes.ts";
import { LIMIT, type Parsed, parseYaml, type Refuse } from "./kubectl-yaml.ts";

export interface Source {
  /** the file's path or the words "standard input", for use in messages */
  readonly name: string;
  readonly text: string;
  readonly documents: readonly Parsed[];
  readonly items: readonly Item[];
}

export interface Item {
  readonly document: Parsed;
  /** the path from the document to the object; empty unless the document is a List */
  readonly path: readonly string[];
  readonly object: JsonObject;
  /** the object's kind and name, such as "Deployment cache", for use in messages */
  readonly what: string;
  /** undefined: the commands skip this kind of object, for example a Service or a CronJob (`shapeOf`) */
  readonly shape: Shape | undefined;
  /** what Kubernetes refuses in it, each with its file and line */
  readonly mistakes: readonly string[];
}

export interface Shape {
  readonly kind: "Pod" | "Workload";
  /** path from the object to the pod or the pod template, which injectPod() takes */
  readonly podPath: readonly string[];
}

/** Of the last three kinds the webhook changes only the pods. The commands still work on their pod templates. */
const POD_KINDS = ["Pod", "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet", "Job"];
/** These kinds have a pod template too, but the commands skip them. */
const SKIPPED = ["ReplicationController"];

/** Reads a file, or standard input if `file` is "-". Windows PowerShell writes UTF-16 with a byte order mark. */
export async function readSource(file: string): Promise<Source> {
  const name = file === "-" ? "standard input" : file;
  const stream = createReadStream(file, { end: LIMIT.bytes, ...(file === "-" && { fd: 0, autoClose: false }) });
  const bytes = await buffer(stream).catch((error: Error) => {
    throw new Problem(`${name} cannot be read: ${error.message}`);
  });
  if (bytes.length > LIMIT.bytes)
    throw new Problem(`${name} has more than ${LIMIT.bytes / MIB} MiB, which is the limit. Split it`);
  return parseSource(name, legacyHookDecode(bytes));
}

export const isJson = (text: string): boolean => /^\s*\{\s*"/.test(text);

/** @throws Problem with the line, if kubectl cannot read the text or a limit is passed */
export function parseSource(name: string, given: string): Source {
  // kubectl's grammar has more line breaks than the library's, and takes one JSON object after the other, as jq prints them.
  const text = isJson(given) ? given.replace(/(\}\s*\n)\{/g, "$1--- {") : given.replace(/\r(?!\n)|\x85/g, "\n");
  const lines = new LineCounter();
  for (const { index } of text.matchAll(/(?<![^\n])/g)) lines.addNewLine(index);
  const placed = (offset: number, cause: string): string => `${name}, line ${lines.linePos(offset).line}: ${cause}`;
  const refuse: Refuse = (offset, cause) => {
    throw new Problem(placed(offset, cause));
  };
  const unread = isJson(text) ? null : /(?![\t\n\r])\p{Cc}|^%YAML|^--- *[^\s#]/mu.exec(text);
  if (unread) refuse(unread.index, "kubectl takes no control character, no %YAML, and only a comment after ---");

  const [documents, items]: [Parsed[], Item[]] = [[], []];
  for (const document of parseYaml(text, refuse)) {
    documents.push(document);
    // A path through an alias ends there.
    const offsetOf = (path: readonly string[]): number => {
      const node = document.tree.getIn(path, true);
      return isNode(node) ? (node.range?.[0] ?? 0) : offsetOf(path.slice(0, -1));
    };
    for (const [path, object] of objectsIn(document)) {
      const mistake = items.length < LIMIT.objects ? kindMistake(object) : TOO_MANY;
      if (mistake !== undefined) refuse(offsetOf(path), mistake);
      const kind = String(object.kind);
      const mistakes = fieldMistakes(object, isBuiltIn(object) && `V1${kind}` in FIELD_TYPES ? `V1${kind}` : "AnyObject");
      if (!object.apiVersion) mistakes.push([[], "apiVersion is missing, which Kubernetes refuses"]);
      items.push({
        document,
        path,
        object,
        what: `${kind} ${at(object, "metadata", "name") ?? ""}`.trim(),
        shape: shapeOf(kind),
        mistakes: mistakes.slice(0, MAX_MISTAKES).map(([field, cause]) => placed(offsetOf([...path, ...field]), cause)),
      });
    }
  }
  return { name, text, documents, items };
}

const MAX_MISTAKES = 20;
const TOO_MANY = `more than ${LIMIT.objects} objects, which is the limit. Split the file`;

/** None if the document is empty, and several if it is a List. The items of a DeploymentList need no kind. */
function objectsIn({ value }: Parsed): [path: string[], object: JsonObject][] {
  const { apiVersion, kind, items } = asObject(value) ?? {};
  if (!String(kind).endsWith("List") || !Array.isArray(items)) return value === null ? [] : [[[], asObject(value) ?? {}]];
  const inherited = kind === "List" ? {} : { apiVersion, kind: String(kind).replace(/List$/, "") };
  return items.map((one, index) => [["items", String(index)], { ...inherited, ...asObject(one) }]);
}

/** The objects of other API groups, such as a Rollout, are not judged. */
const isBuiltIn = ({ apiVersion }: JsonObject): boolean => !/\..*\//.test(String(apiVersion));

/** Finds a kind that is missing or mistyped. */
function kindMistake(object: JsonObject): string | undefined {
  const { kind } = object;
  if (typeof kind !== "string" || kind === "") return "this is no Kubernetes object: it needs apiVersion and kind";
  if (POD_KINDS.includes(kind) || SKIPPED.includes(kind) || !isBuiltIn(object)) return undefined;
  const hasPods = (at(object, "spec", "template", "spec", "containers") ?? at(object, "spec", "containers")) !== undefined;
  if (!hasPods) return /^[A-Z][a-z][A-Za-z]*$/.test(kind) ? undefined : `there is no kind "${kind}"`;
  const lower = POD_KINDS.map((one) => one.toLowerCase());
  const near = POD_KINDS[lower.indexOf(nearestName(kind.toLowerCase(), lower) ?? "")];
  return `there is no kind "${kind}"; ${near === undefined ? `use one of: ${POD_KINDS.join(", ")}` : `did you mean ${near}?`}`;
}

function shapeOf(kind: string): Shape | undefined {
  if (kind === "Pod") return { kind: "Pod", podPath: [] };
  return POD_KINDS.includes(kind) ? { kind: "Workload", podPath: ["spec", "template"] } : undefined;
}

/** Says that the commands find nothing to work on in this source. Returns undefined if it has a pod or a workload. */
export function lacksPods({ name, items }: Source): string | undefined {
  if (items.some(({ shape }) => shape !== undefined)) return undefined;
  if (items.length === 0) return `${name} is empty`;
  return `${name} has no Deployment, StatefulSet or Pod, only: ${listed(items.map(({ what }) => what))}`;
}
