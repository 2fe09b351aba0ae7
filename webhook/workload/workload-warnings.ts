/** Warnings about a workload that the webhook accepts as it is. */

import { ANNOTATION } from "../../model/names.ts";
import type { Role } from "../../model/settings/annotation-table.ts";
import { isInline, siblingsOf } from "../../model/volumes/pool.ts";
import { lacksModel, siblingSize } from "../../model/volumes/sibling-spec.ts";
import { SERVER_CHECKS, serviceOf } from "../pod/server-checks.ts";
import { hostPortOf, serverIn, unusedClaimTemplateOf } from "../pod/template-reader.ts";
import { claimWayOf } from "./claim-per-pod.ts";
import { guardWarnings } from "./guard-warnings.ts";
import { runsPlain, type WorkloadChange } from "./transition.ts";

/** How many pods of each role a group needs to survive the loss of one. */
const ENOUGH_PODS: Readonly<Record<Role, number>> = { auto: 3, sentinel: 3, replica: 2, master: 0 };

/**
 * What this change does or costs.
 * @param replicas the pods that the workload is meant to have
 */
export function changeWarnings(change: WorkloadChange, replicas: number): string[] {
  const { transition, workload, wasInGroup } = change;
  const warnings = [
    ...newClaimWarnings(change, replicas),
    ...shrinkWarnings(change, replicas, "manifest"),
    ...stoppedWarnings(change),
  ];
  // An adoption has this advice in its summary.
  if (!wasInGroup && transition !== "adopt") warnings.push(...onePodAdvice(change, replicas));
  // The field cannot be changed, so the warning helps only while the StatefulSet has no data yet.
  if (transition === "create" && workload.startsPodsInOrder)
    warnings.push(
      "spec.podManagementPolicy: use Parallel, and create the StatefulSet anew. Otherwise a restart of all pods may wait long",
    );
  return warnings;
}

/** Says how a new group with too few pods gets a failover. */
export function onePodAdvice(change: WorkloadChange, replicas: number): string[] {
  const { workload, settings, storage, isInGroup, pool, hasOrdinalClaims } = change;
  const asksForOnePod = workload.replicas === 1 && settings.replicas === undefined;
  if (!isInGroup || settings.role !== "auto" || !asksForOnePod || replicas >= ENOUGH_PODS.auto) return [];
  const words = [`${ANNOTATION.replicas}=${ENOUGH_PODS.auto}`];
  if (storage.shared.length > 0 && pool === undefined && !hasOrdinalClaims) {
    const way = claimWayOf(change);
    if (way.kind === "closed") return [`It stays one pod without a failover, because ${way.cause}`];
    words.push(...Object.entries({ ...way.derived, ...way.suggested }).map(([key, value]) => `${key}=${value}`));
  }
  return [`For three pods and a failover, add ${words.join(" ")}`];
}

/** Names the claims that the handlers will make, because they cost money. */
export function newClaimWarnings(change: WorkloadChange, replicas: number): string[] {
  const { transition, settings, isInGroup, pool, claims, hasOrdinalClaims } = change;
  if (!isInGroup || claims === undefined || (pool === undefined && !hasOrdinalClaims)) return [];
  // One pod can stay on the template's volume, but not while a plain Redis runs there, and not in a pool without an original.
  const usesOwnVolume = hasOrdinalClaims || !isInline(claims.original);
  const copiesPlainPod = transition === "adopt" && settings.adoption === "copy";
  const needed = Math.max(usesOwnVolume ? replicas - 1 : replicas, copiesPlainPod ? 1 : 0);
  const more = needed - siblingsOf(claims).length;
  if (more <= 0) return [];
  const count = `${more}${usesOwnVolume ? " more" : ""} ${more === 1 ? "PVC" : "PVCs"}`;
  const size = siblingSize(claims, settings);
  const ofDefault = lacksModel(claims)
    ? "in the default storage class"
    : `${size === undefined ? "as" : "like"} ${isInline(claims.original) ? "the others" : claims.original}`;
  const kind = settings.claimClass === undefined ? ofDefault : `in the storage class ${settings.claimClass}`;
  // A PVC can be bound to a node or zone that has a pod already (handlers/decide/claims/choose.ts).
  const forSpread = pool !== undefined && replicas > 1 ? ", or more to spread pods over nodes" : "";
  return [`each pod gets its own volume: redis-ha makes ${count} of ${size ?? "the same size"} ${kind}${forSpread}`];
}

