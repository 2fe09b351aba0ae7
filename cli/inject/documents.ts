/** Parses YAML files of Kubernetes objects, and finds the pod or the pod template in each document. */
import { readFileSync } from "node:fs";
import { type Document, isMap, parseAllDocuments, visit } from "yaml";
import { nearestName } from "../../model/text/nearest.ts";
import { listed } from "../../model/text/short.ts";
import { asObject, at, type JsonObject } from "../../webhook/json.ts";
import { Problem } from "../exit.ts";

export interface Source {
  /** the file's path or the words "standard input", for use in messages */
  readonly name: string;
  readonly text: string;
}

export interface Item {
  readonly document: Document.Parsed;
  /** the path from the document to the object; empty unless the document is a List */
  readonly path: readonly string[];
  readonly object: JsonObject;
  /** the object's kind and name, such as "Deployment cache", for use in messages */
  readonly what: string;
  /** undefined: the commands skip this kind of object, for example a Service or a CronJob (`shapeOf`) */
  readonly shape: Shape | undefined;
}

export interface Shape {
  readonly kind: "Pod" | "Workload";
  /** path from the object to the pod or the pod template, which injectPod() takes */
  readonly podPath: readonly string[];
}

const WORKLOADS = ["Deployment", "StatefulSet"];
/**
 * For these kinds the webhook changes only the pods, not the workload itself. `inject`, `uninject` and `explain` still
 * work on their pod templates, as for WORKLOADS.
 */
const OTHER_WORKLOADS = ["ReplicaSet", "DaemonSet", "Job"];
/** These kinds have a pod template too, but the commands skip them. */
const SKIPPED = ["ReplicationController"];
const POD_KINDS = ["Pod", ...WORKLOADS, ...OTHER_WORKLOADS];

/** Reads a file, or standard input if `file` is "-". */
export function readSource(file: string): Source {
  try {
    return { name: file === "-" ? "standard input" : file, text: decoded(readFileSync(file === "-" ? 0 : file)) };
  } catch (error) {
    throw new Problem(`${file} cannot be read: ${(error as Error).message}`);
  }
}

