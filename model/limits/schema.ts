/** Parts for the schemas of JSON that a tenant can write (law 8). Reading never throws, and what is kept has a limited size. */
import * as v from "valibot";
import { jsonIn } from "./long-values.ts";

export type Read<Schema extends v.GenericSchema> = v.InferOutput<Schema>;

/** Returns undefined if the value is invalid. */
export function read<T>(schema: v.GenericSchema<unknown, T>, value: unknown): T | undefined {
  const result = v.safeParse(schema, value, { abortEarly: true });
  return result.success ? result.output : undefined;
}

/** Returns undefined if the text is missing, invalid or too long. */
export const readJson = <T>(schema: v.GenericSchema<unknown, T>, text: string | undefined, longest: number): T | undefined =>
  text === undefined || text.length > longest ? undefined : read(schema, jsonIn(text));

type Fields = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null && !Array.isArray(value);

/** An object. Reading drops its unknown fields, which a later release may have added. */
export const fields = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(v.unknown(), v.check(isObject as (value: unknown) => boolean), v.object(entries), v.readonly());

export const list = <T>(
  item: v.GenericSchema<unknown, T>,
  most = Number.POSITIVE_INFINITY,
): v.GenericSchema<unknown, readonly T[]> => v.pipe(v.array(item), v.maxLength(most));

export const matching = (form: RegExp): v.GenericSchema<string> => v.pipe(v.string(), v.regex(form));

/** An optional field. An invalid value counts as absent, so it does not spoil the object around it. */
export const ifValid = <Schema extends v.GenericSchema>(schema: Schema) => v.fallback(v.optional(schema), undefined);

/** The valid items in `list.slice(from, to)`. Anything but a list counts as empty. */
export function validItems<T>(
  item: v.GenericSchema<unknown, T>,
  from?: number,
  to?: number,
): v.GenericSchema<unknown, readonly T[]> {
  const valid = (items: unknown[]): T[] => items.slice(from, to).flatMap((one) => read(item, one) ?? []);
  return v.fallback(v.pipe(v.custom<unknown[]>(Array.isArray), v.transform(valid)), []);
}

/** The entries of an object whose values are valid. `v.record` would drop the key `constructor`, which is a valid name. */
export const validEntries = <T>(value: v.GenericSchema<T>, object: unknown): [string, T][] =>
  Object.entries(isObject(object) ? object : {}).filter((entry): entry is [string, T] => v.is(value, entry[1]));

export const fieldsOf = (value: unknown): Fields | undefined => (isObject(value) ? value : undefined);
export const jsonFields = (text: string | undefined): Fields | undefined => fieldsOf(jsonIn(text));
