/** Formats times and amounts. Pure. */

import { duration } from "../../../model/text/amounts.ts";

export { bytes, duration, milliseconds } from "../../../model/text/amounts.ts";

const SECOND = 1000;

/** `just now`, `12 s ago`. A future time (from another clock) is `just now`. */
export function ago(at: number, now: number): string {
  return now - at < SECOND ? "just now" : `${duration(now - at)} ago`;
}

/** `2026-11-22 21:04:11 UTC+01:00`, in the browser's time zone. */
export function absolute(at: number): string {
  const date = new Date(at);
  const pad = (value: number): string => String(value).padStart(2, "0");
  const minutes = Math.abs(date.getTimezoneOffset());
  const offset =
    minutes === 0 ? "" : `${date.getTimezoneOffset() < 0 ? "+" : "-"}${pad(Math.floor(minutes / 60))}:${pad(minutes % 60)}`;
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock(at)} UTC${offset}`;
}

/** `21:04:11`, in the browser's time zone. */
export function clock(at: number): string {
  const date = new Date(at);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((value) => String(value).padStart(2, "0")).join(":");
}

/** `12 345`, with narrow non-breaking spaces. */
export const grouped = (amount: number): string => String(amount).replace(/\B(?=(\d{3})+$)/g, "\u202f");

export const keysText = (keys: number): string => `${grouped(keys)} ${keys === 1 ? "key" : "keys"}`;

/** A first word with a hyphen, a digit or another sign is a name, and keeps its case. */
export const sentence = (clause: string): string =>
  `${clause.replace(/^[a-z](?=[a-z]*[,:]?(?: |$))/, (first) => first.toUpperCase())}.`;
