/**
 * Brings a server back to the PVC that the Deployment's manifest names, because people back it up by that name
 * (docs/design/data.md, "The pool of PVCs"). The next pod gets that PVC, so this policy only has to cause one. Pure.
 */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, PoolFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { ownRedis } from "../../../model/members.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { dataState } from "../../../model/servers/data-state.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { SPREAD } from "../../../model/timing.ts";
import type { MoveRecord } from "../../../model/workloads/survival.ts";
import { deploymentOf } from "../../../model/workloads/workload-of.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { type Layout, layoutOf } from "./losses.ts";
import { backOff, hasSpareReplica, isMixed, isWhole, otherWork, withMove } from "./spread.ts";

export const original: Policy = (context) => {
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
  const next = obstacleOf(context, pool, layout) ?? moveOf(facts, pool, layout);
  if (typeof next !== "string") return returning(pool, next);
  return { actions: [], notices: [{ reason: REASON.ClaimOutdated, message: withHelp(outdated(pool), next) }] };
};

const outdated = ({ original }: PoolFact): string =>
  `no server keeps the PVC ${original} up to date, so a backup of it has old data`;

const returning = (pool: PoolFact, actions: readonly Action[]): Step => ({
  actions,
  notices: [{ reason: REASON.ReturningToClaim, message: `${outdated(pool)}. redis-ha moves a server there` }],
});

function obstacleOf(context: Context, { replaced, idle }: PoolFact, layout: Layout): string | undefined {
  if (replaced !== undefined)
    return "it was replaced. To start from its data, scale to 0 and back; to overwrite it, restart the pods";
  if (idle?.length === 0) return ADVICE.provideNodeOfVolume().text;
  if (layout.pods.length > 1 && context.facts.placement?.rebalance !== true)
    return "delete a replica, because redis-ha runs with --no-rebalance";
  if (layout.pods.length > 1 && !hasSpareReplica(layout)) return ADVICE.allowMove().text;
  return otherWork(context, layout, true) ?? (backOff(context.facts) && ADVICE.findWhatUndoesMove().text);
}

/** The only pod gets a successor first, because its full sync can take longer than any grace period. */
function moveOf(facts: GroupFacts, pool: PoolFact, { pods }: Layout): Action[] {
  const record = withMove(facts, 0);
  // The new pod takes the place of one on the PVC's own node or zone, so that the pods stay as spread as they are.
  const grade = ({ pod, isMaster }: Layout["pods"][number]): number =>
    (pool.idle === "anywhere" || pool.idle?.includes(pod.node ?? "") ? 0 : 2) + Number(isMaster);
  const pod = pods.toSorted((a, b) => grade(a) - grade(b))[0]?.pod;
  if (pod === undefined) return [];
  if (pods.length > 1)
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
  if (!isReady && !isInVain) return returning(pool, []);
  return { actions: [{ kind: "scale-for-move", name, replicas: 1, record: { ...record, scaled: undefined } }] };
}
