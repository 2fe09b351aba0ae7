/** Decides how the pods of a workload with one shared data volume get a claim each (docs/adoption.md, "Volumes"). Pure. */
import { ANNOTATION, SCALE_ROLE } from "../../model/names.ts";
import { thousandths } from "../../model/settings/quantity.ts";
import { missingForSibling } from "../../model/volumes/sibling-spec.ts";
import type { StringMap } from "../json.ts";
import { dataVolumeOf, type VolumeObstacle } from "../pod/data-volume.ts";
import type { WorkloadChange } from "./transition.ts";

export type ClaimWay =
  /** the pods can get claims */
  | {
      readonly kind: "open";
      /** the annotations for that which the webhook can derive */
      readonly derived: StringMap;
      /** those that a person must choose, with a suggestion that works */
      readonly suggested: StringMap;
      /** why they must be chosen */
      readonly causes: readonly string[];
    }
  | {
      readonly kind: "closed";
      readonly cause: string;
      /** the server would not start with an empty volume of any kind */
      readonly needsFile: boolean;
    };

const CAUSES: Readonly<Record<VolumeObstacle, string>> = {
  "several-volumes": "the server mounts several shared volumes, and redis-ha cannot see which one has the data",
  "other-purpose": "the server also mounts another data folder, and redis-ha cannot see which one it uses",
  "node-name": "the pod template has a nodeName; a nodeSelector would work",
  "needs-file": "the server starts from a file on that volume; a ConfigMap for that file would work",
};
const UNREAD = `redis-ha cannot read the PVCs here; its webhook needs the role ${SCALE_ROLE}`;

/** The size that a refusal suggests if nothing shows how large the data can become. */
const SUGGESTED_SIZE = "8Gi";
/** A folder can have a snapshot, an append-only file, and the temporary file that replaces each. */
const SIZE_PER_MEMORY = 4;
const GIB_IN_THOUSANDTHS = 1000 * 1024 ** 3;

const closed = (cause: string, needsFile = false): ClaimWay => ({ kind: "closed", cause, needsFile });

/** For a workload whose servers share a volume. */
export function claimWayOf({ workload, template, settings, claims }: WorkloadChange): ClaimWay {
  const volume = dataVolumeOf(template);
  if (volume === undefined) return closed("its PVC is one that redis-ha has made for a single pod");
  if (volume.obstacle !== undefined) return closed(CAUSES[volume.obstacle], volume.obstacle === "needs-file");
  if (workload.firstOrdinal !== 0) return closed("the first pod must keep the volume, so spec.ordinals.start must be 0");
  if (claims === undefined) return closed(UNREAD);

  const derived: Record<string, string> = {};
  const suggested: Record<string, string> = {};
  const causes: string[] = [];
  // A Deployment with a claim always has a pool. Other workloads ask for claims, so that a running group never changes by itself.
  if (workload.kind === "StatefulSet" || volume.claim === undefined) derived[ANNOTATION.claimPerPod] = volume.name;

  const missing = missingForSibling(claims, settings);
  if (missing.includes("size")) {
    const gib = Math.ceil((thousandths(volume.memoryLimit) * SIZE_PER_MEMORY) / GIB_IN_THOUSANDTHS);
    if (gib > 0 && Number.isSafeInteger(gib)) derived[ANNOTATION.claimSize] = `${gib}Gi`;
    else {
      suggested[ANNOTATION.claimSize] = SUGGESTED_SIZE;
      causes.push("neither the volume nor a memory limit shows a size");
    }
  }
  if (missing.includes("class")) {
    const origin = volume.claim === undefined ? "the volume is not a PVC" : `the volume of the PVC ${volume.claim} is hand-made`;
    const [name] = claims.classes?.names ?? [];
    if (name === undefined) return closed(`${origin}, and no storage class of the cluster provisions volumes`);
    suggested[ANNOTATION.claimClass] = name;
    const lack = settings.claimClass === undefined ? "default storage class" : `storage class "${settings.claimClass}"`;
    causes.push(`${origin}, and the cluster has no ${lack} that provisions volumes`);
  }
  return { kind: "open", derived, suggested, causes };
}

/** Refuses the annotation `claim-per-pod` where the pods would not get their claims. */
export function checkClaimPerPod(change: WorkloadChange): string[] {
  const { settings, template, storage, isInGroup } = change;
  const name = settings.claimPerPod;
  if (name === undefined || !isInGroup) return [];
  const problem = (text: string): string[] => [`${ANNOTATION.claimPerPod}: ${text}`];
  if (!template.volumeNames.includes(name))
    return problem(`the pod template has no volume "${name}"; use a name from its list of volumes`);
  const [shared] = storage.shared;
  if (shared === undefined) return [];
  if (shared.name !== name) return problem(`the server keeps its data on volume "${shared.name}"; use that name`);
  const way = claimWayOf(change);
  if (way.kind === "closed") return problem(`the pods cannot get PVCs, because ${way.cause}`);
  const { [ANNOTATION.claimPerPod]: _, ...lacking } = { ...way.derived, ...way.suggested };
  const words = Object.entries(lacking).map(([key, value]) => `${key}=${value}`);
  return words.length === 0 ? [] : problem(`the class or size of the PVCs is not known. Add for example ${words.join(" ")}`);
}
