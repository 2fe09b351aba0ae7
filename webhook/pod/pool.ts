/** Gives a pod its own claim instead of the shared data volume of its template (docs/design/data.md). Pure. */
import { ANNOTATION, POOL } from "../../model/names.ts";
import { inlineOriginal, isInline, poolOf, siblingName, siblingsOf } from "../../model/volumes/pool.ts";
import { POD_NAME_LABEL, placeInStatefulSet } from "../../model/workloads/stateful-set.ts";
import { asObject, at, field, type JsonObject, named, objects, stringMap } from "../json.ts";
import { dataVolumeOf } from "./data-volume.ts";
import type { Patch } from "./patch.ts";
import { SHARED_SOURCES } from "./plain-server.ts";
import { claimNameOf, type PodTemplate, readTemplate, unusedClaimsOf } from "./template-reader.ts";
import type { InjectContext, PodView } from "./view.ts";

/** A quick check that spares most pods the search for their data volume. */
export const mayShareVolume = (pod: unknown): boolean =>
  objects(at(pod, "spec", "volumes")).some(({ object }) => SHARED_SOURCES.some((source) => field(object, source) !== undefined));

/** The shared data volume for which an empty claim would do, and the name from which those claims take theirs. */
function replaceableVolume(template: PodTemplate): { readonly name: string; readonly original: string } | undefined {
  const volume = dataVolumeOf(template);
  if (volume === undefined || volume.obstacle !== undefined) return undefined;
  const { name, claim } = volume;
  if (claim !== undefined) return { name, original: claim };
  return template.isInGroup ? { name, original: inlineOriginal(template.settings.cluster, name) } : undefined;
}

/** The original claim of a workload, or of a pod of a Deployment, whose siblings the admission needs to know. */
export function originalClaimOf(object: unknown): string | undefined {
  const given = asObject(object) ?? {};
  const kind = field(given, "kind");
  return kind === "Deployment" || kind === "StatefulSet" ? originalOfWorkload(given) : originalOfPod(given);
}

function originalOfWorkload(workload: JsonObject): string | undefined {
  const template = at(workload, "spec", "template");
  if (!mayShareVolume(template) || objects(at(workload, "spec", "volumeClaimTemplates")).length > 0) return undefined;
  const merged = (map: string): Record<string, string> => ({
    ...stringMap(at(workload, "metadata", map)),
    ...stringMap(at(template, "metadata", map)),
  });
  const withEmptyDir = (volumes: string | undefined): PodTemplate => {
    const { [ANNOTATION.emptyDir]: _, ...others } = merged("annotations");
    const annotations = volumes === undefined ? others : { ...others, [ANNOTATION.emptyDir]: volumes };
    return readTemplate({ metadata: { annotations, labels: merged("labels") }, spec: at(template, "spec") });
  };
  // The template may still have an `empty-dir` that this update removes. So it counts only if it must tell several volumes apart.
  const read = withEmptyDir(undefined);
  const emptyDir = [workload, template]
    .map((one) => stringMap(at(one, "metadata", "annotations"))[ANNOTATION.emptyDir])
    .find(Boolean);
  const volume = replaceableVolume(read) ?? (emptyDir === undefined ? undefined : replaceableVolume(withEmptyDir(emptyDir)));
  // An adoption also needs the access modes of a claim without Redis data (keepOtherClaims in workload/adoption.ts).
  const [other] = read.isInGroup ? unusedClaimsOf(read) : [];
  return volume?.original ?? (other === undefined ? undefined : claimNameOf(read, other));
}

function originalOfPod(pod: JsonObject): string | undefined {
  const owners = objects(at(pod, "metadata", "ownerReferences"));
  if (!mayShareVolume(pod) || !owners.some((owner) => field(owner.object, "kind") === "ReplicaSet")) return undefined;
  const template = readTemplate(pod);
  const volume = replaceableVolume(template);
  if (volume === undefined) return undefined;
  return !isInline(volume.original) || template.settings.claimPerPod === volume.name ? volume.original : undefined;
}

/** Replaces the template's data volume by a claim. */
function mountClaim({ pod, settings }: PodView, original: string, claimName: string, patch: Patch): void {
  for (const { object, index } of objects(at(pod, "spec", "volumes"))) {
    const path = ["spec", "volumes", index];
    const name = field(object, "name");
    if (isInline(original) && name === settings.claimPerPod) patch.replace(path, { name, persistentVolumeClaim: { claimName } });
    else if (claimName !== original && at(object, "persistentVolumeClaim", "claimName") === original)
      patch.replace([...path, "persistentVolumeClaim", "claimName"], claimName);
  }
}

/** The first pod of a StatefulSet keeps the template's volume, so that a plain pod of that name finds the data there again. */
export function injectOrdinalClaim(view: PodView, patch: Patch): void {
  const { pod, labels, settings, fresh } = view;
  const ordinal = placeInStatefulSet(labels[POD_NAME_LABEL] ?? "")?.ordinal ?? 0;
  if (!fresh || settings.claimPerPod === undefined || ordinal === 0 || view.original !== undefined) return;
  const volume = replaceableVolume(readTemplate(pod));
  if (volume?.name === settings.claimPerPod) mountClaim(view, volume.original, siblingName(volume.original, ordinal), patch);
}

/** Gives a pod of a Deployment the claim that the handlers offer. */
export function injectClaim(view: PodView, patch: Patch): void {
  const { pod, context, original } = view;
  if (original === undefined) return;
  const { offer } = context.pool?.record ?? {};
  const claim = offer ?? original;
  mountClaim(view, original, claim, patch);
  patch.set(["metadata", "annotations"], at(pod, "metadata", "annotations"), POOL.claim, claim);
  // A template may be the copy of a running pod.
  if (view.annotations[POOL.granted] !== undefined) patch.remove(["metadata", "annotations", POOL.granted]);
  const gates = at(pod, "spec", "schedulingGates");
  const mayTryOriginal = !isInline(original) && (context.pool === undefined || siblingsOf(context.pool).length === 0);
  const isPlaceholder = offer === undefined && !mayTryOriginal;
  if (isPlaceholder && named(gates, POOL.gate) === undefined)
    patch.append(["spec", "schedulingGates"], gates, { name: POOL.gate });
}

/** The context for an object from a file. Its claim is not known, and is taken to allow siblings. */
export function withAssumedPool(object: JsonObject, context: InjectContext): InjectContext {
  const original = originalClaimOf(object);
  return original === undefined ? context : { ...context, pool: poolOf(original, []) };
}
