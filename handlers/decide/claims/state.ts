/** Says which pod has which claim of a pool, and which claims have the newest data. Pure. */

import type { Pod } from "../../../kube/types.ts";
import type { MasterRecord } from "../../../model/facts.ts";
import { IN_SYNC_GATE, LABEL } from "../../../model/names.ts";
import { POD_OVERDUE_MS } from "../../../model/timing.ts";
import { awaitsGrant, claimsOf, isInline, isPlaceholder, originalOf, type Pool } from "../../../model/volumes/pool.ts";
import { hasEnded, isJobPod } from "../../../model/workloads/job-pods.ts";
import { type NodeFact, type Nodes, nodeLossOf } from "../../../model/workloads/nodes.ts";

/** A pod that names a claim of the pool, and runs or may yet run. */
export interface PoolPod {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly claim: string;
  /** its ReplicaSet */
  readonly owner: string;
  /** plain: a pod of the same Deployment outside the group. foreign: a pod of another program */
  readonly kind: "member" | "plain" | "foreign";
  /**
   * - waiting: it may not use its claim yet.
   * - granted: it may run on its claim.
   * - ending: it is being deleted, and will free its claim soon.
   * - lost: it is being deleted, but its node is lost or it is overdue, so nobody knows when it ends.
   */
  readonly phase: "waiting" | "granted" | "ending" | "lost";
  readonly node: string | undefined;
  /** it was admitted while no claim was on offer, so it is never scheduled */
  readonly isPlaceholder: boolean;
  /** it has run beside a master */
  readonly hasRole: boolean;
  readonly isInSync: boolean;
  /** why it does not start: no node takes it, its volumes are not mounted, or a container crashes again and again */
  readonly stall: "node" | "disk" | "crash" | undefined;
}

/** A folder of a file server or of a node. A whole disk is the folder `/` of that disk. */
export interface Folder {
  /** equal for two folders of the same file system */
  readonly store: string;
  /** absolute, and ends with a slash */
  readonly path: string;
}

export interface VolumeFact {
  /** any node of one zone can mount it, also a node that does not exist yet */
  readonly isZonal: boolean;
  /** it is attached to one node at a time, and must be detached before another can mount it */
  readonly isAttached: boolean;
  /** undefined: not known */
  readonly folder: Folder | undefined;
}

export interface PoolState {
  readonly pool: Pool;
  readonly poolPods: readonly PoolPod[];
  readonly master: MasterRecord | undefined;
  /** undefined: not known */
  readonly nodes: Nodes | undefined;
  /** the nodes that a new pod may use, whatever their state */
  readonly allowed: readonly NodeFact[];
  /** by claim: the nodes that reach its volume; absent: all do */
  readonly reach: ReadonlyMap<string, readonly NodeFact[]>;
  /** by claim, for the bound ones. undefined: not read, because no pod waits or the handlers lack the right */
  readonly volumes: ReadonlyMap<string, VolumeFact> | undefined;
  /** in ms since 1970 */
  readonly now: number;
  /** whether the pods should run on different nodes and in different zones */
  readonly spreads: boolean;
}

const ownerOf = ({ metadata }: Pod): string => metadata?.ownerReferences?.find(({ controller }) => controller)?.name ?? "";
export const deploymentName = (pod: Pod): string => ownerOf(pod).replace(/-[^-]*$/, "");

