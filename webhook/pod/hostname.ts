/** Gives each pod of a StatefulSet the host name of the adopted pod, so that its DNS name follows the master (model/adoption/pod-hostname.ts). */

import { hostnameIn, type NamedWorkload, plainNamesOf } from "../../model/adoption/pod-hostname.ts";
import { ANNOTATION, LEADS_TO, MARK } from "../../model/names.ts";
import { areOfOneStatefulSet, POD_NAME_LABEL, placeInStatefulSet } from "../../model/workloads/stateful-set.ts";
import { asString, at, stringMap } from "../json.ts";
import type { Patch } from "./patch.ts";
import type { PodView, StoredNames } from "./view.ts";

const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

const podNameOf = (pod: unknown): string => asString(at(pod, "metadata", "labels", POD_NAME_LABEL)) ?? "";

/** The objects that decide the host name of a pod. */
export interface NamesToRead {
  readonly service: string;
  /** only for an adopted workload: its first new pod is created before the handlers can mark the Service */
  readonly statefulSet: string | undefined;
}

/** Returns undefined unless the pod is of a StatefulSet. The pods of a Deployment all have the host name of their template. */
export function namesToRead(pod: unknown): NamesToRead | undefined {
  const set = placeInStatefulSet(podNameOf(pod))?.set;
  const service = asString(at(pod, "spec", "subdomain")) ?? "";
  if (set === undefined || !DNS_LABEL.test(set) || !DNS_LABEL.test(service)) return undefined;
  const isAdopted = at(pod, "metadata", "annotations", ANNOTATION.adoption) !== undefined;
  return { service, statefulSet: isAdopted ? set : undefined };
}

export function injectHostname(view: PodView, patch: Patch): void {
  const { pod, context } = view;
  const hostname = context.names === undefined ? undefined : sharedHostname(view, context.names);
  if (hostname !== undefined && DNS_LABEL.test(hostname) && hostname !== at(pod, "spec", "hostname"))
    patch.set(["spec"], at(pod, "spec"), "hostname", hostname);
}

/** Returns undefined if the pods keep their own names. */
function sharedHostname({ pod, settings, context }: PodView, { service, statefulSet }: StoredNames): string | undefined {
  const name = asString(at(service, "metadata", "name")) ?? "";
  const annotations = stringMap(at(service, "metadata", "annotations"));
  if (annotations[LEADS_TO.key] === LEADS_TO.allPods) return undefined;
  if (annotations[MARK.follows] !== undefined) {
    // Several StatefulSets can have the same headless Service.
    const hostname = annotations[MARK.podHostname] ?? "";
    return areOfOneStatefulSet(hostname, podNameOf(pod)) ? hostname : undefined;
  }

  const isHeadless = at(service, "spec", "clusterIP") === "None";
  const willFollow = isHeadless && name !== settings.masterService && !context.config.forbidden.has(ANNOTATION.masterService);
  if (!willFollow || statefulSet === undefined) return undefined;
  const names = plainNamesOf(statefulSet as NamedWorkload, settings.adoption === "copy");
  return names.wasAlone ? hostnameIn(name, names) : undefined;
}
