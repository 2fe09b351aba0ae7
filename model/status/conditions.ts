/**
 * The two conditions that the handlers keep in the status of a group's master Service. Through them a team reads the state of
 * its groups with the rights of its own namespace (docs/design/kubernetes.md). Pure.
 */

import type { GroupStatus } from "./status.ts";
import { firstLine, verdictOf } from "./verdict.ts";

export const CONDITION = {
  /** true while a write through this Service works. Each Service that follows the master Service has it too */
  ready: "redis-ha.io/Ready",
  /** its message is `Details` as JSON, for the program */
  details: "redis-ha.io/Details",
} as const;

export interface Condition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

/** For a Service that should follow the master Service, and selects other pods. */
export const NOT_MOVED: Condition = {
  type: CONDITION.ready,
  status: "False",
  reason: "waiting",
  message: "this Service does not lead to the master yet",
};

/** The fields of a status that stay the same while nothing happens to the group. */
const STEADY = [
  "state",
  "master",
  "redis",
  "sentinels",
  "mode",
  "survival",
  "writes",
  "intended",
  "unreached",
  "stillServing",
  "passing",
  "warnings",
  "halted",
  "blocked",
  "announcement",
  "runTime",
] as const;

export type Details = Pick<GroupStatus, (typeof STEADY)[number] | "notes" | "successors"> & {
  /** the pods that the handlers have judged */
  readonly members: readonly { readonly pod: string; readonly createdAt: number }[];
};

/** Each node receives each change of a Service, and Kubernetes allows 32 KiB for a message. */
const MAX_NOTES = 8;

export function conditionsOf(status: GroupStatus): Condition[] {
  const details = {
    ...Object.fromEntries(STEADY.map((field) => [field, status[field]])),
    notes: status.notes.toSorted((a, b) => Number(a.level === "info") - Number(b.level === "info")).slice(0, MAX_NOTES),
    // Their order follows their offsets.
    successors: status.successors.toSorted(),
    members: status.members.map(({ pod, createdAt }) => ({ pod, createdAt })),
  };
  return [
    { type: CONDITION.ready, status: readiness(status), reason: verdictOf(status).word, message: firstLine(status) },
    { type: CONDITION.details, status: "True", reason: "Version1", message: JSON.stringify(details) },
  ];
}

function readiness({ writes, master, service, blocked }: GroupStatus): Condition["status"] {
  if (writes === undefined) return blocked ? "False" : "Unknown";
  // Before the hand-over of an adoption, it is the plain Redis that takes the writes.
  return writes.accepted && master !== undefined && service.leadsTo === master ? "True" : "False";
}
