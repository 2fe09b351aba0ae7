/** Estimates what a recorder asks of its store, from the names of its last pieces. Pure. */
import type { History } from "../format/history.ts";
import { FORMAT, UPKEEP } from "../format/limits.ts";
import { isPiece } from "../format/names.ts";

const MONTH_MS = 30 * 86_400_000;
/** The pieces of the last such window are not merged yet. */
const WINDOW_MS = Math.min(...UPKEEP.windowsMs);

export function requestsPerMonth({ entries, until }: History, intervalMs: number = FORMAT.pieceMs): number {
  const all = entries.filter(isPiece);
  const pieces = all.filter(({ time }) => time >= until - (until % WINDOW_MS));
  // A change of master leaves a piece or two with a SELECT, also in an idle group.
  const isWriting = [pieces, all.slice(-3)].some((some) => some.filter(({ kind }) => kind === "writes").length > 2);
  if (!isWriting) return MONTH_MS / FORMAT.idleMs + MONTH_MS / UPKEEP.idleEveryMs;
  const lengths = pieces.map(({ from, time }) => time - from).sort((a, b) => a - b);
  const pieceMs = Math.max(intervalMs, lengths[lengths.length >> 1] ?? 0);
  // A merge is one upload and one deletion.
  return Number((MONTH_MS / pieceMs + MONTH_MS / UPKEEP.everyMs + (2 * MONTH_MS) / WINDOW_MS).toPrecision(2));
}
