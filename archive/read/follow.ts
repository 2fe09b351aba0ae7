/** Follows a history that is being written. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Asker } from "../format/catalog.ts";
import { History } from "../format/history.ts";
import { FORMAT } from "../format/limits.ts";
import { startedAt } from "../format/lineage.ts";
import { SourceError, type Writes } from "../play/source.ts";
import type { Store } from "../store/store.ts";
import type { Position } from "../stream/link.ts";
import { READ } from "./limits.ts";
import { listCatalog, listSince, pagesOf } from "./objects.ts";
import type { Reader } from "./reader.ts";

export class Follower {
  readonly #store: Store;
  readonly #reader: Reader;
  readonly #asker: Asker;
  #reached: Position;
  #listedAt = -Infinity;
  #writtenAt = performance.now();
  /** a later history, to which it has not changed yet */
  #successor: string | undefined;

  constructor(store: Store, reader: Reader, asker: Asker, origin: Position) {
    this.#store = store;
    this.#reader = reader;
    this.#asker = asker;
    this.#reached = origin;
  }

  async *writes(signal: AbortSignal, finish: AbortSignal): AsyncGenerator<Writes, void> {
    const interrupted = AbortSignal.any([signal, finish]);
    for (let isLast = false; !isLast; ) {
      isLast = finish.aborted;
      try {
        await this.#list(isLast ? AbortSignal.timeout(READ.finishMs) : interrupted);
        yield* this.#catchUp(signal);
      } catch (error) {
        if (signal.aborted || (error instanceof SourceError && error.problem === "new-base")) throw error;
        this.#listedAt = -Infinity;
        if (isLast === finish.aborted) yield { data: [], error: (error as Error).message };
      }
      const idleMs = Math.min(READ.idlePollMs, (performance.now() - this.#writtenAt) / 2);
      await sleep(Math.max(this.#store.location.intervalMs ?? READ.pollMs, idleMs), undefined, { signal: interrupted }).catch(
        () => undefined,
      );
    }
  }

  async *#catchUp(signal: AbortSignal): AsyncGenerator<Writes, void> {
    const { end, chain } = this.#reader.history;
    if (end === undefined) throw this.#reader.refusal();
    if (!chain.routeFrom(this.#reached, end)) {
      // An archive that has lost its end must not take the standby's data back with it.
      const isBehind = end.replid === this.#reached.replid && end.offset < this.#reached.offset;
      if (isBehind || !chain.route(end)) throw this.#reader.refusal();
      throw new SourceError("new-base", `${this.#store.name} does not continue the data that was played`);
    }
    for await (const writes of this.#reader.writes(this.#reached, end, signal)) {
      this.#reached = writes.last;
      this.#writtenAt = performance.now();
      yield writes;
    }
    this.#reached = end;
    const waits = `${this.#store.name} has a new history ${this.#successor}; it is followed once the former has surely ended`;
    yield { data: [], caughtUp: true, error: this.#successor && waits };
  }

  async #list(signal: AbortSignal): Promise<void> {
    const { name, entries, until } = this.#reader.history;
    if (performance.now() - this.#listedAt < READ.listAllMs * pagesOf(entries.length)) {
      const since = until - FORMAT.skewMs;
      const recent = await listSince(this.#store, name, since, signal);
      this.#reader.update([...entries.filter(({ time }) => time < since), ...recent]);
      return;
    }
    const catalog = await listCatalog(this.#store, signal);
    this.#listedAt = performance.now();
    this.#reader.update(catalog.named(name)?.entries ?? []);
    const chosen = catalog.choose(this.#asker, Infinity);
    this.#successor = chosen instanceof History && chosen.name !== name && startedAt(chosen) >= until ? chosen.name : undefined;
    // Until the next piece of an idle group is due, a second cluster looks like that group's return.
    const { history } = this.#reader;
    const dueAt = history.until + FORMAT.interruptionMs + (this.#store.location.intervalMs ?? 0);
    if (this.#successor && !history.isIdleAt(Date.now()) && Date.now() > dueAt)
      throw new SourceError("new-base", `${this.#store.name} goes on in the history ${this.#successor}`);
  }
}
