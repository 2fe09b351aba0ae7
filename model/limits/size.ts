/** Estimates how much of the heap a value uses (docs/design/security.md). Pure. */

/**
 * Upper estimates of V8's memory use, in bytes. `BYTES.key` applies only to maps with user-defined keys, such as labels
 * (see MAPS). Ordinary field names are not counted, because V8 shares them between similar objects.
 */
export const BYTES = { object: 64, value: 32, key: 64 } as const;
const MAPS: ReadonlySet<string> = new Set(["labels", "annotations", "selector", "matchLabels"]);

/** Estimates the memory of a parsed JSON value, in bytes. */
export function sizeOf(value: unknown, isMap = false): number {
  if (typeof value === "string") return BYTES.value + value.length * (/[\u0100-\uffff]/.test(value) ? 2 : 1);
  if (typeof value !== "object" || value === null) return BYTES.value;
  let size: number = BYTES.object;
  if (Array.isArray(value)) for (const one of value) size += sizeOf(one);
  else for (const key in value) size += sizeOf(Reflect.get(value, key), MAPS.has(key)) + (isMap ? BYTES.key + key.length : 0);
  return size;
}
