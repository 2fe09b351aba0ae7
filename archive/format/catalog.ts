/** The histories in one location, and which of them a group gets. Pure. */
import type { ArchiveSummary, Span } from "../../model/archive/archiver.ts";
import { History, type Refusal } from "./history.ts";
import { apartFrom, changedAt, heirOf, startedAt, takenUntil } from "./lineage.ts";
import { dateOf, type Entry, folderOf, sizeOf } from "./names.ts";

export interface Asker {
  /** the history that the group writes; absent for a clone */
  readonly owner?: string | undefined;
  /** the option `history` */
  readonly history?: string | undefined;
}

/** Several histories may be meant. */
export interface Undecided extends Refusal {
  readonly rivals?: readonly History[];
}

const isWished = ({ name, bases }: History, wish: string | undefined): boolean =>
  name === wish || bases.some(({ chosen }) => chosen === wish);
const overlap = (one: History, other: History): boolean => one !== other && one.from < other.until && other.from < one.until;
const namesOf = (histories: readonly History[]): string => histories.map(({ name }) => name).join(", ");

export class Catalog {
  readonly entries: readonly Entry[];
  /** those that have or had a base, oldest first */
  readonly histories: readonly History[];

  /** @param damaged objects besides `entries` that cannot be read */
  constructor(entries: readonly Entry[], damaged: readonly Entry[] = []) {
    this.entries = entries;
    const damagedOf = Map.groupBy(damaged, ({ history }) => history);
    this.histories = [...Map.groupBy(entries, ({ history }) => history)]
      .map(([name, own]) => new History(name, own, damagedOf.get(name)))
      .filter(({ terms }) => terms.length > 0)
      .sort((a, b) => a.from - b.from);
  }

  named(name: string | undefined): History | undefined {
    return this.histories.find((one) => one.name === name);
  }

  /**
   * Returns undefined only if there is no archive.
   * @param time Infinity: the end
   */
  choose({ owner, history }: Asker, time: number): History | Undecided | undefined {
    const own = this.named(owner);
    const meanwhile = this.#meanwhile(own, history, time);
    if (meanwhile !== undefined) return meanwhile;
    if (own !== undefined && own.from <= time) return time > own.until ? this.#heirAt(own, time) : own;
    // The option stays in the manifest of a group that returned with it. Its next return must get its own data.
    const wished = this.histories.filter((one) => isWished(one, history));
    if (history !== undefined && own === undefined && wished.length === 0)
      return { refusal: `there is no history ${history}; the archive has ${namesOf(this.histories) || "none"}` };
    const anchor = own ?? wished[0];
    const pools = [wished.filter((one) => !own || one.until <= own.from), anchor ? this.before(anchor) : this.histories];
    const begun = pools.map((pool) => pool.filter(({ from }) => from <= time)).find((pool) => pool.length > 0) ?? [];
    const running = begun.filter(({ until }) => until >= time);
    const candidates = running.length > 0 ? running : begun;
    const newest = candidates.at(-1);
    if (newest === undefined) return pools[1]?.[0] ?? anchor;
    const last = time === Infinity ? heirOf(candidates, newest) : newest;
    const apart = time === Infinity ? apartFrom(this.histories, last) : candidates;
    const rivals = candidates.filter((one) => one === last || (overlap(one, last) && apart.includes(one)));
    if (rivals.length === 1) return last;
    const listed = rivals.map(({ name, from }) => `${name} (from ${dateOf(from)})`).join(", ");
    return {
      rivals,
      refusal: `several groups wrote here at the same time; add the option history=NAME to the URL, with one of ${listed}`,
    };
  }

  #heirAt(own: History, time: number): History {
    const heir = heirOf(this.histories, own);
    return heir.until <= time ? heir : own;
  }

  /** The history that had the data at this time, while the group itself was stopped. */
  #meanwhile(own: History | undefined, wish: string | undefined, time: number): History | undefined {
    const all = this.histories;
    const [one, second] = all.filter((history) => history.covers(time));
    if (one === undefined || second !== undefined) return undefined;
    if (one.name === wish) return one;
    const stopped = own ? [own] : all.filter((other) => other !== one && other.from <= time && time <= other.until);
    const isKin = (other: History): boolean => takenUntil(all, other, one) >= time || heirOf(all, other) === one;
    return stopped.length > 0 && stopped.every(isKin) ? one : undefined;
  }

  /**
   * The histories between which a person must choose before a group starts with `chosen`; empty: there is no doubt.
   * Writes from before the group's last start were passed over then, and the option `history` is a choice too.
   */
  rivals({ owner, history: wish }: Asker, chosen: History): History[] {
    const own = this.named(owner);
    if (own === undefined) return [];
    const isSettled = (one: History): boolean =>
      changedAt(one) < startedAt(own) || (isWished(chosen, wish) && (one.name === wish || !isWished(one, wish)));
    const others = apartFrom(this.histories, chosen).filter((one) => !isSettled(one));
    return others.length === 0 ? [] : [chosen, ...others];
  }

  /** The histories that had ended when this one began. */
  before(history: History): History[] {
    return this.histories.filter((one) => one !== history && one.until <= history.from);
  }

  /** Says which other groups have written since this one began. */
  shared(history: History | undefined): string | undefined {
    if (history === undefined) return undefined;
    // A group that has just returned has the data already, and is still storing its base.
    const others = this.histories.filter(
      (one) => one !== history && one.until > Math.max(history.from, takenUntil(this.histories, history, one, history.origins)),
    );
    if (others.length === 0) return undefined;
    const folders = others.map(({ name }) => folderOf(name)).join(", ");
    return (
      `another group has written to this place, in ${folders}. This group lacks those writes, and that may be their only copy. ` +
      `Give each group its own path. After a total outage this group may halt, unless it has the option history=${history.name}`
    );
  }

  /** With the times in which its group ran at another site. */
  #periodsOf(history: History): Span[] {
    const periods = [...history.periods];
    const isInGap = ({ from, until }: Span): boolean =>
      from > history.from && periods.every((one) => one.until < from || until < one.from);
    for (const other of this.histories) {
      const taken = takenUntil(this.histories, history, other);
      periods.push(...other.periods.filter((period) => period.until <= taken && isInGap(period)));
    }
    return periods.sort((a, b) => a.from - b.from);
  }

  summary(history: History | undefined): ArchiveSummary {
    const line: History[] = [];
    for (let one = history; one !== undefined && !line.includes(one); one = this.before(one).at(-1)) line.unshift(one);
    const periods = line.flatMap((one) => this.#periodsOf(one));
    return {
      restorableUntil: periods.at(-1)?.until,
      bytes: sizeOf(this.entries),
      periods,
      gaps: periods.slice(1).map(({ from }, index) => ({ from: periods[index]?.until ?? from, until: from })),
      forks: line.flatMap(({ terms }) => terms.map(({ from }) => from)).slice(1),
    };
  }
}
