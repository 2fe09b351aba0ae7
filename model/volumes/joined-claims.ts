/**
 * The annotation MARK.joined: when each claim last ran beside a master. A claim with the same name that was created
 * later is another volume, whose data did not come from the group (docs/design/data.md). Pure.
 */
import * as v from "valibot";
import { validEntries } from "../limits/schema.ts";

/** The record has at most this many claims, whatever a tenant writes. */
const MAX_CLAIMS = 64;

/** The times are in ms since 1970, by the name of the claim. */
export type JoinedClaims = ReadonlyMap<string, number>;

/** Enough for MAX_CLAIMS names of the greatest length. */
export const MAX_JOINED_LENGTH = MAX_CLAIMS * 280;

/** Returns undefined if the value has no usable entry. */
export function asJoinedClaims(value: unknown): JoinedClaims | undefined {
  const entries = validEntries(v.pipe(v.number(), v.safeInteger()), value);
  return entries.length === 0 ? undefined : new Map(entries.slice(0, MAX_CLAIMS));
}

/** Keeps the latest entries if there are too many. */
export const joinedClaimsText = (joined: JoinedClaims): string =>
  JSON.stringify(Object.fromEntries([...joined].sort(([, a], [, b]) => b - a).slice(0, MAX_CLAIMS)));
