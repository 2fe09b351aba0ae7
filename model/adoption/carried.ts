/** The record of the settings that an adoption has carried over: the annotation MARK.carried of the master Service. Pure. */

import * as v from "valibot";
import { isObject, validEntries } from "../limits/schema.ts";
import { isShared } from "../servers/shared-settings.ts";

export interface CarriedRecord {
  /** `BootReport.configuration` of the pod that got the settings. They end with a roll-out that changes it */
  readonly configuration: string;
  /** for each setting, the value with which that pod had started */
  readonly started: Readonly<Record<string, string>>;
}

/** A tenant can write anything into the annotation. */
export const MAX_CARRIED = { settings: 256, value: 128, characters: 32 * 1024 } as const;

export function asCarriedRecord(value: unknown): CarriedRecord | undefined {
  const { configuration, started } = isObject(value) ? value : {};
  if (typeof configuration !== "string" || typeof started !== "object" || started === null) return undefined;
  const entries = validEntries(v.pipe(v.string(), v.maxLength(MAX_CARRIED.value)), started).filter(([name]) => isShared(name));
  return { configuration, started: Object.fromEntries(entries.slice(0, MAX_CARRIED.settings)) };
}

/** The line of a configuration file that sets this value. Several words are several arguments. */
export const configurationLine = (name: string, value: string): string => `${name} ${value === "" ? '""' : value}`;
