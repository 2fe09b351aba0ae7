/** What `redis-ha archive` prints. Times are in ms since 1970. */
import type { ArchiveSummary, Span } from "../../model/archive/archiver.ts";

/** The periods, gaps and forks are those of the chosen history and of the histories before it. */
export interface ArchiveReport extends ArchiveSummary {
  /** s3://BUCKET/PATH */
  readonly location: string;
  readonly objects: number;
  /** oldest first; empty: there is no archive */
  readonly histories: readonly HistoryReport[];
  /** another group writes to the same place; says which, and what to do */
  readonly shared?: string | undefined;
  /** whether every object was read and checked. Missing objects are also found without that */
  readonly verified: boolean;
  /** one message for each missing, cut or changed object */
  readonly problems: readonly string[];
  /** whether a lost object keeps the last writes from being restored */
  readonly isCutOff?: boolean | undefined;
  readonly warning?: string | undefined;
  /** an estimate for the recorder, if the group writes as it did last */
  readonly requestsPerMonth?: number | undefined;
}

/** One life of a group. */
export interface HistoryReport extends Span {
  /** the value for the option `history` */
  readonly name: string;
  /** the group that wrote it, if that is known */
  readonly namespace?: string;
  readonly cluster?: string;
  /** whether a restore to the end takes this history */
  readonly chosen: boolean;
  readonly bases: number;
  readonly bytes: number;
}
