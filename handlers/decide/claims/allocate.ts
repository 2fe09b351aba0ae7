/**
 * Decides which claims the waiting pods of a pool get. docs/design/data.md walks through an example. Pure.
 *
 * The volumes of a pod cannot change. So a pod that names the wrong claim is evicted, and the webhook gives its
 * replacement the claim that is on offer.
 */

import { MAX_CLAIMS, type PoolRecord, siblingName } from "../../../model/volumes/pool.ts";
import { nodeLossOf } from "../../../model/workloads/nodes.ts";
import { chooseClaims, isReachable } from "./choose.ts";
import { avoidedSince, failedOnOriginal } from "./failed-start.ts";
import { attachments, awaitedInLostZone, lostZones, stillAttached } from "./lost-nodes.ts";
import { currentClaims, type PoolPod, type PoolState } from "./state.ts";
import { folderConflicts } from "./volumes.ts";

export interface Allocation {
  /** the siblings that must be created first */
  readonly create: readonly string[];
  readonly record: PoolRecord;
  /** the pods that may start, but only after all evictions have succeeded */
  readonly grant: readonly PoolPod[];
  /** pods that never served, and whose replacements get the offer */
  readonly evict: readonly PoolPod[];
  /** how many pods get no claim */
  readonly lacking: number;
}

/** The pods of the Deployment, divided by whether they need a claim. */
interface Demand {
  /** all of them: the group's pods and plain ones, in any phase */
  readonly servers: readonly PoolPod[];
  /** those that need a claim, or another one than they name */
  readonly waiting: readonly PoolPod[];
  /** those that keep their claim. A pod that is about to end is neither waiting nor settled */
  readonly settled: readonly PoolPod[];
}

/** What brings the waiting pods to the chosen claims in this round. */
interface Moves extends Pick<Allocation, "grant" | "evict"> {
  /** the claim for the next pod that the webhook admits */
  readonly offer: string | undefined;
}

/** @param mayCreate false: only the existing claims are handed out */
export function allocate(state: PoolState, mayCreate: boolean): Allocation {
  const { pool } = state;
  const current = currentClaims(state);
  const awaited = awaitedInLostZone(state);
  const attached = stillAttached(state);
  const conflicts = folderConflicts(state, current);
  const unusable = conflicts.map(({ claim }) => claim);

  // 1. Which pods need a claim?
  const demand = demandOf(state, current[0], awaited);
  const { waiting, settled } = demand;

  // 2. Which claims should they get?
  const free = freeClaims(state, settled).filter((claim) => !unusable.includes(claim));
  const candidates = mayCreate ? [...free, ...newSiblings(state, demand.servers, attached)] : free;
  const chosen = chooseClaims(state, { candidates, waiting, current, awaited, attached, settled });

  // 3. Which pods may start, and which must be replaced?
  const { grant: ready, evict, offer } = movesTo(chosen, demand, unusable);
  const grant = ready.filter(({ claim }) => isFolderKnown(state, claim));

  // 4. What must the webhook and the next leader know?
  // The last offer stays until it is taken, because the replacement of an evicted pod may not exist yet.
  const untakenOffer = free.find((claim) => claim === pool.record.offer && !chosen.includes(claim));
  const record: PoolRecord = {
    current,
    used: claimsInUse(demand.servers, grant),
    offer: offer ?? untakenOffer,
    attached: attachments(state),
    zoneLostAt: lostZones(state),
    grantedAt: grant.some(({ claim }) => claim === pool.original) ? state.now : pool.record.grantedAt,
    failedAt: avoidedSince(state),
    sharingFolder:
      state.volumes === undefined
        ? (pool.record.sharingFolder ?? [])
        : [...new Set(conflicts.flatMap(({ claim, other }) => [claim, other]))].sort(),
  };
  const create = chosen.filter((claim) => !pool.claims.has(claim));
  return { create, record, grant, evict, lacking: waiting.length - chosen.length };
}

/**
 * A claim has no folder until it is bound, and that folder may turn out to be another claim's. The pod is scheduled
 * without a grant, so the claim is bound meanwhile.
 */
const isFolderKnown = ({ volumes, pool }: PoolState, claim: string): boolean =>
  volumes === undefined || volumes.has(claim) || pool.claims.size === 1;

function demandOf(state: PoolState, newestClaim: string | undefined, awaited: readonly string[]): Demand {
  const servers = state.poolPods.filter(({ kind }) => kind !== "foreign");
  const members = servers.filter(({ kind }) => kind === "member");
  const failed = failedOnOriginal(state);
  const withoutClaim = members.filter((pod) => pod.phase === "waiting" || pod === failed || isStuck(state, pod, awaited));
  // If no pod will come for the newest data, one pod that has not joined the group yet must make way.
  const mustMakeWay = withoutClaim.length === 0 && isLeftBehind(state, servers, newestClaim);
  const waiting = mustMakeWay ? members.filter(({ phase }) => phase === "granted").slice(0, 1) : withoutClaim;
  const settled = servers.filter((pod) => !waiting.includes(pod) && pod.phase !== "ending");
  return { servers, waiting, settled };
}

