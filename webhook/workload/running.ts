/**
 * Finds changes that a roll-out cannot apply to a running group: the new pods would not get the data, or could not
 * connect to the old pods. redis-ha could not reach the old pods either, because it uses the newest pod's settings. If
 * the workload was scaled to 0, every change is allowed.
 */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import { ANNOTATION } from "../../model/names.ts";
import type { PodTemplate } from "../pod/template-reader.ts";
import { changesProtocol, hasTls, probesToChange, removeTlsFirst } from "./tls-change.ts";
import type { WorkloadChange } from "./transition.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

const NEEDS_STOP =
  "so a rollout cannot change a running group. If its data is on volumes or not needed, scale to 0 first. Otherwise see";

/** Returns an error message for each change that a roll-out cannot apply. */
export function checkRunning(change: WorkloadChange, namespace: string): string[] {
  const { old, template: after } = change;
  if (old === undefined || old.replicas === 0 || !old.template.optsIn) return [];
  const before = old.template;
  const errors = [...membership(before, after), ...protocol(old, after), ...masterName(before, after)];
  return errors.map((error) => error + howToStop(change, old, namespace));
}

/** A further line with the commands. There is none if they would lose the data, or stop only a part of the group. */
function howToStop({ transition, oldStorage, oldSettings }: WorkloadChange, old: WorkloadFacts, namespace: string): string {
  const losesData = oldStorage.isInMemory || oldStorage.shared[0]?.savesNothing === true;
  if (losesData || oldSettings.role !== "auto") return "";
  if (transition === "leave") return removeTlsFirst(old, namespace);
  return `\n  ${ADVICE.stopForChange(workloadNamed(namespace, old), oldSettings.cluster, old.replicas).text}`;
}

/**
 * Refuses an update that moves the workload into a different group, or gives its pods the role sentinel. The new pods
 * would start empty, so the data would be lost when the old pods end.
 * A workload that leaves redis-ha is checked by manifests/base/admission-policy.yaml.
 */
function membership(before: PodTemplate, after: PodTemplate): string[] {
  const [from, to] = [before.groupName, after.groupName];
  if (from === undefined || to === undefined || before.roleName === "sentinel") return [];
  if (from !== to)
    return [
      `${ANNOTATION.cluster}: the group "${to}" does not copy the data of the group "${from}", ${NEEDS_STOP} docs/adoption.md, "Back"`,
    ];
  if (after.roleName === "sentinel")
    return [`${ANNOTATION.role}: pods with the role sentinel hold no data, ${NEEDS_STOP} docs/adoption.md, "Back"`];
  return [];
}

/** Refuses turning TLS on or off, even when the workload leaves redis-ha: a pod without TLS cannot copy the data. */
function protocol(old: WorkloadFacts, after: PodTemplate): string[] {
  if (!changesProtocol(old, after)) return [];
  const probes = after.isInGroup ? probesToChange(after, hasTls(after)) : "";
  const guide = hasTls(after) ? 'docs/tls.md, "A second port for TLS", which needs no stop' : "docs/tls.md";
  return [`${ANNOTATION.tls}: pods with and without TLS cannot connect to each other, ${NEEDS_STOP} ${guide}${probes}`];
}

/** Refuses a new master name. Old and new sentinels would not discover each other, and could not vote together. */
function masterName(before: PodTemplate, after: PodTemplate): string[] {
  const isSame = before.annotations[ANNOTATION.masterName] === after.annotations[ANNOTATION.masterName];
  if (isSame || !isSameGroup(before, after)) return [];
  return [
    `${ANNOTATION.masterName}: sentinels with the old and the new name cannot elect a master, ${NEEDS_STOP} docs/clients.md`,
  ];
}

export const isSameGroup = (before: PodTemplate, after: PodTemplate): boolean =>
  after.optsIn && before.groupName === after.groupName;
