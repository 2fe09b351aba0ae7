/** Stores pieces and forks one after the other, so that the end of an archiver leaves no hole. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Fork, Piece } from "../format/names.ts";
import type { Inventory } from "./inventory.ts";
import type { RecordLimits } from "./limits.ts";
import type { Spool, Spooled } from "./spool.ts";

/** Waits, but not beyond the signal. */
export const pause = (ms: number, signal: AbortSignal): Promise<void> => sleep(ms, undefined, { signal }).catch(() => undefined);

interface Waiting {
  readonly entry: Piece | Fork;
  /** empty once they are spooled */
  frames: readonly Buffer[];
  spooled?: Spooled;
}

export class Outbox {
  /** why the first object is not stored yet */
  error: string | undefined;
  /** resolves when nothing waits, or at the signal */
  emptied: Promise<void> = Promise.resolve();
  /** called after each object that the store has taken */
  onStored: () => void = () => undefined;
  readonly #waiting: Waiting[] = [];
  #bytesInMemory = 0;
  readonly #inventory: Inventory;
  readonly #limits: RecordLimits;
  readonly #signal: AbortSignal;
  readonly #spool: Spool | undefined;

  constructor(inventory: Inventory, limits: RecordLimits, signal: AbortSignal, spool: Spool | undefined) {
    this.#inventory = inventory;
    this.#limits = limits;
    this.#signal = signal;
    this.#spool = spool;
  }

  get waiting(): (Piece | Fork)[] {
    return this.#waiting.map(({ entry }) => entry);
  }

  get isSpooling(): boolean {
    return (this.#spool?.bytes ?? 0) > 0;
  }

  get spoolRefusal(): string | undefined {
    return this.#spool?.refusal;
  }

  add(entry: Piece | Fork, frames: readonly Buffer[]): void {
    this.#bytesInMemory += entry.bytes;
    if (this.#waiting.push({ entry, frames }) === 1) this.emptied = this.#send();
  }

  /** Moves the newest pieces to the spool until the rest fits into the buffer. Returns false if that fails. */
  async makeRoom(): Promise<boolean> {
    while (this.#bytesInMemory > this.#limits.bufferBytes) {
      const newest = this.#waiting.findLast(({ frames }) => frames.length > 0);
      const spooled = newest && (await this.#spool?.write(newest.frames));
      if (newest === undefined || spooled === undefined) return false;
      // The store may have taken the piece meanwhile.
      if (this.#waiting.includes(newest)) {
        newest.spooled = spooled;
        newest.frames = [];
        this.#bytesInMemory -= newest.entry.bytes;
      } else await this.#spool?.remove(spooled);
    }
    return true;
  }

  async #send(): Promise<void> {
    for (let next = this.#waiting[0]; next !== undefined && !this.#signal.aborted; next = this.#waiting[0]) {
      try {
        const frames = next.spooled ? await this.#spool?.read(next.spooled) : next.frames;
        // A lost file is like a lost object: the upkeep reports the hole, and asks for a base.
        if (frames !== undefined) await this.#inventory.append(next.entry, frames, this.#signal);
        this.error = undefined;
        if (next.spooled) await this.#spool?.remove(next.spooled);
        else this.#bytesInMemory -= next.entry.bytes;
        this.#waiting.shift();
        this.onStored();
      } catch (error) {
        this.error = (error as Error).message;
        await pause(this.#limits.storeRetryMs, this.#signal);
      }
    }
  }
}
