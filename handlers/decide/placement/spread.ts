/** Reports what the group would not survive, and evicts a pod whose replacement would make the group safer. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { isRunning } from "../../../model/archive/states.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { masterMayBeChanging } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { SPREAD } from "../../../model/timing.ts";
import { type Move, type MoveRecord, REASON_OF, type SpreadMemory, type Survival } from "../../../model/workloads/survival.ts";
import { awaitsWork } from "../diagnosis/long-work.ts";
import { type Context, NOTHING, type Policy } from "../policy.ts";
import { helpfulMoves, type Layout, layoutOf, shortfall, works } from "./losses.ts";
import { podHealthOf } from "./pod-health.ts";
import { survivalOf } from "./survival.ts";

/** With these warnings, a new pod may not get the data, or its copy may harm the master. */
const UNSAFE: ReadonlySet<Reason> = new Set([
  REASON.MemoryLow,
  REASON.MaxclientsReached,
  REASON.CannotSave,
  REASON.CopyFailed,
  REASON.CopyPostponed,
  REASON.InvalidSettings,
  REASON.MasterUnreachable,
]);

interface Next {
  readonly remedy?: string;
  readonly moving?: boolean;
  readonly asked?: readonly Move[];
  readonly action?: Action;
}

export const spread: Policy = (context) => {
  const { facts, found, memory, notices = [] } = context;
  if (facts.placement === undefined) return NOTHING;
  const before = memory.spread;
  if (found.kind !== "confirmed") {
    const interrupted = before && { ...before, pods: "", asked: undefined };
    return { actions: [], notices: before?.told ? [before.told] : [], memory: { survival: undefined, spread: interrupted } };
  }
  const layout = layoutOf(facts, found.member);
  const seen = track(facts, layout, before);
  const isUnchanged = facts.at - seen.podsSince >= (isWhole(layout) && !isMixed(layout) ? SPREAD.calmMs : SPREAD.stuckMs);
  const settled = isUnchanged && !awaitsWork(context.memory, facts.at);
  const { remedy, moving = false, asked, action } = confirmMove(facts, layout, seen) ?? nextMove(context, layout, seen, settled);
  const health = podHealthOf(facts, layout, memory);
  const survival = survivalOf(facts, layout, { health, settled, moving, remedy, notices });
  const told = settled && !moving ? noticeOf(survival) : before?.told;
  return {
    actions: facts.leading && action !== undefined ? [action] : [],
    notices: told === undefined ? [] : [told],
    memory: { survival, spread: { ...seen, asked, told, health } },
  };
};

export const isWhole = ({ pods }: Layout): boolean => pods.every((one) => works(one) && !one.pod.terminating && !one.pod.orphan);

/** Whether a workload has pods of two templates, as in a roll-out. */
export function isMixed({ pods }: Layout): boolean {
  // A pod is named WORKLOAD-HASH-RANDOM or WORKLOAD-ORDINAL.
  const workloads = Map.groupBy(pods, ({ pod }) => pod.name.replace(`-${pod.revision}-`, "-").replace(/[^-]*$/, ""));
  return [...workloads.values()].some((same) => same.some(({ pod }) => pod.revision !== same[0]?.pod.revision));
}

/** Searches for moves only after a change of the pods or the nodes. */
function track({ at, nodes }: GroupFacts, layout: Layout, before: SpreadMemory | undefined): SpreadMemory {
  const each = layout.pods.map((one) => [one.pod.uid, one.pod.terminating, one.isMaster, one.mayBeMaster, works(one)]);
  const pods = [layout.votes, layout.replicas, ...each].join();
  if (before?.pods === pods && before.nodes === nodes) return before;
  const moves = nodes !== undefined && isWhole(layout) ? helpfulMoves(layout, nodes) : [];
  if (before?.pods !== pods) return { pods, podsSince: at, nodes, moves, movesSince: at };
  if (JSON.stringify(moves) === JSON.stringify(before.moves)) return { ...before, nodes };
  return { ...before, nodes, moves, movesSince: before.moves.length > 0 ? before.movesSince : at };
}

/** Ends the back-off once the group is safer than before the last eviction. */
function confirmMove({ masterService }: GroupFacts, layout: Layout, { moves }: SpreadMemory): Next | undefined {
  const record = masterService?.moves;
  if (record === undefined || record.tries === 0 || !isWhole(layout) || shortfall(layout) >= record.shortfall) return undefined;
  return { moving: moves.length > 0, action: { kind: "record-moves", record: { ...record, tries: 0 } } };
}

