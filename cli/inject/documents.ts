/** Parses YAML files of Kubernetes objects, and finds the pod or the pod template in each document. */
import { readFileSync } from "node:fs";
import { type Document, parseAllDocuments } from "yaml";
import { asObject, at, type JsonObject } from "../../webhook/json.ts";
import { Problem } from "../exit.ts";

export interface Source {
  /** the file's path or the words "standard input", for use in messages */
  readonly name: string;
  readonly text: string;
}

export interface Item {
  readonly document: Document.Parsed;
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

/** Reads a file, or standard input if `file` is "-". */
export function readSource(file: string): Source {
  try {
    return { name: file === "-" ? "standard input" : file, text: readFileSync(file === "-" ? 0 : file, "utf8") };
  } catch (error) {
    throw new Problem(`${file} cannot be read: ${(error as Error).message}`);
  }
}

/** @throws Problem with the line if the text is not valid YAML */
export function itemsOf({ name, text }: Source): Item[] {
  return [...parseAllDocuments(text)].map((document) => {
    const [error] = document.errors;
    if (error !== undefined) throw new Problem(`${name} is not valid YAML: ${error.message}`);
    const object = asObject(document.toJS()) ?? {};
    const kind = String(object.kind ?? "");
    return {
      document: document as Document.Parsed,
      object,
      what: `${kind || "a document"} ${String(at(object, "metadata", "name") ?? "")}`.trim(),
      shape: shapeOf(kind),
    };
  });
}

function shapeOf(kind: string): Shape | undefined {
  if (kind === "Pod") return { kind: "Pod", podPath: [] };
  return WORKLOADS.includes(kind) || OTHER_WORKLOADS.includes(kind)
    ? { kind: "Workload", podPath: ["spec", "template"] }
    : undefined;
}
