/** Warns if the pod template ties all pods to one node. A label that only one node has does not show here. Pure. */
import { asString, at, field, type JsonObject, objects, stringMap, strings } from "../json.ts";
import type { PodTemplate } from "../pod/template-reader.ts";
import type { WorkloadChange } from "./transition.ts";

const HOSTNAME = "kubernetes.io/hostname";
const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

/** @param replicas the pods that the workload is meant to have */
export function oneNodeWarnings({ template, isInGroup }: WorkloadChange, replicas: number): string[] {
  const tie = isInGroup && replicas > 1 ? tieOf(template) : undefined;
  return tie === undefined ? [] : [`${tie}, whose loss ends them all. Allow three nodes`];
}

function tieOf({ json }: PodTemplate): string | undefined {
  const spec = field(json, "spec");
  if (asString(at(spec, "nodeName"))) return "nodeName: all pods run on one node";
  if (HOSTNAME in stringMap(at(spec, "nodeSelector"))) return "nodeSelector: all pods run on one node";
  // A node must fit any one of the terms.
  const terms = objects(at(spec, "affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms"));
  const nodes = new Set(terms.map(({ object }) => onlyNodeOf(object)));
  if (nodes.size === 1 && !nodes.has(undefined)) return "nodeAffinity: all pods run on one node";
  const neighbours = objects(at(spec, "affinity", "podAffinity", REQUIRED));
  const needsNeighbour = neighbours.some(({ object }) => field(object, "topologyKey") === HOSTNAME);
  return needsNeighbour ? "podAffinity: all pods may have to run on one node" : undefined;
}

function onlyNodeOf(term: JsonObject): string | undefined {
  for (const { object } of [...objects(field(term, "matchExpressions")), ...objects(field(term, "matchFields"))]) {
    const namesNodes = [HOSTNAME, "metadata.name"].includes(asString(field(object, "key")) ?? "");
    const values = strings(field(object, "values")) ?? [];
    if (namesNodes && field(object, "operator") === "In" && values.length === 1) return values[0];
  }
  return undefined;
}
