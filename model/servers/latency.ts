/** How long a master lets its clients wait, and what it did meanwhile. It has no keys or values. */
import { LATENCY } from "../timing.ts";

/** An entry of SLOWLOG, without its arguments. */
export interface SlowCommand {
  readonly name: string;
  /** its address, and its name if it has one */
  readonly client: string;
  readonly ms: number;
}

/** One measurement. */
export interface Latency {
  /** when it ended, by the clock of `GroupFacts.at` */
  readonly at: number;
  /** the sum of the late answers' delays, and its share of the measurement */
  readonly waitedMs: number;
  readonly share: number;
  readonly longestMs: number;
  readonly commands: readonly SlowCommand[];
  /** the CPU that the server has used, in cores; absent: not known */
  readonly cores?: number | undefined;
  /** how long its fork() took; 0: there was none */
  readonly forkMs: number;
  /** a save or a rewrite runs */
  readonly hasChild: boolean;
  /** an fsync of the append-only file is overdue */
  readonly isFsyncLate: boolean;
}

export const isSlow = ({ share }: Pick<Latency, "share">): boolean => share >= LATENCY.slowShare;
