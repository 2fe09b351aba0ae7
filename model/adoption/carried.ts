/** The record of the settings that an adoption has carried over: the annotation MARK.carried of the master Service. Pure. */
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
  if (typeof value !== "object" || value === null) return undefined;
  const [configuration, started]: unknown[] = [Reflect.get(value, "configuration"), Reflect.get(value, "started")];
  if (typeof configuration !== "string" || typeof started !== "object" || started === null) return undefined;
  const entries = Object.entries(started).filter(
    (entry): entry is [string, string] =>
      isShared(entry[0]) && typeof entry[1] === "string" && entry[1].length <= MAX_CARRIED.value,
  );
  return { configuration, started: Object.fromEntries(entries.slice(0, MAX_CARRIED.settings)) };
}

/** The line of a configuration file that sets this value. Several words are several arguments. */
export const configurationLine = (name: string, value: string): string => `${name} ${value === "" ? '""' : value}`;
