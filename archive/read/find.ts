/** Searches an archive for the commands that have deleted or overwritten certain keys. */
import { SourceError } from "../play/source.ts";
import type { Store } from "../store/store.ts";
import { type Burst, commandSplitter, Deletions } from "./deletions.ts";
import { Reader } from "./reader.ts";
import { findHistory } from "./source.ts";

export interface Search {
  readonly pattern: readonly string[];
  readonly since: number;
  /** as in `ArchiveWish` */
  readonly owner?: string | undefined;
}

/** Returns the bursts, oldest first. It reads from base to base, because only those writes surely continue each other. */
export async function findDeletions(store: Store, { pattern, since, owner }: Search, signal: AbortSignal): Promise<Burst[]> {
  const { history } = await findHistory(store, { owner, history: store.location.history }, {}, signal);
  if (history.periods.length === 0) throw new SourceError("empty", `${store.name} has nothing that is restorable`);
  const found: Burst[][] = [];
  for (const period of history.periods)
    for (let until = period.until; until >= Math.max(since, period.from); ) {
      const reader = new Reader(store, history, until);
      const target = await reader.target(signal);
      const { origin } = reader.route(target);
      const [deletions, split] = [new Deletions(pattern, since), commandSplitter()];
      for await (const { records } of reader.writes(origin, target, signal))
        for (const { data, time } of records) for (const words of split(data)) deletions.add(words, time);
      found.push(deletions.bursts);
      until = Math.min(until, origin.time) - 1;
    }
  return found.flat().sort((a, b) => a.from - b.from);
}
