/** Reads and writes the times of the archive's commands. */

import parseDuration from "parse-duration";
import { RESTORE_WORD } from "../../model/archive/restore.ts";
import { parseTime } from "../../model/settings/archive-settings.ts";
import { Problem } from "../exit.ts";
import { duration } from "../terminal.ts";

/** A time in ms since 1970, or the end of the archive. */
export type Moment = number | typeof RESTORE_WORD.latest;

export const TIME_FORMS =
  '10m, 1.5h or 1w (ago), 14:30, "yesterday 14:30", "2026-03-01 14:30:05" (local time), 2026-03-01T14:30:05Z, Unix seconds or latest';

/** The library would also take months and years, and skip a word that it does not know. */
const AGO = /^-?((?:\d+(?:\.\d+)? ?(?:s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?) ?)+)(?: ago)?$/;

export function isMoment(text: string): boolean {
  try {
    readMoment(text, Date.now());
    return true;
  } catch {
    return false;
  }
}

/** @throws Problem if the text is no time, or names two */
export function readMoment(typed: string, now: number): Moment {
  const text = typed.trim();
  if (text === RESTORE_WORD.latest) return text;
  if (text.toLowerCase() === "yesterday")
    throw new Problem('"yesterday" is a whole day. Add the time, as in "yesterday 14:30", or use 1d for 24 hours ago');
  const time = parseTime(text) ?? timeAgo(text, now) ?? timeOfDate(text.toUpperCase(), now);
  if (time === undefined || !(time >= 0)) throw new Problem(`"${typed}" is not a time. Use ${TIME_FORMS}`);
  if (time > now) throw new Problem(`${iso(time)} is in the future; it is ${iso(now)} now. For the newest data, use latest`);
  return time;
}

/** Reads `10m`, `1h30m` or `2 hours ago`. */
function timeAgo(text: string, now: number): number | undefined {
  const ms = parseDuration(AGO.exec(text)?.[1] ?? "");
  return ms === null ? undefined : now - Math.round(ms);
}

const DATE =
  /^(?:(\d{4}-\d\d-\d\d|YESTERDAY(?= \d))(?:[T ]|$))?(?:(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/;

/** Without a day it is today, without a clock time midnight, and without a zone local time. */
function timeOfDate(text: string, now: number): number | undefined {
  const [, day, hour, rest = ":00", zone] = DATE.exec(text) ?? [];
  if (day === undefined && hour === undefined) return undefined;
  const offsetAt = (time: number): number =>
    zone === undefined ? -new Date(time).getTimezoneOffset() * 60_000 : offsetOfZone(zone);
  if (Number.isNaN(offsetAt(now))) return undefined;
  const daysAgo = (days: number): string => iso(now + offsetAt(now) - days * 86_400_000).slice(0, 10);
  const date = day === "YESTERDAY" ? daysAgo(1) : (day ?? daysAgo(0));
  const wall = parseTime(`${date}T${(hour ?? "").padStart(2, "0")}${rest}Z`);
  if (wall === undefined) return undefined;
  // When the clocks change, one local hour comes twice or not at all.
  const offsets = new Set([-86_400_000, 86_400_000].map((away) => offsetAt(wall + away)));
  const times = [...offsets].map((offset) => wall - offset).filter((time) => time + offsetAt(time) === wall);
  if (times.length > 1) throw new Problem(`the clocks changed at ${text}. Use ${times.map(iso).join(" or ")}`);
  return times[0];
}

function offsetOfZone(zone: string): number {
  const [, hours = "+00", minutes = "00"] = /^([+-]\d\d):?(\d\d)?$/.exec(zone) ?? [];
  return -Date.parse(`1970-01-01T00:00${hours}:${minutes}`);
}

/** The form that `--to` reads back without loss. */
export const iso = (time: number): string => new Date(time).toISOString().replace(".000Z", "Z");

export const withAge = (time: number, now: number): string => `${iso(time)} (${duration(now - time)} ago)`;
