/** Formats times and amounts. Pure. */

import { duration } from "../../../model/text/amounts.ts";

export { bytes, duration, milliseconds } from "../../../model/text/amounts.ts";

const SECOND = 1000;

/** `just now`, `12 s ago`. A future time (from another clock) is `just now`. */
export function ago(at: number, now: number): string {
  return now - at < SECOND ? "just now" : `${duration(now - at)} ago`;
}

/** `2026-11-22 21:04:11`, in the browser's time zone. */
export function absolute(at: number): string {
  const date = new Date(at);
  const pad = (value: number): string => String(value).padStart(2, "0");
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock(at)}`;
}

/** `21:04:11`, in the browser's time zone. */
export function clock(at: number): string {
  const date = new Date(at);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((value) => String(value).padStart(2, "0")).join(":");
}

/** `12 345`, with narrow non-breaking spaces. */
export const grouped = (amount: number): string => String(amount).replace(/\B(?=(\d{3})+$)/g, "\u202f");

export const sentence = (clause: string): string => `${clause.replace(/^(?!redis-ha)./, (first) => first.toUpperCase())}.`;
