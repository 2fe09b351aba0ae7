/** What the size of a dataset means to a server. The keys of the simulated clients are few, and stand for all of it. */

/** How long a server needs for each kind of work on the whole dataset, in ms. */
export interface Durations {
  /** the server answers no command meanwhile */
  readonly forkMs: number;
  /** writing a snapshot, to a file or to replicas */
  readonly saveMs: number;
  /** sending a snapshot. The master writes it meanwhile, so the longer of the two durations counts */
  readonly transferMs: number;
  /** freeing the former data before a copy is loaded; the server answers no command meanwhile */
  readonly flushMs: number;
  readonly loadMs: number;
  /** writing a new append-only file */
  readonly rewriteMs: number;
}

export const NO_TIME: Durations = { forkMs: 0, saveMs: 0, transferMs: 0, flushMs: 0, loadMs: 0, rewriteMs: 0 };

export const totalMs = (durations: Durations | undefined): number =>
  Object.values(durations ?? NO_TIME).reduce((sum: number, ms: number) => sum + ms, 0);

export const MIB = 1024 * 1024;
export const PAGE_BYTES = 4096;
export const DATASET_BYTES = 1024 * MIB;
/** the memory of a server without keys */
export const EMPTY_SERVER_BYTES = 8 * MIB;

export interface Memory {
  /** the container's memory limit; the dataset takes `DATASET_BYTES` of it */
  readonly limitMiB: number;
  /** each write of a simulated client stands for so many changes. While a child runs, the kernel duplicates a page for each */
  readonly changesPerWrite: number;
  /** the changes touch only so much of the dataset, like those of a cache; default: all of it */
  readonly hotMiB?: number;
}

/** A dataset that is large enough to matter. */
export interface Size {
  readonly durations: Durations;
  /** true: a replica makes the snapshot of a full copy its append-only file, as Valkey 9.1 does; default: it rewrites */
  readonly reusesCopy?: boolean;
  /** absent: the container has no memory limit */
  readonly memory?: Memory | undefined;
}
