/** Compares the old and the new workload once, and names the transition. All workload rules decide from this value. */

import type { GroupSettings } from "../../model/settings/settings.ts";
import { isInline, type Pool } from "../../model/volumes/pool.ts";
import { missingForSibling } from "../../model/volumes/sibling-spec.ts";
import { isSameTemplate, type PodTemplate, readStorage, readTemplate, type Storage } from "../pod/template-reader.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

/**
 * - "create": the workload is new.
 * - "adopt": its pods run a plain Redis, and it joins a group.
 * - "continue": it changes again while the roll-out of its adoption has not ended.
 * - "leave": it leaves its group.
 * - "update": any other change. That includes a workload that joins a group while it has no pods.
 */
export type Transition = "create" | "adopt" | "continue" | "update" | "leave";

export interface WorkloadChange {
  readonly transition: Transition;
  /** the workload as the request has it */
  readonly workload: WorkloadFacts;
  /** the stored workload; undefined for "create" */
  readonly old: WorkloadFacts | undefined;
  /** the template of the new pods: that of `workload`, with the settings that the webhook copies into it */
  readonly template: PodTemplate;
  /** the old pods will be replaced */
  readonly changesTemplate: boolean;

  /** the new pods are members of a group, and have `settings` */
  readonly isInGroup: boolean;
  readonly settings: GroupSettings;
  /** the old pods are members of a group, and have `oldSettings` */
  readonly wasInGroup: boolean;
  readonly oldSettings: GroupSettings;

  /** 0 for "create" */
  readonly oldReplicas: number;
  /** the roll-out of an earlier change may not have ended */
  readonly wasRollingOut: boolean;

  readonly oldStorage: Storage;
  readonly storage: Storage;
  /** the new pods find the files of the old pods in a shared volume */
  readonly keepsFolder: boolean;
  /** the new pods do not get the shared volume of the old pods, or get one that those lack */
  readonly movesData: boolean;
  /** what the webhook has read about the shared volume's claims; undefined: nothing */
  readonly claims: Pool | undefined;
  /** the claims that a Deployment's pods get instead of the shared volume (docs/design/data.md); undefined: they get none */
  readonly pool: Pool | undefined;
  /** each pod of a StatefulSet but the first gets a claim instead of the shared volume */
  readonly hasOrdinalClaims: boolean;
  /** a Deployment's claim is bound to a hand-made volume, and no storage class would make more */
  readonly hasStaticClaim: boolean;
}

/** Whether the workload has pods, and they run without redis-ha. */
export const runsPlain = ({ replicas, pods, template }: WorkloadFacts): boolean =>
  replicas > 0 && pods.all > 0 && !template.optsIn;

function transitionOf(old: WorkloadFacts | undefined, template: PodTemplate): Transition {
  if (old === undefined) return "create";
  if (!template.isInGroup) return old.template.isInGroup ? "leave" : "update";
  if (runsPlain(old)) return "adopt";
  return old.record.pods === undefined ? "update" : "continue";
}

/** The template's copy of the annotation `replicas` can be outdated (copied-settings.ts). */
const settingsOf = (workload: WorkloadFacts | undefined, { settings, isInGroup }: PodTemplate): GroupSettings =>
  isInGroup && workload?.ownReplicas !== undefined ? { ...settings, replicas: workload.ownReplicas } : settings;

const NO_TEMPLATE: PodTemplate = readTemplate({});

/**
 * @param template the template of the new pods
 * @param claims the claim that the template names and its siblings, if the webhook has read them
 */
export function describeChange(
  old: WorkloadFacts | undefined,
  workload: WorkloadFacts,
  template: PodTemplate,
  claims: Pool | undefined,
): WorkloadChange {
  const oldTemplate = old?.template ?? NO_TEMPLATE;
  const [{ isInGroup }, { isInGroup: wasInGroup }] = [template, oldTemplate];
  const [settings, oldSettings] = [settingsOf(workload, template), settingsOf(old, oldTemplate)];
  // A plain template does not say which container runs Redis, so the settings of the other template choose it.
  const storage = readStorage(template, workload.hasClaimTemplates, isInGroup ? settings : oldSettings);
  const oldStorage =
    old === undefined ? storage : readStorage(oldTemplate, old.hasClaimTemplates, wasInGroup ? oldSettings : settings);
  const isDeployment = workload.kind === "Deployment";
  // With `claim-per-pod`, no pod of a Deployment mounts its inline volume any more. The first pod of a StatefulSet still does.
  const abandonsVolume = ({ hasClaimPerPod, shared }: Storage): boolean =>
    isDeployment && hasClaimPerPod && shared[0]?.source !== "persistentVolumeClaim";
  const hasSameVolume = storage.shared.some(({ id }) => id === oldStorage.shared[0]?.id);
  const keepsFolder = hasSameVolume && abandonsVolume(storage) === abandonsVolume(oldStorage);
  const hasSharedVolume = oldStorage.shared.length + storage.shared.length > 0;

  // A workload that leaves its group still has the pool of its old pods.
  const [groupStorage, groupSettings] = isInGroup ? [storage, settings] : [oldStorage, oldSettings];
  const wantsPool = isDeployment && claims !== undefined && (!isInline(claims.original) || groupStorage.hasClaimPerPod);
  const hasStaticClaim = wantsPool && missingForSibling(claims, groupSettings).length > 0;
  return {
    transition: transitionOf(old, template),
    workload,
    old,
    template,
    changesTemplate: !isSameTemplate(template, oldTemplate),
    isInGroup,
    settings,
    wasInGroup,
    oldSettings,
    oldReplicas: old?.replicas ?? 0,
    wasRollingOut: old?.isRollingOut ?? false,
    oldStorage,
    storage,
    keepsFolder,
    movesData: hasSharedVolume && !keepsFolder,
    claims,
    pool: wantsPool && storage.shared.length > 0 && !hasStaticClaim ? claims : undefined,
    hasOrdinalClaims: !isDeployment && storage.hasClaimPerPod,
    hasStaticClaim,
  };
}

/**
 * The number of pods that the user asks for. The annotation `replicas` replaces a 1, which many charts hard-code. A person or an
 * autoscaler has chosen any other number, so only a change of the annotation itself replaces that.
 */
export function requestedReplicas({
  workload: { replicas },
  settings,
  oldSettings,
  oldReplicas,
  wasInGroup,
}: WorkloadChange): number {
  const annotated = settings.replicas ?? replicas;
  const isChanged = wasInGroup && replicas > 0 && replicas === oldReplicas && annotated !== oldSettings.replicas;
  return replicas === 1 || (isChanged && (annotated > replicas || replicas === oldSettings.replicas)) ? annotated : replicas;
}