function nextMove(context: Context, layout: Layout, { moves, movesSince, asked }: SpreadMemory, settled: boolean): Next {
  const { facts } = context;
  if (!isWhole(layout)) return { remedy: ADVICE.waitBeforeMove().text };
  if (moves.length === 0) return {};
  const soon = { moving: true, remedy: ADVICE.waitForMove().text };
  const { times = [] } = facts.masterService?.moves ?? {};
  // The watch may show the record before it shows the eviction.
  if (Math.abs(facts.wallTime - (times[0] ?? 0)) < SPREAD.calmMs) return soon;
  const whyNotNow = turnedOff(facts, "delete a replica there") ?? otherWork(context, layout, settled) ?? backOff(facts);
  if (whyNotNow !== undefined) return { remedy: whyNotNow };
  if (!settled || facts.at - movesSince < SPREAD.calmMs) return soon;
  if (!hasSpareReplica(layout)) return { remedy: ADVICE.allowMove().text };
  const check = asked === moves ? facts.placement?.check : undefined;
  if (check !== undefined && "obstacle" in check) return { asked: moves, remedy: check.obstacle };
  const pod = layout.pods.find((one) => one.pod.uid === check?.uid)?.pod;
  if (check === undefined || pod === undefined) return { ...soon, asked: moves };
  const record = withMove(facts, shortfall(layout));
  const message = `evicted pod ${pod.name} from node ${pod.node} to spread the group: node ${check.to} has room for it`;
  return { ...soon, asked: moves, action: { kind: "evict", pod, record, message } };
}

/** Without one, an eviction would stop the writes. */
export const hasSpareReplica = ({ pods, replicas }: Layout): boolean =>
  pods.filter(({ hasData }) => hasData).length - 2 >= replicas;

/** The record after one more move, which has not helped yet. */
export function withMove({ masterService, wallTime }: GroupFacts, shortfall: number): MoveRecord {
  const { times = [], tries = 0 } = masterService?.moves ?? {};
  return { times: [wallTime, ...times].slice(0, SPREAD.limit.moves), tries: tries + 1, shortfall };
}

/** @param remedy what a person can do instead */
export function turnedOff({ placement, members }: GroupFacts, remedy: string): string | undefined {
  const byHand = `${remedy}. redis-ha moves no pod, because`;
  if (placement?.rebalance !== true) return `${byHand} it runs with --no-rebalance`;
  return members.some(({ pod }) => pod.settings.spread === "none") ? `${byHand} ${ANNOTATION.spread} is none` : undefined;
}

export function otherWork({ facts, notices = [] }: Context, layout: Layout, settled: boolean): string | undefined {
  const { masterService: service, outsiders, failedCreate } = facts;
  const isAsked = service === undefined || Object.keys(service.requests).length > 0 || isRunning(service.restoration);
  const warning = notices.find(({ reason }) => UNSAFE.has(reason));
  const cordoned = layout.pods.find(({ pod }) => pod.nodeGoing);
  const waits: readonly (readonly [boolean, string])[] = [
    [isMixed(layout), "finish the rollout"],
    [cordoned !== undefined, `drain or uncordon node ${cordoned?.node}`],
    [warning !== undefined, `remove the cause of the warning ${warning?.reason}`],
    [failedCreate !== undefined, "let the workload create pods again"],
    [settled && (isAsked || outsiders.length > 0 || masterMayBeChanging(facts)), "wait for the change of master"],
  ];
  const first = waits.find(([applies]) => applies);
  return first && `${first[1]}. Until then redis-ha moves no pod`;
}

export function backOff({ masterService, wallTime }: GroupFacts): string | undefined {
  const { times = [], tries = 0 } = masterService?.moves ?? {};
  const isWithin = (at: number | undefined, ms: number): boolean => at !== undefined && Math.abs(wallTime - at) < ms;
  const { first, factor, most } = SPREAD.backOffMs;
  const waitMs = Math.min(most, first * factor ** (tries - 1));
  if (tries > 0 && isWithin(times[0], waitMs)) return ADVICE.checkAffinity(waitMs).text;
  if (isWithin(times[SPREAD.limit.moves - 1], SPREAD.limit.withinMs)) return ADVICE.findCrowder(SPREAD.limit.moves).text;
  return undefined;
}

/** The archive and a refused write have Events of their own. */
function noticeOf({ risks }: Survival): Notice | undefined {
  const own = risks.filter(({ kind }) => kind !== "archive" && kind !== "route");
  const risk = own.find(({ level }) => level === "warning") ?? own[0];
  return risk && { reason: REASON_OF[risk.level], message: withHelp(risk.message, risk.help) };
}
