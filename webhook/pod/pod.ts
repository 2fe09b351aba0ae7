/**
 * Computes the JSON Patch that makes a pod a member of its group. The code is pure, except for the random numbers and
 * the clock in `InjectContext`.
 */

import { parseSettings } from "../../model/settings/settings.ts";
import { asObject, asString, at, field, stringMap } from "../json.ts";
import { checkArchiver } from "./archiver-container.ts";
import { checkPod } from "./check.ts";
import { checkExporter } from "./exporter-container.ts";
import { injectHostname } from "./hostname.ts";
import { injectInitContainers, injectPullSecrets } from "./init-containers.ts";
import { NO_MEMBER, removeMembership, runsToItsEnd } from "./job-pod.ts";
import { checkPasswordSource, passwordWarnings } from "./known-password.ts";
import { injectAnnotations, injectLabels } from "./labels.ts";
import { optsIn } from "./opt-in.ts";
import { injectOptionalContainers } from "./optional-containers.ts";
import { type Operation, Patch } from "./patch.ts";
import { injectClaim, injectOrdinalClaim, originalClaimOf } from "./pool.ts";
import { injectPreStop, injectProbes, injectReadinessGate } from "./probes.ts";
import { injectRedis } from "./redis-container.ts";
import { injectScratchLists } from "./scratch-volumes.ts";
import { injectSentinelRole } from "./sentinel-container.ts";
import { chooseContainer } from "./server-container.ts";
import { injectSpread } from "./spread.ts";
import { removeStaleSecrets } from "./stale-secrets.ts";
import { type InjectContext, isFresh, type PodView } from "./view.ts";
import { injectVolumes } from "./volumes.ts";

export type { InjectContext } from "./view.ts";

/** Why an object was not changed: a value of the audit annotation `skipped`. */
export type Skip = "not-annotated" | "mirror-pod" | "being-deleted" | "runs-to-its-end";

export interface InjectResult {
  /** empty if there is nothing to do or if there are errors; never a partial patch */
  readonly operations: readonly Operation[];
  readonly warnings: readonly string[];
  /** why the request is refused: everything that the user must correct */
  readonly errors: readonly string[];
  /** fixed keys: cluster, role, skipped */
  readonly auditAnnotations: Readonly<Record<string, string>>;
  readonly skipped?: Skip;
}

/** @param value the pod, not validated yet */
export function injectPod(value: unknown, context: InjectContext): InjectResult {
  const pod = asObject(value) ?? {};
  const annotations = stringMap(at(pod, "metadata", "annotations"));
  const labels = stringMap(at(pod, "metadata", "labels"));
  if (!optsIn(annotations, labels)) return skip("not-annotated");
  // A mirror pod only represents a static pod in the API. A patch would not change the pod that the kubelet runs.
  if (annotations["kubernetes.io/config.mirror"] !== undefined) return skip("mirror-pod");
  if (runsToItsEnd(pod)) return { ...skip("runs-to-its-end"), operations: removeMembership(pod), warnings: [NO_MEMBER] };

  const { settings, errors, warnings } = parseSettings(annotations, labels, context.config.forbidden);
  const target = chooseContainer(pod, settings);
  if ("error" in target) errors.push(target.error);
  errors.push(...checkPod(pod, settings, "error" in target ? undefined : asString(field(target.object, "name"))));
  errors.push(...checkArchiver(pod, settings, context.config.archiverImage));
  errors.push(...checkExporter(pod, settings));
  if (!("error" in target)) {
    errors.push(...checkPasswordSource({ pod, container: target.object }, settings));
    warnings.push(...passwordWarnings(pod, target.object, settings));
  }
  const auditAnnotations = { cluster: settings.cluster, role: settings.role };
  if ("error" in target || errors.length > 0) return { operations: [], warnings, errors, auditAnnotations };

  const redis = settings.role !== "sentinel";
  const sidecar = redis && settings.sentinel === "sidecar";
  const fresh = isFresh(pod, target.object, settings.cluster, context);
  const original = fresh ? originalClaimOf(pod) : undefined;
  const operations = inject({ pod, annotations, labels, settings, context, target, redis, sidecar, fresh, original }, warnings);
  return { operations, warnings, errors, auditAnnotations };
}

function inject(view: PodView, warnings: string[]): readonly Operation[] {
  const patch = new Patch();
  injectAnnotations(view, patch);
  injectLabels(view, patch);
  injectVolumes(view, patch);
  injectPullSecrets(view, patch);
  injectInitContainers(view, patch, warnings);
  injectSpread(view, patch, warnings);
  if (view.redis) {
    injectRedis(view, patch, warnings);
    injectProbes(view, patch, warnings);
    injectPreStop(view, patch, warnings);
    injectReadinessGate(view, patch);
    injectHostname(view, patch);
    injectClaim(view, patch);
    injectOrdinalClaim(view, patch);
  } else {
    injectSentinelRole(view, patch, warnings);
  }
  removeStaleSecrets(view, patch);
  injectOptionalContainers(view, patch, warnings);
  injectScratchLists(view, patch);
  return patch.operations;
}

export function skip(skipped: Skip): InjectResult {
  return { operations: [], warnings: [], errors: [], auditAnnotations: { skipped }, skipped };
}
