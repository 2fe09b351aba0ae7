/** What a recorder's status says about the store. It follows a recording without a look at the whole catalog. Pure. */
import type { ArchiveSummary } from "../../model/archive/archiver.ts";
import type { Catalog } from "../format/catalog.ts";
import { type Entry, isPiece, type Piece } from "../format/names.ts";
import type { Notes } from "../format/notes.ts";

export interface Overview {
  readonly summary: ArchiveSummary;
  readonly shared: string | undefined;
  readonly missing: string | undefined;
  /** the recorder's last piece, if a base leads to it */
  readonly reached: Piece | undefined;
}

export function overviewOf(catalog: Catalog, notes: Notes, owner: string, last: Piece | undefined): Overview {
  const own = catalog.named(owner);
  return {
    summary: catalog.summary(own ?? catalog.histories.at(-1)),
    shared: catalog.shared(own),
    missing: own?.missing().find(({ message }) => !notes.accepts(message))?.message,
    reached: last && own?.chain.route(last) && last,
  };
}

/** Returns undefined unless `next` only makes the last period longer. */
export function extended(overview: Overview, next: Entry): Overview | undefined {
  const { summary, reached } = overview;
  if (!isPiece(next) || !reached?.since || summary.restorableUntil !== reached.time) return undefined;
  if (next.replid !== reached.replid || next.since !== reached.since) return undefined;
  if (next.start !== reached.offset || next.from !== reached.time) return undefined;
  return { ...overview, reached: next, summary: { ...lasting(summary, next.time), bytes: summary.bytes + next.bytes } };
}

/** The summary with a last period that lasts at least until this time. */
export function lasting(summary: ArchiveSummary, until: number): ArchiveSummary {
  const last = summary.periods.at(-1);
  if (last === undefined || last.until >= until) return summary;
  return { ...summary, restorableUntil: until, periods: summary.periods.with(-1, { from: last.from, until }) };
}
