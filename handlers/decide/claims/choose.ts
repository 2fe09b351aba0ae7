/** Chooses the best claims of a pool for the pods that wait, by ordered criteria (docs/design/data.md). Pure. */

import type { PoolFact } from "../../../model/facts.ts";
import { MAX_CLAIMS } from "../../../model/volumes/pool.ts";
import type { NodeFact } from "../../../model/workloads/nodes.ts";
import { avoidedSince } from "./failed-start.ts";
import { hasMaster, type PoolPod, type PoolState } from "./state.ts";

export interface ClaimRequest {
  /** in the order that decides a tie: the original, the existing siblings, new siblings */
  readonly candidates: readonly string[];
  /** the claims with the newest data, that of the master first */
  readonly current: readonly string[];
  /** the pods that need a claim */
  readonly waiting: readonly PoolPod[];
  /** claims that no node can mount now, but that are worth a wait for an autoscaler */
  readonly awaited: readonly string[];
  /** claims whose disk is still attached to a lost node */
  readonly attached: readonly string[];
  /** the pods that keep their claims */
  readonly settled: readonly PoolPod[];
}

interface Situation extends ClaimRequest {
  readonly state: PoolState;
  /** one entry for each pod that is placed so far */
  readonly occupied: readonly NodeFact[];
}

/** Gives a claim a penalty. Less is better. */
type Criterion = (claim: string, situation: Situation) => number;

/** The newest data comes first even if no node can mount it now, because a recovery waits for that claim. */
const newestData: Criterion = (claim, { current }) => (claim === current[0] ? 0 : 1);

const reachable: Criterion = (claim, { state, awaited }) => (isReachable(state, claim) || awaited.includes(claim) ? 0 : 1);

/** The wait for a new node in a lost zone covers the wait for the disk. */
const detached: Criterion = (claim, { attached, awaited }) => (attached.includes(claim) && !awaited.includes(claim) ? 1 : 0);

/**
 * The original may have the user's restored data, if it was replaced or all pods are new. Only a server on it shows that,
 * and a recovery waits for it.
 */
const perhapsRestored: Criterion = (claim, { state }) => {
  const mayBeRestored = state.pool.record.replaced || !state.poolPods.some(({ hasRole }) => hasRole);
  return !hasMaster(state) && mayBeRestored && claim === state.pool.original ? 0 : 1;
};

/** A group must not lack a pod for the sake of the original. */
const startable: Criterion = (claim, { state }) =>
  claim === state.pool.original && hasMaster(state) && avoidedSince(state) !== undefined ? 1 : 0;

/** People back the original up by its name. One that they have replaced may have their data, which a full sync would overwrite. */
const original: Criterion = (claim, { state }) =>
  hasMaster(state) && claim === state.pool.original && isReachable(state, claim) && !state.pool.record.replaced ? 0 : 1;

/** Beside a running master, any claim will do: its pod copies the data. */
const currentDataInOutage: Criterion = (claim, { state, current }) => (hasMaster(state) || current.includes(claim) ? 0 : 1);

/** A new claim gets its volume where the scheduler puts its pod. To choose again would leave that volume unused. */
const alreadyScheduled: Criterion = (claim, { waiting }) =>
  waiting.some((pod) => pod.claim === claim && pod.node !== undefined) ? 0 : 1;

/** A wait for a lost zone is worse than a free zone, and better than a second pod in a zone. */
const CROWDING_OF_LOST_ZONE = 0.5;

const leastCrowded: Criterion = (claim, { state, occupied, awaited }) => {
  if (awaited.includes(claim)) return CROWDING_OF_LOST_ZONE;
  const node = state.spreads ? likelyNode(state, claim, occupied) : undefined;
  return node === undefined ? 0 : crowding(node, occupied);
};

/** The first criterion in which two claims differ decides. */
const CRITERIA: readonly Criterion[] = [
  newestData,
  reachable,
  detached,
  perhapsRestored,
  currentDataInOutage,
  startable,
  original,
  alreadyScheduled,
  leastCrowded,
];

/** Picks one claim after the other, because each pick makes a node more crowded. May return too few. */
export function chooseClaims(state: PoolState, request: ClaimRequest): string[] {
  const { candidates, waiting, settled } = request;
  const occupied = occupiedNodes(state, settled);
  const chosen: string[] = [];
  while (chosen.length < waiting.length) {
    const remaining = candidates.filter((claim) => !chosen.includes(claim));
    const best = bestClaim(remaining, { ...request, state, occupied });
    if (best === undefined) break;
    chosen.push(best);
    const node = likelyNode(state, best, occupied);
    if (node !== undefined) occupied.push(node);
  }
  return chosen;
}

function bestClaim(claims: readonly string[], situation: Situation): string | undefined {
  let best = claims;
  for (const criterion of CRITERIA) {
    const penalties = best.map((claim) => criterion(claim, situation));
    const least = Math.min(...penalties);
    best = best.filter((_, index) => penalties[index] === least);
  }
  return best[0];
}

/** The node of each pod that has its claim. For a pod that is not scheduled yet, this is a guess. */
function occupiedNodes(state: PoolState, settled: readonly PoolPod[]): NodeFact[] {
  const occupied: NodeFact[] = [];
  for (const pod of settled.filter(({ phase }) => phase === "granted")) {
    const node = pod.node === undefined ? likelyNode(state, pod.claim, occupied) : state.nodes?.get(pod.node);
    if (node !== undefined) occupied.push(node);
  }
  return occupied;
}

/** One pod on the same node weighs more than any number of pods in the same zone. */
function crowding({ name, zone }: NodeFact, occupied: readonly NodeFact[]): number {
  const onNode = occupied.filter((node) => node.name === name).length;
  const inZone = zone ? occupied.filter((node) => node.zone === zone).length : 0;
  return onNode * MAX_CLAIMS + inZone;
}

/** Where the scheduler will probably put a new pod with this claim. */
function likelyNode(state: PoolState, claim: string, occupied: readonly NodeFact[]): NodeFact | undefined {
  return nodesFor(state, claim).sort((a, b) => crowding(a, occupied) - crowding(b, occupied))[0];
}

/** The nodes on which a new pod could start with this claim. */
function nodesFor({ allowed, reach }: PoolState, claim: string): NodeFact[] {
  const canMount = (node: NodeFact): boolean => reach.get(claim)?.includes(node) ?? true;
  return allowed.filter((node) => node.ready && !node.cordoned && canMount(node));
}

/** Whether a new pod could start with this claim. A volume that is bound to no node or zone always counts. */
export const isReachable = (state: PoolState, claim: string): boolean =>
  !state.reach.has(claim) || nodesFor(state, claim).length > 0;

/** Whether the original is a PVC that no server has, or only one on a lost node. */
export const isOriginalIdle = ({ pool, poolPods }: Pick<PoolState, "pool" | "poolPods">): boolean =>
  pool.claims.has(pool.original) &&
  !poolPods.some(({ claim, kind, phase }) => claim === pool.original && kind !== "foreign" && phase !== "lost");

export function nodesForIdleOriginal(state: PoolState): PoolFact["idle"] {
  const { pool, poolPods, reach } = state;
  if (!isOriginalIdle(state)) return undefined;
  const isHeld = poolPods.some(({ claim, phase }) => claim === pool.original && phase === "lost");
  if (isHeld || pool.claims.get(pool.original)?.metadata?.deletionTimestamp !== undefined) return [];
  return reach.has(pool.original) ? nodesFor(state, pool.original).map(({ name }) => name) : "anywhere";
}
