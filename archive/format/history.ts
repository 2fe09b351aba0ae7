/** One life of a group: which times are restorable, and which place in the stream belongs to a time. Pure. */
import type { Span } from "../../model/archive/archiver.ts";
import type { Position } from "../stream/link.ts";
import { Chain } from "./chain.ts";
import { FORMAT } from "./limits.ts";
import { type Base, dateOf, type Entry, isPiece, type Origin, type Piece, startOf } from "./names.ts";

/** Where a restore ends. The records of `pieces` up to the wanted time lead further than `offset`. */
export interface Target extends Position {
  readonly pieces: readonly Piece[];
  readonly warning?: string | undefined;
}

export interface Refusal {
  readonly refusal: string;
}

/** The restorable time that one object stands for. */
interface Covered extends Span {
  readonly entry: Entry;
}

/** The time in which a replication ID was the group's. The moment `until` belongs to the next one. */
interface Term extends Span {
  readonly replid: string;
}

/** The time of the base or fork that an object is or follows; 0 if there is none. */
export const sinceOf = (entry: Entry): number => (isPiece(entry) ? entry.since : entry.time);
const fromOf = (entry: Entry): number => (isPiece(entry) ? entry.from : entry.time);

export class History implements Span {
  readonly name: string;
  /** oldest first, like all lists here */
  readonly entries: readonly Entry[];
  readonly bases: readonly Base[];
  /** objects besides `entries` that cannot be read */
  readonly damaged: readonly Entry[];
  /** not among `entries`: they have no data, and never expire */
  readonly origins: readonly Origin[];
  readonly chain: Chain;
  /** empty: it never had a base */
  readonly terms: readonly Term[];
  readonly periods: readonly Span[];
  readonly from: number;
  readonly until: number;
  /** the objects within their terms. An archiver beside a replica that missed a failover writes others */
  readonly #live: readonly Covered[];
  readonly #covered: readonly Covered[];

