/**
 * Brings a server back to the PVC that the Deployment's manifest names, because people back it up by that name
 * (docs/design/data.md, "The pool of PVCs"). The next pod gets that PVC, so this policy only has to cause one. Pure.
 */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, PodFact, PoolFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { ownRedis } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { dataState } from "../../../model/servers/data-state.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { SPREAD } from "../../../model/timing.ts";
import type { Move, MoveRecord } from "../../../model/workloads/survival.ts";
import { deploymentOf } from "../../../model/workloads/workload-of.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { isOpen, type Layout, layoutOf, MAX_PODS, type Placed, shortfall, shortfallAfter } from "./losses.ts";
import { backOff, hasSpareReplica, isMixed, isWhole, otherWork, turnedOff, withMove } from "./spread.ts";

/** A check is kept only while each round asks for it, so that no old permission is used. */
export const original: Policy = (context) => ({ memory: { returnMoves: undefined }, ...nextStep(context) });

function nextStep(context: Context): Step {
  const { facts, found } = context;
  const pool = ifRead(facts.pool);
  const record = facts.masterService?.moves;
  // After a scale to 0, the number of pods is the user's again.
  if (facts.leading && record?.scaled !== undefined && facts.members.length === 0)
    return { actions: [{ kind: "record-moves", record: { ...record, scaled: undefined } }] };
  if (found.kind !== "confirmed" || !facts.leading || pool === undefined) return NOTHING;
  if (record?.scaled !== undefined) return whileScaled(context, pool, record, record.scaled);
  const all = layoutOf(facts, found.member);
  const layout = { ...all, pods: all.pods.filter(({ pod }) => pod.hasRedis) };
  if (!isWhole(layout) || isMixed(layout)) return NOTHING;
  if (pool.idle === undefined) {
    const hasHelped = record?.shortfall === 0 && record.tries > 0 && layout.pods.some(({ pod }) => pod.volume === pool.original);
    return hasHelped ? { actions: [{ kind: "record-moves", record: { ...record, tries: 0 } }] } : NOTHING;
  }
  // A server that saves nothing leaves no files to back up.
  if (!found.redis.saves) return NOTHING;
  const isCalm = facts.at - (context.memory.spread?.podsSince ?? facts.at) >= SPREAD.returnMs;
  const isUnderWay = Math.abs(facts.wallTime - (record?.times[0] ?? 0)) < SPREAD.returnMs;
  if (!isCalm || isUnderWay) return returning(pool, []);
  const obstacle = obstacleOf(context, pool, layout);
  return obstacle === undefined ? checkedMove(context, pool, all) : blocked(pool, obstacle);
}

const outdated = ({ original }: PoolFact): string =>
  `no server keeps the PVC ${original} up to date, so a backup of it has old data`;

const returning = (pool: PoolFact, actions: readonly Action[]): Step => ({
  actions,
  notices: [{ reason: REASON.ReturningToClaim, message: `${outdated(pool)}. redis-ha moves a server there` }],
});

const blocked = (pool: PoolFact, help: string): Step => ({
  actions: [],
  notices: [{ reason: REASON.ClaimOutdated, message: withHelp(outdated(pool), help) }],
});

const byHand = (isAlone: boolean): string => (isAlone ? "restart the workload" : "delete a replica");

function obstacleOf(context: Context, { replaced, idle, isAvoided }: PoolFact, layout: Layout): string | undefined {
  const { facts } = context;
  const isAlone = layout.pods.length === 1;
  if (replaced !== undefined)
    return "it was replaced. To start from its data, scale to 0 and back; to overwrite it, restart the pods";
  if (idle?.length === 0) return ADVICE.provideNodeOfVolume().text;
  if (isAvoided) return "a pod could not start on it, and the Events of that pod say why. redis-ha tries again later";
  const off = turnedOff(facts, byHand(isAlone));
  if (off !== undefined) return off;
  if (!isAlone && facts.nodes === undefined) return "delete a replica if the PVC's node has room. redis-ha cannot see the nodes";
  if (!isAlone && !hasSpareReplica(layout)) return ADVICE.allowMove().text;
  return otherWork(context, layout, true) ?? (backOff(facts) && ADVICE.findWhatUndoesMove().text);
}

