/** Which data a group without a master starts with. docs/recovery.md shows this table, and each row is a scenario. */

/**
 * The best that the pods have.
 * - "running": keys that are in use, or that end with their pod.
 * - "saved": other keys of a pod of the group, mostly from its volume.
 * - "plain": keys of a Redis that runs without redis-ha.
 * - "emptied": no keys, and the files of the last master prove that the group had none.
 * - "missing": no keys, but the master record or a pod names a volume that should have some.
 * - "partial": a part of a restore.
 */
export type InPods = "running" | "saved" | "plain" | "emptied" | "missing" | "partial" | "nothing";

/**
 * The group's archive, compared with the pods.
 * - "behind", "ahead": the pods continue it, or it continues the pods.
 * - "apart": neither is known to continue the other.
 * - "forked": none of its histories continues all others.
 * - "other-source": it began with another `from` or `from-time`.
 */
export type InArchive = "none" | "reading" | "silent" | "refused" | "behind" | "ahead" | "apart" | "forked" | "other-source";

export interface Sources {
  readonly pods: InPods;
  readonly archive: InArchive;
  readonly from: boolean;
  /** a claim was replaced and has keys, or is likely to, and another source would overwrite them */
  readonly restored: boolean;
}

/**
 * - "pods": bootstrap, recovery or adoption goes on, with its own waits and halts.
 * - "archive", "from": that source is restored. The group waits for it, and halts if it is refused.
 * - "ask": the group halts, with one command for each source.
 */
export type StartOutcome = "pods" | "archive" | "from" | "ask" | "halt";

/** An absent column matches everything. */
export interface StartRow {
  readonly name: string;
  readonly pods?: readonly InPods[];
  readonly archive?: readonly InArchive[];
  readonly from?: true;
  readonly restored?: true;
  readonly outcome: StartOutcome;
}

const LAST: StartRow = { name: "no source has data", outcome: "pods" };

export const START_TABLE: readonly StartRow[] = [
  { name: "a master or a terminating pod has keys", pods: ["running"], outcome: "pods" },
  { name: "a replaced PVC may have data, and so has another source", restored: true, outcome: "ask" },
  { name: "histories of the archive have diverged", archive: ["forked"], outcome: "ask" },
  { name: "a pod or plain Redis has other data than the archive", archive: ["apart"], outcome: "ask" },
  { name: "the archive began with another `from` or `from-time`", archive: ["other-source"], outcome: "ask" },
  { name: "the archive continues all other data", archive: ["ahead"], outcome: "archive" },
  { name: "a pod has keys, and the archive is unreadable", pods: ["saved"], archive: ["silent", "refused"], outcome: "pods" },
  { name: "the archive is unreadable, or not read yet", archive: ["reading", "silent", "refused"], outcome: "archive" },
  { name: "a plain Redis has keys, and `from` is set", pods: ["plain"], archive: ["none"], from: true, outcome: "ask" },
  { name: "a pod or plain Redis has the newest data", pods: ["saved", "plain", "emptied"], outcome: "pods" },
  { name: "a volume with data is missing", pods: ["missing"], outcome: "pods" },
  { name: "only `from` has data", from: true, outcome: "from" },
  { name: "a pod has a part of a restore", pods: ["partial"], outcome: "halt" },
  LAST,
];

/** The first row that matches. */
export const startRowOf = ({ pods, archive, from, restored }: Sources): StartRow =>
  START_TABLE.find(
    (row) =>
      (row.pods?.includes(pods) ?? true) &&
      (row.archive?.includes(archive) ?? true) &&
      (from || !row.from) &&
      (restored || !row.restored),
  ) ?? LAST;
