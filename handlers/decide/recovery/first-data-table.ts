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

export interface StartRow {
  readonly name: string;
  readonly when: (sources: Sources) => boolean;
  readonly outcome: StartOutcome;
}

/** Says why no source is known to contain all others; undefined: one is. */
export function differenceOf({ pods, archive, from, restored }: Sources): string | undefined {
  if (restored) return "a replaced PVC may have data, and so has another source";
  if (archive === "forked") return "histories of the archive have diverged";
  if (archive === "apart") return "a pod or plain Redis has other data than the archive";
  if (archive === "other-source") return "the archive began with another from or from-time";
  return pods === "plain" && archive === "none" && from ? "a plain Redis has keys, and from is set" : undefined;
}

/** A group whose pods have keys does not wait long for its archive. */
const awaitsArchive = ({ pods, archive }: Sources): boolean =>
  archive === "reading" || (pods !== "saved" && (archive === "silent" || archive === "refused"));

const LAST: StartRow = { name: "any other situation", when: () => true, outcome: "pods" };

export const START_TABLE: readonly StartRow[] = [
  { name: "a master or a terminating pod has keys", when: ({ pods }) => pods === "running", outcome: "pods" },
  { name: "no source contains all the others", when: (sources) => differenceOf(sources) !== undefined, outcome: "ask" },
  { name: "the archive continues all other data", when: ({ archive }) => archive === "ahead", outcome: "archive" },
  { name: "the archive is unreadable, or not read yet", when: awaitsArchive, outcome: "archive" },
  { name: "only `from` has data", when: ({ pods, from }) => from && (pods === "nothing" || pods === "partial"), outcome: "from" },
  {
    name: "a volume or a part of a restore is missing",
    when: ({ pods }) => pods === "missing" || pods === "partial",
    outcome: "halt",
  },
  LAST,
];

/** The first row that matches. */
export const startRowOf = (sources: Sources): StartRow => START_TABLE.find(({ when }) => when(sources)) ?? LAST;
