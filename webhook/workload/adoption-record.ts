/**
 * The record of an adoption, in the workload's annotation `redis-ha.io/adopted`. The record
 * lets it keep the settings that it derived from the plain Redis, and remove them when the workload leaves its group.
 */
import type { Growth } from "../../model/adoption/growth.ts";
import { ANNOTATION } from "../../model/names.ts";
import type { StringMap } from "../json.ts";

export interface AdoptionRecord {
  /** the annotations that the webhook has derived */
  readonly settings: StringMap;
  /** how many pods the adoption needs; undefined: its roll-out has ended */
  readonly pods: number | undefined;
}

/** The annotations that the webhook may derive. A record that names others is not believed. */
export const DERIVED_SETTINGS: readonly string[] = [
  ANNOTATION.adoption,
  ANNOTATION.auth,
  ANNOTATION.port,
  ANNOTATION.emptyDir,
  ANNOTATION.claimPerPod,
  ANNOTATION.claimSize,
];

export const isEmptyRecord = ({ settings, pods }: AdoptionRecord): boolean =>
  Object.keys(settings).length === 0 && pods === undefined;

/** The value of the annotation; undefined: there is nothing to record. */
export function recordText({ settings, pods }: AdoptionRecord, growth?: Growth): string | undefined {
  return isEmptyRecord({ settings, pods }) && growth === undefined ? undefined : JSON.stringify({ settings, pods, growth });
}
