/**
 * Copies the settings of a workload into its pod template, and removes them there again. So a user only needs to run
 * `kubectl annotate deployment`. Settings that an adoption derived are treated like the workload's own.
 */
import { ANNOTATION } from "../../model/names.ts";
import type { StringMap } from "../json.ts";
import { isSameTemplate, type PodTemplate, withAnnotations } from "../pod/template-reader.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

export interface CopiedSettings {
  /** the annotations to set in the template */
  readonly copied: StringMap;
  /** the annotations to remove from the template */
  readonly removed: readonly string[];
  /** the template with these changes. It also has the workload's unknown annotations, so that a check reports them */
  readonly template: PodTemplate;
  readonly warnings: readonly string[];
  readonly errors: readonly string[];
}

/** @param derived the settings that the webhook has derived for `workload` */
export function copySettings(old: WorkloadFacts | undefined, workload: WorkloadFacts, derived: StringMap): CopiedSettings {
  const { template } = workload;
  const wanted = withDerived(workload, derived);
  const previous = old === undefined ? {} : withDerived(old, old.record.settings);

  // A workload that is created from a stored one may take over that one's pods, as after `--cascade=orphan`.
  const { template: ofPods } = old ?? workload;
  const mayLag = (key: string): boolean => key === ANNOTATION.replicas && template.annotations[key] === ofPods.annotations[key];

  const copied: Record<string, string> = {};
  const warnings: string[] = [];
  for (const [key, value] of Object.entries(wanted)) {
    const inTemplate = template.annotations[key] ?? template.labels[key];
    // The workload's previous value is an earlier copy. It is overwritten, so that `kubectl annotate --overwrite` works.
    if (inTemplate === undefined || inTemplate === previous[key] || mayLag(key)) copied[key] = value;
    else if (inTemplate !== value) warnings.push(`${key}: the pod template has another value, which is kept`);
  }

  // A value in the template that differs from the workload's previous one was written by the user, and stays.
  const isEarlierCopy = (key: string): boolean =>
    template.annotations[key] === old?.template.annotations[key] &&
    template.annotations[key] !== undefined &&
    (template.annotations[key] === previous[key] || mayLag(key));
  const removed = Object.keys(previous).filter((key) => wanted[key] === undefined && isEarlierCopy(key));

  const withCopies = (copies: StringMap): PodTemplate =>
    withAnnotations(template, { ...workload.unknownAnnotations, ...copies }, removed);
  // Another number of pods is no reason to replace them. So that copy lags until the template changes anyway.
  const { [ANNOTATION.replicas]: _, ...lagging } = copied;
  const stored = ofPods.annotations[ANNOTATION.replicas];
  if (stored !== undefined) lagging[ANNOTATION.replicas] = stored;
  const keepsPods = workload.ownReplicas !== undefined && isSameTemplate(withCopies(lagging), ofPods);

  return {
    copied: keepsPods ? lagging : copied,
    removed,
    template: withCopies(keepsPods ? lagging : copied),
    warnings,
    errors: removed.includes(ANNOTATION.cluster) ? leftOverErrors(Object.keys(wanted)) : [],
  };
}

/** The workload's own settings win. The order is fixed, so that equal requests give equal patches. */
function withDerived({ ownSettings }: WorkloadFacts, derived: StringMap): StringMap {
  const settings: Record<string, string> = {};
  for (const key of Object.values(ANNOTATION)) {
    const value = ownSettings[key] ?? derived[key];
    if (value !== undefined) settings[key] = value;
  }
  return settings;
}

/** Other settings mean nothing without a group, so the error lists them for removal. */
function leftOverErrors(remaining: readonly string[]): string[] {
  if (remaining.length === 0) return [];
  return [
    `to remove redis-ha from this workload, also remove in the same change: ${remaining.map((key) => `${key}-`).join(" ")}`,
  ];
}

export function removalWarnings({ removed }: CopiedSettings): string[] {
  return removed.map((key) =>
    key === ANNOTATION.cluster
      ? `${key}: removed from the pod template too; new pods will not belong to the group`
      : `${key}: removed from the pod template too`,
  );
}
