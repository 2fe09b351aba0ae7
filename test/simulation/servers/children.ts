/** The child processes of a Redis, which save, send or rewrite its data. Only one runs at a time (server.c, redisFork). */
import type { Proc } from "../world/world.ts";
import { DATASET_BYTES, EMPTY_SERVER_BYTES, MIB, PAGE_BYTES, type Size } from "./size.ts";

export type Work = "save" | "copy" | "rewrite";

export interface Job {
  readonly work: Work;
  /** how long the child works, in ms; Infinity: until it is stopped */
  readonly ms: number;
  /** Called at the fork. The child sees the data of this moment. */
  forked(): void;
  finished?(): void;
}

export interface Parent {
  readonly proc: Proc;
  readonly size: Size | undefined;
  /** the number of keys, which grows with each write */
  readonly head: { readonly keys: number };
  /** Keeps the server from answering for `ms`, and calls `then` afterwards. */
  block(ms: number, then: () => void): void;
  onOutOfMemory(): void;
  /** Ends a copy at the memory limit, and returns true, if a guard watches the memory (docker/guard/memory.c). */
  abortCopy(): boolean;
}

const TICK_MS = 100;

export class Children {
  readonly #parent: Parent;
  #waiting: Job[] = [];
  #running: { readonly job: Job; readonly since: number } | undefined;
  /** the memory that the kernel has duplicated for the running child (current_cow_size) */
  duplicatedBytes = 0;
  /** how long the last snapshot took, to a file or to replicas; undefined: there was none */
  lastSaveMs: number | undefined;

  constructor(parent: Parent) {
    this.#parent = parent;
  }

  get running(): Work | undefined {
    return this.#running?.job.work;
  }

  get runningMs(): number {
    const { now } = this.#parent.proc.world;
    return now - (this.#running?.since ?? now);
  }

  isWaiting(work: Work): boolean {
    return this.#waiting.some((job) => job.work === work);
  }

  /** Starts the job now, or after the running child has ended. */
  start(job: Job): void {
    this.#waiting.push(job);
    this.#next();
  }

  /** Ends the running child as a success, if it does this work. */
  finish(work: Work): void {
    const job = this.#running?.job;
    if (job?.work !== work) return;
    if (work !== "rewrite") this.lastSaveMs = this.runningMs;
    this.#end();
    job.finished?.();
    this.#next();
  }

  /** Kills the running child if it does this work, and forgets the waiting jobs of this kind. */
  cancel(work: Work): void {
    this.#waiting = this.#waiting.filter((job) => job.work !== work);
    if (this.running !== work) return;
    this.#end();
    this.#next();
  }

  #end(): void {
    this.#running = undefined;
    this.duplicatedBytes = 0;
  }

  #next(): void {
    const job = this.#running === undefined ? this.#waiting.shift() : undefined;
    if (job === undefined) return;
    const { proc, size, head } = this.#parent;
    const running = { job, since: proc.world.now };
    this.#running = running;
    job.forked();
    this.#parent.block(size?.durations.forkMs ?? 0, () => {
      if (Number.isFinite(job.ms)) proc.after(job.ms, () => this.#running === running && this.finish(job.work));
      if (size?.memory !== undefined) this.#duplicatePages(running, head.keys);
    });
  }

  #duplicatePages(running: object, keysAtFork: number): void {
    this.#parent.proc.after(TICK_MS, () => {
      const { size, head } = this.#parent;
      if (this.#running !== running || size?.memory === undefined) return;
      const hotBytes = size.memory.hotMiB === undefined ? DATASET_BYTES : size.memory.hotMiB * MIB;
      this.duplicatedBytes = Math.min(hotBytes, (head.keys - keysAtFork) * size.memory.changesPerWrite * PAGE_BYTES);
      const usedBytes = EMPTY_SERVER_BYTES + DATASET_BYTES + this.duplicatedBytes;
      if (usedBytes <= size.memory.limitMiB * MIB) this.#duplicatePages(running, keysAtFork);
      else if (this.running !== "copy" || !this.#parent.abortCopy()) this.#parent.onOutOfMemory();
    });
  }
}
