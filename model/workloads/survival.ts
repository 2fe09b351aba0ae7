/** The types that say what a group survives, and where its pods can move. */

import { REASON, type Reason } from "../reasons.ts";
import type { Nodes } from "./nodes.ts";

export interface Risk {
  /**
   * - "node", "zone": the loss of the one in `name` stops the writes.
   * - "size": the loss of a single pod does, wherever the pods run.
   * - "cluster": the cluster has one node.
   * - "handlers", "webhook": all pods of this part of redis-ha run on the node in `name`.
   * - "route": the API server would not let the Service in `name` move to another master.
   * - "control-plane": the master is on the node in `name`, which runs the only control plane.
   * - "files": the master in `name` has no complete append-only file yet.
   * - "archive": new writes are not archived.
   * - "guard": the group has more pods than a guard can watch.
   */
  readonly kind:
    | "node"
    | "zone"
    | "size"
    | "cluster"
    | "handlers"
    | "webhook"
    | "route"
    | "control-plane"
    | "files"
    | "archive"
    | "guard";
  readonly name?: string;
  /** "info": it follows from the chosen size of group or cluster, or it is about to end */
  readonly level: "info" | "warning";
  readonly message: string;
  /** the change that helps */
  readonly help: string;
}

export const REASON_OF: Readonly<Record<Risk["level"], Reason>> = { info: REASON.ProtectionLimited, warning: REASON.AtRisk };

export interface Survival {
  /** writes go on after the loss of any one node */
  readonly node: boolean;
  /** the same for zones; absent: fewer than two zones are known */
  readonly zone?: boolean;
  /** false while pods are replaced, and for a short time after that */
  readonly settled: boolean;
  /** redis-ha is about to move a pod, or checks whether it can */
  readonly moving: boolean;
  readonly risks: readonly Risk[];
}

export const isAtRisk = (survival: Survival | undefined): boolean =>
  survival?.risks.some(({ level }) => level === "warning") === true;

/** The answer in a few words. */
export function survivalText({ node, zone, settled, risks }: Survival): string {
  const named = (kind: Risk["kind"]): string | undefined => risks.find((risk) => risk.kind === kind)?.name;
  const worst = named("node") ?? named("cluster") ?? named("handlers") ?? named("control-plane");
  const lost = risks.some(({ kind }) => kind === "size") ? "a pod" : `node ${worst}`;
  const archive = risks.some(({ kind }) => kind === "archive") ? "; the archive does not record" : "";
  const files = named("files") === undefined ? "" : "; the master has no complete append-only file yet";
  if (named("route") !== undefined)
    return `would not survive the loss of its master, because Service ${named("route")} cannot be moved${files}${archive}`;
  if (!node) return `would not survive the loss of ${lost}${settled ? "" : " at the moment"}${files}${archive}`;
  const ofZones = zone === undefined ? "" : zone ? " or zone" : `, but not of zone ${named("zone")}`;
  return `survives the loss of any one node${ofZones}${files}${archive}`;
}

/** A pod, and the nodes on which it would make its group safer, the best first. */
export interface Move {
  readonly pod: string;
  readonly uid: string;
  readonly to: readonly string[];
  /** the PVC that the new pod does without, because it gets the one in the manifest. `to` has only nodes that can mount that */
  readonly leavesClaim?: string | undefined;
  /** the pod stays until the new one has the data */
  readonly isSecondPod?: boolean;
}

/** A pod that can be evicted and a node that has room for it, or else why there is none, and what helps. */
export type MoveCheck =
  | { readonly uid: string; readonly to: string }
  | { readonly obstacle: string; readonly isPinned?: boolean };

/** A Deployment of redis-ha, and the node of each of its pods. */
export interface OwnPods {
  readonly deployment: string;
  readonly nodes: readonly string[];
}

export interface PlacementFacts {
  /** false: `serve --no-rebalance` */
  readonly rebalance: boolean;
  /** where redis-ha itself runs; absent: not read yet */
  readonly own?: { readonly namespace: string; readonly handlers: OwnPods; readonly webhook: OwnPods } | undefined;
  /** the answer to `SpreadMemory.asked`; absent: not read yet */
  readonly check?: MoveCheck | undefined;
  /** the same for `Memory.returnMoves` */
  readonly returnCheck?: MoveCheck | undefined;
}

/** The evictions of a group (MARK.moves). They are stored, so that a new leader keeps the back-off. */
export interface MoveRecord {
  /** the times of the last evictions, newest first, in ms since 1970 */
  readonly times: readonly number[];
  /** how many evictions in a row have not helped */
  readonly tries: number;
  /** `shortfall` before the last eviction. 0: that move was to bring a server back to the PVC in the manifest */
  readonly shortfall: number;
  /** the Deployment that has a second pod for that move, until the handlers scale it back */
  readonly scaled?: string | undefined;
}

/** An invalid record counts as absent. */
export function asMoveRecord(value: unknown): MoveRecord | undefined {
  const { times, tries, shortfall, scaled } = (value ?? {}) as MoveRecord;
  const isValid = Array.isArray(times) && [...times, tries, shortfall].every((one) => Number.isSafeInteger(one) && one >= 0);
  return isValid ? { times, tries, shortfall, ...(typeof scaled === "string" && { scaled }) } : undefined;
}

/** Which pods do not work, and whether that will pass (handlers/decide/placement/pod-health.ts). */
export interface PodHealth {
  /** describes which pods exist and which end */
  readonly pods: string;
  readonly changedAt: number;
  /** by the UID of each pod that does not work */
  readonly downSince: ReadonlyMap<string, number>;
  /** the pods that have stood still for longer than in an ordinary change */
  readonly broken: readonly string[];
  /** the unfinished step of a change, in words that can follow "wait for" */
  readonly waitsFor: string | undefined;
  /** a pod has lately come or gone, and none is broken */
  readonly isSettling: boolean;
}

export interface SpreadMemory {
  readonly health?: PodHealth;
  /** describes the pods and their roles */
  readonly pods: string;
  readonly podsSince: number;
  /** the nodes for which `moves` was computed */
  readonly nodes: Nodes | undefined;
  /** the same array until its content changes */
  readonly moves: readonly Move[];
  /** since when there has been a move for these pods */
  readonly movesSince: number;
  /** the moves that the loop must check */
  readonly asked?: readonly Move[] | undefined;
  /** the last notice; it outlasts a roll-out, so that it gives one Event */
  readonly told?: { readonly reason: Reason; readonly message: string } | undefined;
}
