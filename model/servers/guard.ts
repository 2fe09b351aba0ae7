/** Decides which pods run the guard, and reads the state that a guard reports (docs/guard.md). */

import { GUARD_PORT } from "../names.ts";
import { DOWN_AFTER_DEFAULT_MS } from "../settings/annotation-table.ts";
import type { GroupSettings } from "../settings/settings.ts";

/**
 * Whether a pod runs the guard (docs/design/failover.md). Without the annotation `guard`, the guard runs only if down-after has its
 * default value. The guard changes down-after, so it would override the user's own value.
 */
export function hasGuard({ guard, sentinel, port, downAfterMs }: GroupSettings): boolean {
  if (sentinel !== "sidecar" || port === GUARD_PORT) return false;
  return guard === undefined ? downAfterMs === DOWN_AFTER_DEFAULT_MS : guard === "enabled";
}

/** The guard appends its state to this Redis parameter (docker/guard/server.c). */
export const GUARD_REPORT_PARAMETER = "proc-title-template";

/** The states that a guard reports. Each but `armed` is a reason why it is not armed. */
export const GUARD_STATES = [
  "armed",
  "starting",
  "no-master",
  "no-answer",
  "few-peers",
  "many-peers",
  "settings",
  "unconnected",
  "proxied",
] as const;

/**
 * Whether the guard lets its server take part in elections (docs/design/failover.md).
 * - "good": it does.
 * - "cut-off": the pod was cut off or stopped, and may have missed a change of master.
 * - "copying": a full copy has begun, and the server has not caught up yet.
 * - "resigned": the server was the master when it was cut off, and the guard has made it a replica of the placeholder.
 */
export const GUARD_STANDINGS = ["good", "cut-off", "copying", "resigned"] as const;

export interface GuardReport {
  readonly state: (typeof GUARD_STATES)[number];
  /** how many of the other pods' guards it has a direct connection to */
  readonly connected: number;
  readonly peers: number;
  /** how often it has paused writes since its server started */
  readonly pauses: number;
  /** how many full syncs it has aborted near the memory limit; absent: it does not watch the memory */
  readonly aborts?: number;
  /** absent: the guard of an earlier release, which never steps down */
  readonly standing?: (typeof GUARD_STANDINGS)[number];
}

/** Reads `… guard=armed peers=2/2 pauses=0 aborts=0 standing=good`. Returns undefined if no guard has reported. */
export function parseGuardReport(title: string): GuardReport | undefined {
  const [, word, connected, peers, pauses] = / guard=([a-z-]+) peers=(\d{1,3})\/(\d{1,3}) pauses=(\d{1,9})\b/.exec(title) ?? [];
  const state = GUARD_STATES.find((known) => known === word);
  if (state === undefined) return undefined;
  const standing = GUARD_STANDINGS.find((known) => title.endsWith(` standing=${known}`));
  const [, aborts] = / pauses=\d+ aborts=(\d{1,9})\b/.exec(title) ?? [];
  const report = {
    state,
    connected: Number(connected),
    peers: Number(peers),
    pauses: Number(pauses),
    ...(aborts !== undefined && { aborts: Number(aborts) }),
  };
  return standing === undefined ? report : { ...report, standing };
}