  constructor(name: string, entries: readonly Entry[], damaged: readonly Entry[] = []) {
    this.name = name;
    this.damaged = damaged;
    this.origins = entries.filter((one) => one.kind === "origin").sort((a, b) => a.time - b.time);
    this.entries = entries.filter(({ kind }) => kind !== "origin").sort((a, b) => a.time - b.time);
    this.bases = this.entries.filter((one) => one.kind === "base");
    this.chain = new Chain(this.entries);
    this.terms = termsOf(this.entries);
    const timelines = Map.groupBy(this.entries, ({ replid }) => replid);
    this.#live = this.terms.flatMap(({ replid, from, until }) =>
      (timelines.get(replid) ?? [])
        .filter((entry) => entry.time >= from && fromOf(entry) < until)
        .map((entry) => ({ entry, from: Math.max(from, fromOf(entry)), until: Math.min(until - 1, entry.time) })),
    );
    this.#covered = this.#live.flatMap((one) => this.#restorable(one) ?? []).sort((a, b) => a.from - b.from);
    const cutOff = this.#live.map(({ entry }) => entry).filter((entry) => sinceOf(entry) > 0 && !this.chain.route(entry));
    this.periods = periodsOf(this.#covered, [...cutOff, ...damaged]);
    this.from = Math.min(this.periods[0]?.from ?? Infinity, this.#live[0]?.until ?? 0);
    this.until = this.entries.at(-1)?.time ?? 0;
  }

  /** The object with the last write that was ever restorable. Damage may have cut it off. */
  get end(): Entry | undefined {
    const replid = this.terms.at(-1)?.replid;
    return this.entries
      .filter((entry) => entry.replid === replid)
      .sort((a, b) => a.offset - b.offset)
      .findLast((entry) => sinceOf(entry) > 0 || this.chain.route(entry));
  }

  /** Whether its archiver would not have stored anything more by this time, unless there was a write. */
  isIdleAt(time: number): boolean {
    return this.entries.at(-1)?.kind === "idle" && time <= this.until + FORMAT.idleValidMs;
  }

  /** The objects that others refer to, each with the time from which it is missed. */
  missing(): { readonly message: string; readonly time: number }[] {
    const found = new Map<string, number>();
    for (const { entry, from } of this.#live) {
      const name = this.chain.missingBefore(entry);
      if (name !== undefined && !found.has(name)) found.set(name, from);
    }
    return [...found].map(([name, time]) => ({ message: `the object ${name} is missing`, time }));
  }

  /** The end of a message about something that is wrong at this time. */
  lastGood(time: number): string {
    const period = this.periods.findLast(({ from }) => from <= time);
    return period ? `the last good time is ${dateOf(Math.min(time, period.until))}` : "there is no good time before it";
  }

  covers(time: number): boolean {
    return this.periods.some(({ from, until }) => from <= time && time <= until);
  }

  /** @param time Infinity: the end */
  locate(time: number): Target | Refusal {
    if (this.covers(time)) return this.#within(time);
    const { end } = this;
    if (end === undefined || time < end.time || !this.chain.route(end)) return { refusal: this.#whyNot(time) };
    const target = { replid: end.replid, offset: end.offset, pieces: [] };
    const isCutOff = this.entries.some((entry) => entry.time > end.time && sinceOf(entry) === 0);
    if (time === Infinity)
      return isCutOff
        ? { ...target, warning: `writes after ${dateOf(end.time)} are left out: their base is not stored` }
        : target;
    if (isCutOff || !this.isIdleAt(time)) return { refusal: this.#whyNot(time) };
    return { ...target, warning: `the group was idle at ${dateOf(end.time)}, and the archive has no write after that` };
  }

  #within(time: number): Target {
    const begun = this.#covered.filter(({ from }) => from <= time);
    const { replid } = (begun.at(-1) as Covered).entry;
    const entries = begun.map(({ entry }) => entry).filter((entry) => entry.replid === replid);
    const offset = entries.reduce((most, entry) => Math.max(most, entry.time <= time ? entry.offset : startOf(entry)), 0);
    const pieces = entries.filter(isPiece).filter((piece) => piece.kind === "writes" && piece.from < time && time < piece.time);
    const known = begun.reduce((most, { until }) => Math.max(most, until), 0);
    if (time - known <= FORMAT.resolutionMs) return { replid, offset, pieces };
    return { replid, offset, pieces, warning: `the recording was interrupted, so this is the data of ${dateOf(known)}` };
  }

  #whyNot(time: number): string {
    const before = this.periods.findLast(({ from }) => from <= time)?.until;
    const next = this.periods.find(({ from }) => from > time)?.from;
    const missing = this.missing().find((one) => one.time >= (before ?? 0) && one.time <= (next ?? Infinity));
    if (missing !== undefined) return `${missing.message}; ${this.lastGood(time)}`;
    if (next === undefined) return `the archive ends before that time; ${this.lastGood(time)}`;
    if (before === undefined) return `the archive begins after that time, at ${dateOf(next)}`;
    return `the archive has a gap at that time, until ${dateOf(next)}; ${this.lastGood(time)}`;
  }

  /** A piece that begins before its base is restorable from the time of that base. */
  #restorable(live: Covered): Covered | undefined {
    const { replid, offset } = live.entry;
    const start = startOf(live.entry);
    if (this.chain.route({ replid, offset: start })) return live;
    const base = this.bases.find((one) => one.replid === replid && one.offset > start && one.offset <= offset);
    return base && base.time <= live.until ? { ...live, from: Math.max(live.from, base.time) } : undefined;
  }
}

/** Pieces count too, so that the loss of a fork does not make the timeline before it look like the end. */
function termsOf(entries: readonly Entry[]): Term[] {
  const starts = [...new Map(entries.map((entry) => [sinceOf(entry), entry.replid]))]
    .filter(([time]) => time > 0)
    .sort(([a], [b]) => a - b)
    .filter(([, replid], index, all) => replid !== all[index - 1]?.[1]);
  return starts.map(([from, replid], index) => ({ replid, from, until: starts[index + 1]?.[0] ?? Infinity }));
}

/** A short interruption does not end a period, unless it is the time of a `lost` object. */
function periodsOf(covered: readonly Covered[], lost: readonly Entry[]): Span[] {
  const periods: { from: number; until: number }[] = [];
  const reached = new Map<string, number>();
  for (const { from, until, entry } of covered) {
    const last = periods.at(-1);
    const continues = startOf(entry) <= (reached.get(entry.kind === "fork" ? entry.parent : entry.replid) ?? -1);
    const bridges = (end: number): boolean =>
      continues && from <= end + FORMAT.interruptionMs && !lost.some((one) => one.time > end && fromOf(one) < from);
    if (last && (from <= last.until + 1 || bridges(last.until))) last.until = Math.max(last.until, until);
    else periods.push({ from, until });
    reached.set(entry.replid, Math.max(entry.offset, reached.get(entry.replid) ?? 0));
  }
  return periods;
}