/** Whether the scheduler cannot place the pod, because its claim is gone or no node can mount it. */
function isStuck(state: PoolState, { node, claim }: PoolPod, awaited: readonly string[]): boolean {
  const isUsable = exists(state, claim) && (isReachable(state, claim) || awaited.includes(claim));
  return node === undefined && !isUsable;
}

/**
 * Whether the last master's claim has no pod, and no pod has ever run beside a master. This happens if the master
 * crashes and a roll-out replaces it by pods on older claims.
 */
function isLeftBehind(state: PoolState, servers: readonly PoolPod[], newestClaim: string | undefined): boolean {
  if (newestClaim === undefined || newestClaim !== state.master?.volume || !exists(state, newestClaim)) return false;
  return servers.every(({ claim, hasRole }) => claim !== newestClaim && !hasRole);
}

const exists = ({ pool }: PoolState, claim: string): boolean =>
  pool.claims.has(claim) && pool.claims.get(claim)?.metadata?.deletionTimestamp === undefined;

/** The existing claims that no pod keeps. The claim of a pod that is about to end counts as free. */
function freeClaims(state: PoolState, settled: readonly PoolPod[]): string[] {
  const kept = new Set(settled.map(({ claim }) => claim));
  return [...state.pool.claims.keys()].filter((claim) => exists(state, claim) && !kept.has(claim));
}

/**
 * The names of the siblings that may be created. A pool gets one claim for each pod, and a spare one for a drain or a
 * roll-out. Claims on lost nodes do not count, because they may never come back, and neither does an original that is avoided.
 */
function newSiblings(state: PoolState, servers: readonly PoolPod[], attached: readonly string[]): string[] {
  const { pool, reach } = state;
  const living = servers.filter(({ phase }) => phase === "waiting" || phase === "granted");
  // During a roll-out, the additional pod is the one that uses the spare claim.
  const isRollingOut = new Set(living.map(({ owner }) => owner)).size > 1;
  const allowedCount = living.length + (isRollingOut ? 0 : 1);

  const hasLostPod = (claim: string): boolean => servers.some((pod) => pod.claim === claim && pod.phase === "lost");
  const isOnLostNodes = (claim: string): boolean => attached.includes(claim) || reach.get(claim)?.every(nodeLossOf) === true;
  const isAvoided = (claim: string): boolean => claim === pool.original && avoidedSince(state) !== undefined;
  const usableCount = [...pool.claims.keys()].filter(
    (claim) => !hasLostPod(claim) && !isOnLostNodes(claim) && !isAvoided(claim),
  ).length;

  // A pod may still name a claim that was deleted. It would start on a new claim of that name without another grant.
  const isGranted = (name: string): boolean => servers.some(({ claim, phase }) => claim === name && phase !== "waiting");
  const allNames = Array.from({ length: MAX_CLAIMS - 1 }, (_, index) => siblingName(pool.original, index + 1));
  const unusedNames = allNames.filter((name) => !pool.claims.has(name) && !isGranted(name));
  return unusedNames.slice(0, Math.max(0, allowedCount - usableCount));
}

function movesTo(chosen: readonly string[], { servers, waiting }: Demand, unusable: readonly string[]): Moves {
  const waitingOn = (claim: string): PoolPod[] => waiting.filter((pod) => pod.claim === claim && !pod.isPlaceholder);
  // A chosen claim is not vacant while its former pod is still ending.
  const vacant = chosen.filter((claim) => servers.every((pod) => pod.claim !== claim || waiting.includes(pod)));

  // Of the pods that name a chosen claim, the first one stays. The others are its rivals.
  const staying = chosen.flatMap((claim) => waitingOn(claim).slice(0, 1));
  const grant = staying.filter(({ phase, claim }) => phase === "waiting" && vacant.includes(claim));
  // So is a pod whose claim leads to the same folder.
  const onSameFolder = grant.length > 0 ? unusable.flatMap(waitingOn) : [];
  const rivals = [...grant.flatMap(({ claim }) => waitingOn(claim).slice(1)), ...onSameFolder];

  // The webhook admits pods concurrently, and gives each the same offer. So offer one claim, and replace one pod, at a time.
  const offer = vacant.find((claim) => waitingOn(claim).length === 0);
  const misplaced = waiting.filter((pod) => !staying.includes(pod));
  const replaced = offer === undefined ? [] : misplaced.slice(0, 1);

  // Rivals go first: another leader could grant the same claim to one of them.
  return { grant, offer, evict: rivals.length > 0 ? rivals : replaced };
}

/** The claims on which a pod of the group may run after this round. */
function claimsInUse(servers: readonly PoolPod[], grant: readonly PoolPod[]): string[] {
  const mayRun = servers.filter((pod) => pod.kind === "member" && (pod.phase !== "waiting" || grant.includes(pod)));
  return [...new Set(mayRun.map(({ claim }) => claim))].sort();
}
