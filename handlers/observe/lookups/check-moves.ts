/** Asks the API server whether one of the helpful moves can be made. Changes nothing. */
import type { Kube, Query } from "../../../kube/client.ts";
import { isThrottled, lacksRight } from "../../../kube/error.ts";
import { requestEviction } from "../../../kube/eviction.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../kube/types.ts";
import { thousandths } from "../../../model/settings/quantity.ts";
import { messageOf } from "../../../model/text/error.ts";
import { listed, short } from "../../../model/text/short.ts";
import { isSibling, originalOf } from "../../../model/volumes/pool.ts";
import { type NodeFact, type Nodes, nodeLossOf } from "../../../model/workloads/nodes.ts";
import type { Move, MoveCheck } from "../../../model/workloads/survival.ts";
import { pooledClaimOf } from "../watch/pod-fact.ts";
import { allows, matchesNode, mustSpread, pinOf, repels, requestOf, tolerates } from "../watch/scheduling.ts";
import { readPool, readVolumes } from "./pool.ts";

/** `nodes`: how many nodes are searched for room, each with a list of its pods. */
const MAX = { nodes: 20, page: 50, error: 400 } as const;

/** Returns the first move that can be made, or else the obstacle that may end soonest. Never rejects. */
export async function checkMoves(kube: Kube, namespace: string, moves: readonly Move[], nodes: Nodes): Promise<MoveCheck> {
  const obstacles: Extract<MoveCheck, { obstacle: string }>[] = [];
  for (const move of moves) {
    const check = await checkMove(kube, namespace, move, nodes).catch(
      (error: unknown): MoveCheck => ({
        obstacle: isThrottled(error)
          ? `let the PodDisruptionBudget allow the eviction of pod ${move.pod}`
          : `delete pod ${move.pod} if it can run elsewhere. redis-ha cannot move it: ${short(messageOf(error), MAX.error)}`,
      }),
    );
    if ("uid" in check) return check;
    obstacles.push(check);
  }
  return obstacles.find(({ isPinned }) => !isPinned) ?? obstacles[0] ?? { obstacle: "add a node" };
}

async function checkMove(kube: Kube, namespace: string, move: Move, nodes: Nodes): Promise<MoveCheck> {
  const { pod: name, uid, to, leavesClaim, isSecondPod = false } = move;
  const { items } = await kube.list<Pod>(PATH.pods(namespace), { query: { fieldSelector: `metadata.name=${name}` } });
  const [pod] = items;
  if (pod === undefined) throw new Error("the pod is gone");
  const pinned = (help: string, by: string): MoveCheck => ({
    obstacle: `${help}: pod ${name} is pinned by ${by}`,
    isPinned: true,
  });
  const pin = pinOf(pod);
  if (pin !== undefined) return pinned("let the pods move", pin);
  let targets = to.flatMap((one) => nodes.get(one) ?? []).filter((node) => tolerates(pod, node));
  if (targets.length === 0) return pinned("add a node, or a toleration", "the taints of the other nodes");
  targets = targets.filter((node) => allows(pod, node, nodes.get(pod.spec?.nodeName ?? "")));
  if (targets.length === 0) return pinned("allow more nodes", "its nodeSelector or affinity");
  for (const { claimName } of pod.spec?.volumes?.flatMap((one) => one.persistentVolumeClaim ?? []) ?? []) {
    if (claimName === leavesClaim) continue;
    // The original must keep a server, so it pins its pod like any other PVC.
    if (claimName === pooledClaimOf(pod) && isSibling(claimName)) {
      targets = await withPooledClaim(kube, namespace, claimName, targets, nodes);
      if (targets.length > 0) continue;
      return { obstacle: `delete the unused PVCs that redis-ha doctor lists, so that pod ${name} can get one on another node` };
    }
    const claim = await kube.get<PersistentVolumeClaim>(PATH.persistentVolumeClaims(namespace, claimName));
    const volume = await kube.get<PersistentVolume>(PATH.persistentVolumes(claim.spec?.volumeName ?? ""));
    targets = targets.filter((node) => matchesNode(volume.spec?.nodeAffinity?.required, node));
    if (targets.length === 0 && claimName === pooledClaimOf(pod))
      return pinned(`switch the master over to pod ${name}, so that the other pod on its node can move`, `the PVC ${claimName}`);
    if (targets.length === 0)
      return pinned(
        `delete the PVC ${claimName} and its pod while that is a replica, so that a new pod gets the data elsewhere by a full sync`,
        "its volume",
      );
  }
  targets = targets.slice(0, MAX.nodes);
  for (const node of targets) {
    if (!(await hasRoom(kube, node, pod, isSecondPod))) continue;
    if (!isSecondPod) await requestEviction(kube, { namespace, name, uid }, { dryRun: ["All"] });
    return { uid, to: node.name };
  }
  const full = targets.map((node) => node.name);
  return { obstacle: `add a node, or make room for the requests of pod ${name} on ${listed(full, 3)}` };
}

/** The targets for which the pool has a claim, or may make one because it has no spare. */
async function withPooledClaim(
  kube: Kube,
  namespace: string,
  own: string,
  targets: NodeFact[],
  nodes: Nodes,
): Promise<NodeFact[]> {
  const pool = await readPool(kube, namespace, originalOf(own));
  const { reach } = await readVolumes(kube, pool, nodes);
  const spare = [...pool.claims.keys()].filter(
    (claim) => !pool.record.used.includes(claim) && !reach.get(claim)?.every(nodeLossOf),
  );
  if (!spare.some(isSibling)) return targets;
  return targets.filter((node) => [own, ...spare].some((claim) => reach.get(claim)?.includes(node) ?? true));
}

/** @param stays whether the pod keeps its own room while its successor starts */
async function hasRoom(kube: Kube, { name, allocatable = {} }: NodeFact, pod: Pod, stays: boolean): Promise<boolean> {
  const requested = Object.entries(allocatable).filter(([resource]) => requestOf(pod, resource) > 0);
  const free = new Map(requested.map(([resource, amount]) => [resource, thousandths(amount)]));
  const take = (one: Pod): void => {
    for (const [resource, left] of free) free.set(resource, left - requestOf(one, resource));
  };
  take(pod);
  let isRepelled = false;
  const visit = (other: Pod): void => {
    if (!stays && other.metadata?.uid !== undefined && other.metadata.uid === pod.metadata?.uid) return;
    take(other);
    isRepelled ||= repels(other, pod) || repels(pod, other);
  };
  const query: Query = { fieldSelector: `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed` };
  try {
    for await (const _ of pagesOf(kube, PATH.pods(), MAX.page, { query }, visit));
  } catch (error) {
    // Separate handlers see only their namespace. They may try if the pod can return to its place.
    if (!lacksRight(error) || mustSpread(pod)) throw error;
  }
  return !isRepelled && [...free.values()].every((left) => left >= 0);
}