/** Says what fewer pods cost, and how to keep the pods. */
export function shrinkWarnings(
  { workload, settings, wasInGroup, oldReplicas, oldStorage }: WorkloadChange,
  replicas: number,
  cause: "manifest" | "scaling",
): string[] {
  if (!wasInGroup || replicas >= Math.min(oldReplicas, ENOUGH_PODS[settings.role])) return [];
  const fall = `spec.replicas: from ${oldReplicas} to ${replicas}`;
  if (replicas === 0 && settings.role === "auto") {
    const losesData = (oldStorage.isInMemory || workload.deletesClaims) && settings.archive === undefined;
    return [`${fall}: the group stops${losesData ? ", and its data is lost" : ""}`];
  }
  const annotation = `${ANNOTATION.replicas}=${Math.max(3, oldReplicas)}`;
  const howToKeep = `to keep the pods of a manifest with replicas: 1, annotate the workload with ${annotation}`;
  // The annotation does not override a scaling.
  const annotationHelps = cause === "manifest" && settings.replicas === undefined;
  return [`${fall}: too few pods for a failover`, ...(annotationHelps ? [howToKeep] : [])];
}

/** What is doubtful about the workload itself. Such a warning is given once, with the change that causes it. */
export function standingWarnings(change: WorkloadChange, replicas: number): string[] {
  const { workload, settings, storage, isInGroup } = change;
  if (!isInGroup) return [];
  const warnings = [...guardWarnings(settings, replicas), ...serverWarnings(change)];
  // A `none` that an adoption has derived changes nothing for the user, and `doctor` lists that risk.
  const isChosen = (workload.ownSettings[ANNOTATION.auth] ?? workload.template.annotations[ANNOTATION.auth]) === "none";
  if (isChosen && workload.record.settings[ANNOTATION.auth] === undefined)
    warnings.push(
      `${ANNOTATION.auth}: none: every client in the network can write. Use generated or secret:NAME/KEY for a password`,
    );
  for (const volume of replicas > 1 ? storage.claimsBesideData : [])
    warnings.push(
      `all pods mount the PVC of volume "${volume}", which has no Redis data. Unless it is ReadWriteMany, add ${ANNOTATION.emptyDir}=${volume}`,
    );
  if (replicas > 1 && replicas < (settings.replicas ?? 0))
    warnings.push(`${ANNOTATION.replicas}: has no effect, because it replaces only a 1 in spec.replicas, and not ${replicas}`);
  if (settings.masterService !== undefined && settings.masterService === workload.serviceName)
    warnings.push(
      "redis-ha.io/master-service: if spec.serviceName is headless, only the master keeps its DNS name. Name another Service",
    );
  return warnings;
}

/** What the server's container expects in vain. */
function serverWarnings({ workload, template, settings }: WorkloadChange): string[] {
  const server = serverIn(template);
  if (server === undefined) return [];
  const warnings = SERVER_CHECKS.maxmemory(server).map(({ problem, advice }) => `${problem}; ${advice.text}`);
  if (settings.role === "sentinel") return warnings;
  warnings.push(...SERVER_CHECKS.startCode({ ...server, settings }).map(({ problem, advice }) => `${problem}: ${advice.text}`));
  const service = serviceOf(settings);
  const hostPort = hostPortOf(server, settings.port);
  if (hostPort !== undefined)
    warnings.push(`hostPort ${hostPort} does not follow the master: clients that write there must use Service ${service}`);
  const unused = workload.hasClaimTemplates ? unusedClaimTemplateOf(template) : undefined;
  if (unused !== undefined)
    warnings.push(
      `the server does not save to its volume at ${unused}, so its data ends with the pods. Add the arguments --dir ${unused}`,
    );
  return warnings;
}

/** Warns if a plain workload without pods joins a group. Nothing is derived from it, but it may have clients. */
function stoppedWarnings({ old, template, settings, isInGroup, wasInGroup }: WorkloadChange): string[] {
  if (old === undefined || runsPlain(old) || old.namesGroup || wasInGroup) return [];
  if (!isInGroup || settings.role === "sentinel") return [];
  const warnings: string[] = [];
  if (template.annotations[ANNOTATION.auth] === undefined)
    warnings.push(`no pod runs, so the group gets a new password. To keep that of your clients, set ${ANNOTATION.auth}`);
  if (settings.masterService === undefined)
    warnings.push(`no pod runs, so your Service will also lead to replicas. Name it in ${ANNOTATION.masterService}`);
  return warnings;
}
