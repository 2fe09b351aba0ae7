/** Reads JSON of unknown shape. No function throws. A wrong shape gives undefined, or an empty list or map. */
import { jsonIn } from "../model/limits/long-values.ts";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json | undefined;
}

export type StringMap = Readonly<Record<string, string>>;

export function asObject(value: unknown): JsonObject | undefined {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined;
}

export function asArray(value: unknown): readonly Json[] | undefined {
  return Array.isArray(value) ? value : undefined;
}

export function asString(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

export function asNumber(value: unknown): number | undefined {
  return typeof value === "number" ? value : undefined;
}

/** Returns an own property of the object. Ignores inherited properties such as `constructor`. */
export function field(object: JsonObject | undefined, key: string): Json | undefined {
  return object !== undefined && Object.hasOwn(object, key) ? object[key] : undefined;
}

/** Returns the nested value at `path`. Ignores inherited properties. */
export function at(value: unknown, ...path: readonly string[]): Json | undefined {
  let here: unknown = value;
  for (const key of path) here = field(asObject(here), key);
  return here as Json | undefined;
}

/** The objects of a list with their positions. Other items are left out. */
export function objects(value: unknown): readonly { readonly index: number; readonly object: JsonObject }[] {
  const found = [];
  // A plain loop, because flatMap is slow and each admission calls this function dozens of times.
  for (const [index, item] of (asArray(value) ?? []).entries()) {
    const object = asObject(item);
    if (object !== undefined) found.push({ index, object });
  }
  return found;
}

/**
 * Returns the first object in the list whose `name` matches, with its index. Uses a plain loop for speed, because
 * each admission calls this function many times.
 */
export function named(value: unknown, name: string): { readonly index: number; readonly object: JsonObject } | undefined {
  const list = asArray(value);
  if (list === undefined) return undefined;
  for (let index = 0; index < list.length; index += 1) {
    const object = asObject(list[index]);
    if (object?.name === name) return { index, object };
  }
  return undefined;
}

/** A list of strings, such as a command; undefined if absent or empty. */
export function strings(value: unknown): readonly string[] | undefined {
  const list = (asArray(value) ?? []).filter((item) => typeof item === "string");
  return list.length === 0 ? undefined : list;
}

/** Copies the string values of an object, such as labels, into a new object that has no prototype. */
export function stringMap(value: unknown): StringMap {
  const map: Record<string, string> = Object.create(null);
  for (const [key, text] of Object.entries(asObject(value) ?? {})) if (typeof text === "string") map[key] = text;
  return map;
}

/**
 * Whether `existing` has every field of `wanted`, with the same value. Objects may have more fields, because the API
 * server adds defaults between two calls of a webhook. Lists must have the same length. The check is only as deep as
 * `wanted`, so deeply nested hostile input costs nothing.
 */
export function covers(existing: Json | undefined, wanted: Json | undefined): boolean {
  if (wanted === undefined) return true;
  const list = asArray(wanted);
  if (list !== undefined) {
    const found = asArray(existing);
    return found?.length === list.length && list.every((item, index) => covers(found[index], item));
  }
  const object = asObject(wanted);
  if (object === undefined) return existing === wanted;
  const found = asObject(existing);
  return found !== undefined && Object.keys(object).every((key) => covers(field(found, key), object[key]));
}

/** The maximum length, in characters, of a JSON annotation that redis-ha writes and the webhook reads. */
const MAX_ANNOTATION_LENGTH = 4096;

/**
 * Parses the JSON in an annotation. Returns undefined if it is invalid or too long. Kubernetes checks the size of
 * annotations only after the webhooks, and megabytes of brackets would exhaust the memory.
 */
export const parseAnnotation = (text: string): unknown => (text.length > MAX_ANNOTATION_LENGTH ? undefined : jsonIn(text));