/** Like kubectl, accepts UTF-16 with a byte order mark. Windows PowerShell writes that. */
function decoded(bytes: Buffer): string {
  const mark = bytes.subarray(0, 2).toString("hex");
  const text = new TextDecoder(mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8").decode(bytes);
  // In YAML a lone CR ends a line, but the parser does not know that.
  const lines = text.replace(/\r(?!\n)/g, "\n");
  // kubectl also takes one JSON object after the other, as jq prints them.
  return lines.startsWith("{") ? lines.replace(/(\}\s*\n)\{/g, "$1--- {") : lines;
}

/**
 * @param merge whether to resolve the key `<<`. A command that edits a document needs each value at its own path
 * @throws Problem with the line if the text is not valid YAML
 */
export function documentsOf(source: Source, merge = false): Document.Parsed[] {
  return [...parseAllDocuments(source.text, { uniqueKeys: false, merge })].map((document) => {
    const [error] = document.errors;
    if (error !== undefined || hasKey(document, (key) => FALSE_SPACE.test(String(key)))) requirePlainSpaces(source);
    // YAML reads {{ .Values.image }} as a mapping whose key is a mapping.
    if (error !== undefined || hasKey(document, isMap)) requireOnlyYaml(source);
    if (error !== undefined) throw new Problem(`${source.name} is not valid YAML: ${error.message}`);
    keepLastOfRepeatedKeys(document);
    return document as Document.Parsed;
  });
}

/** kubectl takes the last value of a key, and charts often repeat a label. */
function keepLastOfRepeatedKeys(document: Document): void {
  visit(document, {
    Map: (_, map) => {
      const last = new Map(map.items.map((pair) => [String(pair.key), pair]));
      map.items = map.items.filter((pair) => String(pair.key).includes("<<") || last.get(String(pair.key)) === pair);
    },
  });
}

const NOT_YAML: readonly (readonly [line: RegExp, problem: string])[] = [
  [/^```/, "this is a fence of Markdown. Remove it"],
  [
    /^[ -]*(?:[\w./-]+: +)?\{\{-? *(?:\.Values|\.Release|\.Chart|include|template|toYaml|if)\b/,
    "this is a template. Render it first, for example with helm template",
  ],
];

function requireOnlyYaml({ name, text }: Source): void {
  for (const [pattern, problem] of NOT_YAML) {
    const index = text.split("\n").findIndex((line) => pattern.test(line));
    if (index >= 0) throw new Problem(`${name}, line ${index + 1}: ${problem}`);
  }
}

/** Looks like a space or like nothing, but is a letter to YAML. Text that was copied from a web page often has one. */
const FALSE_SPACE = /(?! )[\p{Zs}\u200b\u2060]/u;
/** A false space in a line's indentation, or after its dash or its key. */
const FALSE_SPACE_IN_SYNTAX = new RegExp(`^[ -]*(?:[\\w./-]+:? *)?(${FALSE_SPACE.source})`, "u");

function hasKey(document: Document, fits: (key: unknown) => boolean): boolean {
  let isFound = false;
  visit(document, {
    Pair: (_, { key }) => {
      isFound ||= fits(key);
    },
  });
  return isFound;
}

function requirePlainSpaces({ name, text }: Source): void {
  for (const [index, line] of text.split("\n").entries()) {
    const code = FALSE_SPACE_IN_SYNTAX.exec(line)?.[1]?.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    if (code === undefined) continue;
    const what = code === "00A0" ? "a no-break space" : "an unusual space";
    throw new Problem(
      `${name}, line ${index + 1}: there is ${what} (U+${code}), which YAML does not take for a space. Replace it`,
    );
  }
}

export const itemsOf = (source: Source): Item[] => documentsOf(source, true).flatMap((document) => itemsIn(document, source));

/**
 * The objects of one document: none if it is empty, and several if it is a List, as `kubectl get -o yaml` prints it.
 * @throws Problem if an object is not a mapping, or has a mistake that would hide its pods
 */
export function itemsIn(document: Document.Parsed, { name, text }: Source): Item[] {
  const value: unknown = document.toJS();
  if (value === null || value === undefined) return [];
  const { kind, items } = asObject(value) ?? {};
  const isList = String(kind).endsWith("List") && Array.isArray(items);
  return (isList ? items : [value]).map((one, index) => {
    const object = asObject(one);
    const mistake = object === undefined ? "this is no Kubernetes object: it needs apiVersion and kind" : mistakeIn(object);
    if (object === undefined || mistake !== undefined) {
      const line = text.slice(0, document.contents?.range[0]).split("\n").length;
      throw new Problem(`${name}, line ${line}${isList ? `, item ${index + 1}` : ""}: ${mistake}`);
    }
    const kind = String(object.kind ?? "");
    return {
      document,
      path: isList ? ["items", String(index)] : [],
      object,
      what: `${kind || "a document"} ${String(at(object, "metadata", "name") ?? "")}`.trim(),
      shape: shapeOf(kind),
    };
  });
}

/** Finds a kind that is missing or mistyped. The kinds of other API groups, such as a Rollout, are not judged. */
function mistakeIn(object: JsonObject): string | undefined {
  const { kind, apiVersion } = object;
  if (POD_KINDS.includes(String(kind)) || SKIPPED.includes(String(kind)) || /\..*\//.test(String(apiVersion))) return undefined;
  const hasPods = (at(object, "spec", "template", "spec", "containers") ?? at(object, "spec", "containers")) !== undefined;
  if (!hasPods) return undefined;
  if (typeof kind !== "string") return `the object has containers, but no kind. Add one of: ${POD_KINDS.join(", ")}`;
  const lower = POD_KINDS.map((one) => one.toLowerCase());
  const near = POD_KINDS[lower.indexOf(nearestName(kind.toLowerCase(), lower) ?? "")];
  return `there is no kind "${kind}"; ${near === undefined ? `use one of: ${POD_KINDS.join(", ")}` : `did you mean ${near}?`}`;
}

function shapeOf(kind: string): Shape | undefined {
  if (kind === "Pod") return { kind: "Pod", podPath: [] };
  return POD_KINDS.includes(kind) ? { kind: "Workload", podPath: ["spec", "template"] } : undefined;
}

/** Says that the commands find nothing to work on in this source. Returns undefined if it has a pod or a workload. */
export function lacksPods(source: Source): string | undefined {
  const items = itemsOf(source);
  if (items.some(({ shape }) => shape !== undefined)) return undefined;
  if (items.length === 0) return `${source.name} is empty`;
  const found = listed(items.map(({ what, object }) => (object.kind === undefined ? "a document without a kind" : what)));
  return `${source.name} has no Deployment, StatefulSet or Pod, only: ${found}`;
}
