/** The work of a server that takes as long as its data is large, and the words for it. */

export type WorkPhase = "save" | "copy" | "load" | "rewrite";

export interface Work {
  /** a pod of the group, or the plain Redis of an adoption or of the way back */
  readonly pod: string;
  readonly phase: WorkPhase;
  /** of this phase, from 0 to 99; absent: the server reports no total */
  readonly percent?: number;
  /** of this phase, at the speed so far; absent: no speed is known yet, or the work stands still */
  readonly secondsLeft?: number;
  /** false: it stands still, or only repeats what has failed before */
  readonly progressing: boolean;
}

/** One reading of a server's counters, in keys or in bytes. */
export interface WorkReading {
  readonly phase: WorkPhase;
  readonly done: number;
  /** 0: not known */
  readonly total: number;
  /** a finer counter that has no total */
  readonly receivedBytes?: number;
}

/** What the handlers remember about one phase. */
export interface WatchedWork extends WorkReading {
  readonly pod: string;
  readonly first: { readonly at: number; readonly done: number };
  readonly advancedAt: number;
}

const DOES: Readonly<Record<WorkPhase, string>> = {
  save: "saves an RDB file",
  copy: "receives a full sync",
  load: "loads the data",
  rewrite: "rewrites its append-only file",
};

/** Such as `pod cache-1 loads the data: 40%, about 3 min left`. */
export function workText({ pod, phase, percent, secondsLeft, progressing }: Work, duration: (ms: number) => string): string {
  const details = [
    ...(percent === undefined ? [] : [`${percent}%`]),
    ...(secondsLeft === undefined ? [] : [`about ${duration(secondsLeft * 1000)} left`]),
    ...(progressing ? [] : ["no progress"]),
  ];
  // Newer handlers may know more phases.
  const subject = `pod ${pod} ${Object.hasOwn(DOES, phase) ? DOES[phase] : phase}`;
  return details.length === 0 ? subject : `${subject}: ${details.join(", ")}`;
}