/** @param member any pod of the pool */
export function poolPodOf(pod: Pod, original: string, member: Pod, nodes: Nodes | undefined, now: number): PoolPod | undefined {
  const { name = "", uid = "", resourceVersion = "", labels = {}, deletionTimestamp } = pod.metadata ?? {};
  // A plain pod of the same Deployment mounts the inline volume for which the original stands.
  const isOnInlineVolume =
    isInline(original) && labels[LABEL.instance] === undefined && deploymentName(pod) === deploymentName(member);
  const claim = claimsOf(pod).find((one) => originalOf(one) === original) ?? (isOnInlineVolume ? original : undefined);
  const node = pod.spec?.nodeName;
  if (claim === undefined || hasEnded(pod) || (deletionTimestamp !== undefined && (node === undefined || awaitsGrant(pod))))
    return undefined;
  const phase = (): PoolPod["phase"] => {
    if (deletionTimestamp === undefined) return awaitsGrant(pod) ? "waiting" : "granted";
    const isOverdue = now - new Date(deletionTimestamp).getTime() > POD_OVERDUE_MS;
    return isOverdue || (nodes !== undefined && nodeLossOf(nodes.get(node ?? "")) !== undefined) ? "lost" : "ending";
  };
  const isMember = labels[LABEL.redis] === "true" && labels[LABEL.cluster] === member.metadata?.labels?.[LABEL.cluster];
  const outside = deploymentName(pod) === deploymentName(member) ? "plain" : "foreign";
  const kind = isMember ? "member" : outside;
  const hasRole = labels[LABEL.role] !== undefined;
  // A pod without a role passes the readiness gate while it waits for a master.
  const isInSync =
    hasRole && pod.status?.conditions?.some(({ type, status }) => type === IN_SYNC_GATE && status === "True") === true;
  return {
    name,
    uid,
    resourceVersion,
    claim,
    owner: ownerOf(pod),
    kind: isJobPod(pod) ? "foreign" : kind,
    phase: phase(),
    node,
    isPlaceholder: isPlaceholder(pod),
    hasRole,
    isInSync,
    stall: stallOf(pod),
  };
}

/** The kubelet needs about 30 s for these, which outlasts a passing cause. */
const RESTARTS = 3;

function stallOf({ status }: Pod): PoolPod["stall"] {
  const lacks = (name: string): boolean =>
    status?.conditions?.some(({ type, status }) => type === name && status === "False") === true;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  // After a reboot of its node, a pod that has run waits for its volumes again.
  const hasRun = containers.some(
    ({ state, lastState }) => (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined,
  );
  if (!hasRun && lacks("PodScheduled")) return "node";
  if (!hasRun && lacks("PodReadyToStartContainers")) return "disk";
  const crashes = containers.some(({ restartCount = 0, state }) => restartCount >= RESTARTS && state?.waiting !== undefined);
  return crashes ? "crash" : undefined;
}

export const hasMaster = ({ poolPods, master }: Pick<PoolState, "poolPods" | "master">): boolean =>
  poolPods.some(({ uid, phase }) => uid === master?.uid && phase === "granted");

/**
 * The claims with the newest data, that of the master first. A claim drops out of this list only while a master runs
 * that it does not follow. Without a master nobody writes, so the stored list stays true.
 */
export function currentClaims(state: PoolState): string[] {
  // No member can mount an inline volume, so a recovery must not wait for one. Its data counts only while a plain pod has it.
  const hasPlainPod = state.poolPods.some(({ kind }) => kind === "plain");
  return newestFirst(state).filter((claim) => hasPlainPod || !isInline(claim));
}

function newestFirst(state: PoolState): string[] {
  const { pool, poolPods, master } = state;
  const stored = pool.record.current;
  if (master?.volume === undefined || !isMasterRecordUsable(state, master, master.volume)) return [...stored];
  if (!hasMaster(state)) return [...new Set([master.volume, ...stored])];
  const followers = poolPods
    .filter(({ kind, phase }) => kind === "member" && (phase === "granted" || phase === "ending"))
    .filter(({ isInSync, phase, claim }) => isInSync || (phase === "ending" && stored.includes(claim)));
  return [...new Set([master.volume, ...followers.map(({ claim }) => claim).sort()])];
}

/** Whether the claim that the master record names still has that master's data, and nothing has newer data. */
function isMasterRecordUsable(state: PoolState, master: MasterRecord, volume: string): boolean {
  const { pool, poolPods } = state;
  const claim = pool.claims.get(volume);
  if (claim === undefined) return false;
  // A claim that is younger than the record was deleted and created again, so it is empty.
  const isRecreated = new Date(claim.metadata?.creationTimestamp ?? 0).getTime() > Date.parse(master.since);
  if (isRecreated && !poolPods.some(({ uid }) => uid === master.uid)) return false;
  // When a workload leaves redis-ha, a plain pod on the original claim takes over. The master Service keeps its record
  // for some seconds longer, and that record must not make the former master's claim the newest again.
  const hasLeft = pool.record.current[0] === pool.original && !hasMaster(state) && poolPods.some(({ kind }) => kind === "plain");
  return !hasLeft;
}
