/** Reads one history. It goes around objects that are damaged or were merged meanwhile, and refuses if it cannot. */
import type { LastWrite, ReplayProgress } from "../../model/archive/archiver.ts";
import { DamagedObject, expand, type Frames, recordsOf, type StreamRecord } from "../format/blocks.ts";
import type { Route, Step } from "../format/chain.ts";
import { History, type Target } from "../format/history.ts";
import { type Base, type Entry, keyOf, sizeOf } from "../format/names.ts";
import { SourceError, type Writes } from "../play/source.ts";
import type { Store } from "../store/store.ts";
import type { Position } from "../stream/link.ts";
import { drain, listSince, readFrames, readMany } from "./objects.ts";

const FORMAT_BYTES = 9;
const endOf = ({ offset, data }: StreamRecord): number => offset + data.length;

export class Reader {
  readonly #store: Store;
  readonly #time: number;
  readonly #damaged = new Map<string, DamagedObject>();
  /** the damaged objects that were known before it began to read */
  readonly #givenUp: readonly Entry[];
  /** without the damaged objects */
  #history: History;

  /** @param time the wanted time; Infinity: the end */
  constructor(store: Store, history: History, time: number) {
    this.#store = store;
    this.#givenUp = history.damaged;
    this.#history = history;
    this.#time = time;
  }

  get history(): History {
    return this.#history;
  }

  /** The damage that it has met. */
  get damage(): string | undefined {
    return [...this.#damaged.values()].findLast(({ damage }) => damage !== "missing")?.message;
  }

  update(entries: readonly Entry[]): void {
    this.#history = new History(
      this.#history.name,
      entries.filter((entry) => !this.#damaged.has(keyOf(entry))),
      [...this.#givenUp, ...entries.filter((entry) => this.#damaged.has(keyOf(entry)))],
    );
  }

  /** Returns the position in the replication stream after the last write that was recorded at or before the wanted time. */
  async target(signal: AbortSignal): Promise<Target> {
    return await this.#again(signal, async () => {
      const target = this.#history.locate(this.#time);
      if (this.#damaged.size > 0 && !this.#history.covers(this.#time)) throw this.refusal();
      if ("refusal" in target) throw new SourceError("refused", `${this.#store.name}: ${target.refusal}`);
      let { offset } = target;
      for (const [frames] of readMany(this.#store, target.pieces, signal))
        await drain(frames, (frame) => {
          for (const record of recordsOf(frame)) if (record.time <= this.#time) offset = Math.max(offset, endOf(record));
        });
      return { ...target, offset };
    });
  }

  route(target: Position): Route<Base> {
    const route = this.#history.chain.route(target);
    if (route === undefined) throw this.refusal();
    return route;
  }

  /** Returns the first bytes of the base. */
  format(target: Position, signal: AbortSignal): Promise<string> {
    return this.#again(signal, async () => {
      for await (const frame of readFrames(this.#store, this.route(target).origin, signal))
        return expand(frame).toString("latin1", 0, FORMAT_BYTES);
      return "";
    });
  }

  lastWrite(target: Position, signal: AbortSignal): Promise<LastWrite> {
    return this.#again(signal, async () => {
      const route = this.route(target);
      let end: LastWrite | undefined;
      for (const step of this.#history.chain.steps(route).reverse()) {
        let [ofStep, at]: [LastWrite?, number?] = [];
        for await (const { last, records } of writesOf(step, readFrames(this.#store, step.piece, signal)))
          [ofStep, at] = [last, records.findLast((one) => !isSelect(one))?.time ?? at];
        end ??= ofStep;
        if (end !== undefined && at !== undefined) return { ...end, at };
      }
      return { replid: route.origin.replid, offset: route.origin.offset, ...end, at: route.origin.time };
    });
  }

  /** Reads all that a replay needs. Returns its base. */
  check(target: Position, onProgress: (progress: ReplayProgress) => void, signal: AbortSignal): Promise<Base> {
    const checked = new Set<string>();
    return this.#again(signal, async () => {
      const route = this.route(target);
      const needed = [route.origin, ...this.#history.chain.steps(route).map(({ piece }) => piece)];
      const left = needed.filter((entry) => !checked.has(keyOf(entry)));
      const total = sizeOf(needed);
      let done = total - sizeOf(left);
      for (const [frames, index] of readMany(this.#store, left, signal)) {
        await drain(frames, ({ length }) => {
          done += length;
          onProgress({ done, total });
        });
        checked.add(keyOf(left[index] as Entry));
      }
      onProgress({ done: total, total });
      return route.origin;
    });
  }

  async *base(base: Base, signal: AbortSignal): AsyncGenerator<Buffer, void> {
    try {
      for await (const frame of readFrames(this.#store, base, signal)) yield expand(frame);
    } catch (error) {
      await this.#avoid(error, signal);
      throw this.refusal();
    }
  }

  async *writes(origin: Position, target: Position, signal: AbortSignal): AsyncGenerator<Released, void> {
    for (let reached = origin; ; ) {
      const route = this.#history.chain.routeFrom(reached, target);
      if (route === undefined) throw this.refusal();
      const steps = this.#history.chain.steps(route);
      try {
        for (const [frames, index] of readMany(
          this.#store,
          steps.map(({ piece }) => piece),
          signal,
        )) {
          for await (const writes of writesOf(steps[index] as Step, frames)) {
            reached = writes.last;
            yield writes;
          }
        }
        return;
      } catch (error) {
        await this.#avoid(error, signal);
      }
    }
  }

  refusal(): SourceError {
    const cause = [...this.#damaged.values()].at(-1) ?? this.#history.missing().at(-1);
    const what = cause?.message ?? "an object is missing";
    return new SourceError("refused", `${this.#store.name}: ${what}; ${this.#history.lastGood(this.#time)}`);
  }

  /** Each round avoids one more object, so this ends. */
  async #again<T>(signal: AbortSignal, read: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await read();
      } catch (error) {
        await this.#avoid(error, signal);
      }
    }
  }

  async #avoid(error: unknown, signal: AbortSignal): Promise<void> {
    if (!(error instanceof DamagedObject)) throw error;
    this.#damaged.set(error.key, error);
    this.update(await listSince(this.#store, this.#history.name, 0, signal));
  }
}

/** A block can end inside a command. So the records of its last time wait for the next block. */
async function* writesOf(step: Step, frames: Frames): AsyncGenerator<Released, void> {
  const held: StreamRecord[] = [];
  const release = (count: number): Released[] => {
    const records = held.splice(0, count);
    const final = records.at(-1);
    if (final === undefined) return [];
    const last = { at: final.time, replid: step.replid, offset: endOf(final) };
    return [{ data: records.map(({ data }) => data), last, records }];
  };
  for await (const frame of frames) {
    for (const record of recordsOf(frame)) {
      const [offset, end] = [Math.max(step.start, record.offset), Math.min(step.offset, endOf(record))];
      if (offset < end)
        held.push({ time: record.time, offset, data: record.data.subarray(offset - record.offset, end - record.offset) });
    }
    yield* release(held.findIndex(({ time }) => time === held.at(-1)?.time));
  }
  yield* release(held.length);
}

type Released = Writes & { last: LastWrite; records: readonly StreamRecord[] };

/** A new master sends SELECT before the first message of a sentinel, although no client has written. */
const isSelect = ({ data }: StreamRecord): boolean =>
  data.length < 32 && /^\*2\r\n\$6\r\nSELECT\r\n\$\d\r\n\d+\r\n$/i.test(data.toString("latin1"));