/** Has the loop check the possible moves, like those for spreading, and makes the first that passes. */
function checkedMove({ facts, memory }: Context, pool: PoolFact, layout: Layout): Step {
  const servers = layout.pods.filter(({ pod }) => pod.hasRedis);
  const isAlone = servers.length === 1;
  // A second pod takes nothing away, so it may be tried without a check.
  if (facts.nodes === undefined) return returning(pool, moveOf(facts, pool, servers[0]?.pod, isAlone));
  const found = possibleMoves(facts, pool, layout, servers);
  if (found.length === 0)
    return blocked(pool, `${byHand(isAlone)}. redis-ha finds no move that keeps the pods as spread as they are`);
  const asked = JSON.stringify(found) === JSON.stringify(memory.returnMoves) ? memory.returnMoves : found;
  const check = asked === memory.returnMoves ? facts.placement?.returnCheck : undefined;
  if (check !== undefined && "obstacle" in check) return { ...blocked(pool, check.obstacle), memory: { returnMoves: asked } };
  const pod = servers.find((one) => one.pod.uid === check?.uid)?.pod;
  return { ...returning(pool, moveOf(facts, pool, pod, isAlone)), memory: { returnMoves: asked } };
}

/** The pods whose successor can mount the PVC on a node where the group survives as much as now. The master moves only if no replica can. */
function possibleMoves({ nodes }: GroupFacts, { idle }: PoolFact, layout: Layout, servers: readonly Placed[]): Move[] {
  if (layout.pods.length > MAX_PODS) return [];
  const open = [...(nodes?.values() ?? [])].filter((node) => isOpen(node) && (idle === "anywhere" || idle?.includes(node.name)));
  const used = new Set(layout.pods.map(({ node }) => node));
  // The unused nodes of a zone are all equally good.
  const alike = [...Map.groupBy(open, ({ name, zone }) => (used.has(name) ? name : `zone ${zone}`)).values()];
  const now = shortfall(layout);
  const moveOfPod = (one: Placed): Move => {
    const targets = alike.filter(([node]) => shortfallAfter(layout, one, node) <= now).flat();
    // Its own node is the likeliest to have room.
    const to = targets.map(({ name }) => name).sort((a, b) => Number(b === one.node) - Number(a === one.node));
    return { pod: one.pod.name, uid: one.pod.uid, to, leavesClaim: one.pod.volume, isSecondPod: servers.length === 1 };
  };
  const movesAmong = (isMaster: boolean): Move[] =>
    servers
      .filter((one) => one.isMaster === isMaster)
      .map(moveOfPod)
      .filter(({ to }) => to.length > 0);
  const ofReplicas = movesAmong(false);
  return ofReplicas.length > 0 ? ofReplicas : movesAmong(true);
}

/** The only pod gets a successor first, because its full sync can take longer than any grace period. */
function moveOf(facts: GroupFacts, pool: PoolFact, pod: PodFact | undefined, isAlone: boolean): Action[] {
  const record = withMove(facts, 0);
  if (pod === undefined) return [];
  if (!isAlone)
    return [
      { kind: "evict", pod, record, message: `evicted pod ${pod.name}, so that its successor gets the PVC ${pool.original}` },
    ];
  const { name, replicas, isRollingOut, pendingReplicas } =
    facts.singlePodDeployments?.find((one) => one.name === deploymentOf(pod)) ?? {};
  if (name === undefined || replicas !== 1 || isRollingOut || pendingReplicas !== undefined) return [];
  return [{ kind: "scale-for-move", name, replicas: 2, record: { ...record, scaled: name } }];
}

/** Scales back when the second pod is Ready, or does not get there. Kubernetes then deletes the other one (act/marks.ts), or that one. */
function whileScaled({ facts, notices = [] }: Context, pool: PoolFact, record: MoveRecord, name: string): Step {
  const members = facts.members.filter(({ pod }) => pod.hasRedis && !pod.terminating && !pod.ended);
  const second = members.find(({ pod }) => pod.volume === pool.original);
  const isReady = second?.pod.roleLabel !== undefined && second.pod.isReady === true;
  const waitedMs = Math.abs(facts.wallTime - (record.times[0] ?? 0));
  const redis = second && ownRedis(second);
  const isSyncing = redis !== undefined && (redis.syncing || dataState(redis) !== "on-disk");
  const isAtWork = isSyncing && !notices.some((notice) => notice.reason === REASON.CopyFailed);
  // With another number of pods, somebody has scaled the Deployment, or its pod was refused.
  const isInVain = members.length === 2 ? !isAtWork && waitedMs >= SPREAD.startMs : waitedMs >= SPREAD.calmMs;
  if (!isReady && !isInVain && !pool.isAvoided) return returning(pool, []);
  return { actions: [{ kind: "scale-for-move", name, replicas: 1, record: { ...record, scaled: undefined } }] };
}
