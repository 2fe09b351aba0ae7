/** Formats the result of `archive --find`. Pure. */
import type { Burst } from "../../archive/read/deletions.ts";
import { lineOf } from "../../model/text/shell.ts";
import { duration, table } from "../terminal.ts";
import { iso } from "./time.ts";

const MAX_LINES = 40;

const weightOf = ({ effect, keys }: Burst): number =>
  effect === "flushed" ? Number.MAX_SAFE_INTEGER : effect === "deleted" ? keys : 1 - 1 / keys;

/** The command that brings back the keys of the largest deletion, or of the latest among equal ones. */
export function restoreCommandFor(group: string, patterns: readonly string[], bursts: readonly Burst[]): string | undefined {
  const largest = bursts.filter((one) => weightOf(one) >= 1).toSorted((a, b) => weightOf(b) - weightOf(a) || b.from - a.from)[0];
  const keys = patterns.flatMap((pattern) => ["--keys", pattern]);
  return largest && `redis-ha restore ${group} ${lineOf(["--to", iso(largest.from - 1), ...keys])}`;
}

export function renderDeletions(bursts: readonly Burst[], since: number, restore: string | undefined): string[] {
  if (bursts.length === 0) return [`no such key was deleted or overwritten since ${iso(since)}`];
  const largest = new Set(bursts.toSorted((a, b) => weightOf(b) - weightOf(a)).slice(0, MAX_LINES));
  const rows = bursts
    .filter((one) => largest.has(one))
    .map(({ from, until, command, keys, effect }) => [
      iso(from),
      duration(until - from),
      command,
      effect === "flushed" ? "all" : String(keys),
      effect === "overwritten" ? "set or overwritten" : effect,
    ]);
  return [
    ...table([["WHEN", "FOR", "COMMAND", "KEYS", "EFFECT"], ...rows]),
    ...(bursts.length > MAX_LINES ? [`--json also has the ${bursts.length - MAX_LINES} smaller ones.`] : []),
    ...(restore === undefined ? [] : ["", `To bring back the keys of the largest deletion: ${restore}`]),
  ];
}
