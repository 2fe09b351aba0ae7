/** What a replay plays: an archive, a file or another Redis. The player knows only this interface. */
import type { LastWrite, Lineage, ReplayProgress } from "../../model/archive/archiver.ts";

/** Every method of a source and of its plan fails with a SourceError, and ends soon after its `signal`. */
export interface Source {
  /** Chooses what to play, and reads little. A follower is planned anew each time that it starts again. */
  plan(signal: AbortSignal): Promise<ReplayPlan>;
  /** Called when the Redis has all of a plan. Returns a warning instead of failing. */
  played?(plan: ReplayPlan): Promise<string | undefined>;
}

/** `base` and then `commands` are read again from their start if the link to the Redis breaks. */
export interface ReplayPlan {
  /** names the base in messages, such as the key of its object */
  readonly name: string;
  /** the first nine bytes of the base, such as REDIS0012 or VALKEY080 */
  readonly format: string;
  /** the last write that is known now; absent for a file */
  readonly last?: LastWrite | undefined;
  readonly lineage?: Lineage | undefined;
  /** the size of the base and the commands as they are played, if it is known */
  readonly bytes?: number | undefined;
  /** true: `commands` has no end before `finish` */
  readonly follows: boolean;
  /** what a person should know about the result */
  readonly warning?: string | undefined;
  /** Proves that all of the plan can be read and is unchanged. */
  check(onProgress: (progress: ReplayProgress) => void, signal: AbortSignal): Promise<void>;
  /** The bytes of the RDB file. Its field `repl-stream-db` names the database of the first command. */
  base(signal: AbortSignal): AsyncIterable<Buffer>;
  /**
   * The writes after the base. A follower does not fail while its source is away: it yields `error` and tries again.
   * @param finish once it is aborted, a follower takes what its source has now and ends, also without an answer
   */
  commands(signal: AbortSignal, finish: AbortSignal): AsyncIterable<Writes>;
}

export interface Writes {
  /** together whole commands and whole transactions, without PING, REPLCONF and PUBLISH; may be empty */
  readonly data: readonly Buffer[];
  /** of a follower: the last write so far */
  readonly last?: LastWrite | undefined;
  /** of a follower: with these writes it has all that its source had a moment ago */
  readonly caughtUp?: boolean | undefined;
  /** of a follower: why it gets nothing now. The next value without it clears it */
  readonly error?: string | undefined;
}

export type SourceProblem =
  /** the store answered, and has no archive */
  | "empty"
  /** no answer, or the credentials are refused; the player tries again */
  | "unreachable"
  /** the replay is impossible; the message names the object and the last good time */
  | "refused"
  /** a follower cannot continue after what it has played; the player plans anew */
  | "new-base";

/** The message is shown to users. It has no credentials and no data, and stays the same while the cause does. */
export class SourceError extends Error {
  readonly problem: SourceProblem;
  readonly lineage: Lineage | undefined;

  constructor(problem: SourceProblem, message: string, lineage?: Lineage) {
    super(message);
    this.problem = problem;
    this.lineage = lineage;
  }
}
