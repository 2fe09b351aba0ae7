/**
 * Announces a promoted server without a hello message (docs/design/failover.md). The other replicas get the last
 * priority, and one sentinel gets SENTINEL FAILOVER. It "promotes" the server once more, and tells its peers with a new
 * epoch. The policy `priorities` restores the priorities.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { steadyNow } from "../../model/clock.ts";
import type { Address, MemberFact } from "../../model/facts.ts";
import { sameAddress } from "../../model/members.ts";
import { LAST_PRIORITY } from "../../model/servers/announcement.ts";
import { messageOf } from "../../model/text/error.ts";
import { SENTINELS } from "../../model/timing.ts";
import { failoverStateOf, WAIT_START } from "../observe/servers/replies.ts";
import { type Choice, choiceOf, type ReplicaSeen, replicasSeen } from "../observe/servers/sentinel-choice.ts";
import { LinkError } from "../redis/calls.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, NOT_LEADING, sentinelLink } from "./context.ts";
import { askVote } from "./votes.ts";

const POLL_MS = 15;
const PRIORITY = "replica-priority";
/** Sentinel's own periods, which cannot be changed before Redis 7. */
const FIXED = { pingPeriodMs: 1000, infoPeriodMs: 10_000 } as const;
/** The state that follows WAIT_START. In both, the sentinel has not chosen a replica yet (sentinel.c, sentinelFailoverStateStr). */
const SELECT = "select_slave";

/** One sentinel's view of the group. */
interface View {
  readonly member: MemberFact;
  readonly master: Address;
  readonly configEpoch: number;
  /** undefined: it leads no failover */
  readonly failoverState: string | undefined;
  readonly replicas: readonly ReplicaSeen[];
}

export interface NotAnnounced {
  readonly why: string;
  /**
   * - "unknown": no sentinel lists the server as a replica that it may promote.
   * - "outranked": each of them may choose another replica.
   * - "busy": a failover runs or has just ended, so the sentinels must be left alone.
   */
  readonly obstacle: "unknown" | "outranked" | "busy";
}

/** The server to announce, and the sentinels that may do it. */
export interface Announced {
  readonly sentinels: readonly MemberFact[];
  readonly master: Address;
  /** higher than the epoch of the former master */
  readonly epoch: number;
}

/**
 * Returns undefined as soon as a sentinel has chosen the server. It publishes its choice about a second later, after
 * the next INFO. The server must be a master already.
 */
export async function announceByFailover(context: ActContext, announced: Announced): Promise<NotAnnounced | undefined> {
  // A new sentinel may lack the votes' epoch, and its failover must get a higher one.
  const raising = announced.sentinels.map((member) => askVote(context, member, announced.epoch, "0".repeat(40)));
  context.background(Promise.all(raising));
  const leader = await steer(context, announced, { withinMs: SENTINELS.steerMs, isPromoted: true });
  if ("why" in leader) return leader;
  if (!context.leading()) return { obstacle: "busy", why: NOT_LEADING };
  const { name } = leader.pod;
  const command = ["SENTINEL", "FAILOVER", context.links.masterName];
  const [answer] = (await sentinelLink(context, leader)?.all([command], SENTINELS.commandMs)) ?? [];
  // Without an answer the failover may have begun.
  if (answer instanceof Error && !(answer instanceof LinkError))
    return {
      obstacle: answer.message.startsWith("NOGOODSLAVE") ? "outranked" : "busy",
      why: `sentinel ${name}: ${messageOf(answer)}`,
    };
  const chosen = await untilChosen(context, leader, announced);
  if (sameAddress(chosen, announced.master)) return undefined;
  return { obstacle: "busy", why: `sentinel ${name} chose ${chosen?.ip ?? "no replica in time"}` };
}

/**
 * Makes a sentinel prefer a replica that is not promoted yet, so that a hand-over need not wait for it with paused
 * writes. Returns what prevents that, or undefined.
 */
export async function prepareAnnouncement(context: ActContext, announced: Announced): Promise<string | undefined> {
  const slowest = Math.max(...announced.sentinels.map((member) => periodsOf(member).infoPeriodMs));
  const leader = await steer(context, announced, { withinMs: slowest + SENTINELS.steerMs, isPromoted: false });
  return "why" in leader ? leader.why : undefined;
}

interface Patience {
  readonly withinMs: number;
  /** a master reports no priority, so the one that the sentinels have seen cannot change any more */
  readonly isPromoted: boolean;
}

/** Returns a sentinel whose failover would choose the server. */
async function steer(context: ActContext, announced: Announced, patience: Patience): Promise<MemberFact | NotAnnounced> {
  const sentinels = byLifetime(announced.sentinels, announced.master);
  setInfoPeriod(context, sentinels, SENTINELS.hurriedInfoMs);
  try {
    return await untilPreferred(context, { ...announced, sentinels }, patience);
  } finally {
    // This must precede the failover, which skips a replica whose INFO is older than three periods.
    setInfoPeriod(context, sentinels, SENTINELS.infoMs);
  }
}

async function untilPreferred(
  context: ActContext,
  { sentinels, master, epoch }: Announced,
  { withinMs, isPromoted }: Patience,
): Promise<MemberFact | NotAnnounced> {
  const deadline = performance.now() + withinMs;
  const lowering = new Set<string>();
  let asked = sentinels;
  while (context.leading()) {
    const views = (await Promise.all(asked.map((member) => readView(context, member)))).filter((view) => view !== undefined);
    // After the wait for a silent sentinel, the other answers are too old to begin a failover.
    const areFresh = views.length === asked.length;
    asked = views.map(({ member }) => member);
    if (views.some((view) => view.configEpoch >= epoch || (view.failoverState ?? WAIT_START) !== WAIT_START))
      return { obstacle: "busy", why: "a sentinel promotes a replica itself" };
    const choices = views.map((view) => ({ view, ...choiceIn(context, view, master) }));
    lowerRivals(context, choices, lowering);
    const ready = choices.find(({ view, isCertain }) => isCertain && view.failoverState === undefined);
    if (ready !== undefined && areFresh) return ready.view.member;
    const isLate = performance.now() > deadline;
    const isUnknown = choices.every(({ priority }) => priority === 0);
    if (isUnknown && (isPromoted || isLate)) return { obstacle: "unknown", why: "no sentinel knows it as an electable replica" };
    if (isLate) return { obstacle: "outranked", why: "each sentinel may choose another replica, or holds an election" };
    await sleep(POLL_MS);
  }
  return { obstacle: "busy", why: NOT_LEADING };
}

function choiceIn(context: ActContext, { member, replicas }: View, master: Address): Choice {
  const hasEnded = (address: Address): boolean => (context.links.redisLinkAt(address)?.state ?? "refused") === "refused";
  // Priorities are given back by the actions of earlier rounds.
  const unchangedMs = steadyNow() - context.facts.at;
  return choiceOf(replicas, master, { pingPeriodMs: periodsOf(member).pingPeriodMs, unchangedMs, hasEnded });
}

/**
 * Does not wait, because a rival may be silent.
 * @param lowering the IPs of the rivals that have the last priority, or are about to get it
 */
function lowerRivals(context: ActContext, choices: readonly Choice[], lowering: Set<string>): void {
  // The wanted replica may still have the last priority from an earlier change.
  const last = Math.max(LAST_PRIORITY, ...choices.map(({ priority }) => priority + 1));
  for (const rival of choices.flatMap(({ rivals }) => rivals)) {
    if (lowering.has(rival.ip)) continue;
    lowering.add(rival.ip);
    context.background(lowerPriority(context, rival, last).then((isLowered) => isLowered || lowering.delete(rival.ip)));
  }
}

/** The leader of the failover must outlive it. The new master's own sentinel is also the surest to reach that server. */
function byLifetime(sentinels: readonly MemberFact[], master: Address): MemberFact[] {
  const rank = ({ pod }: MemberFact): number => (pod.terminating ? 2 : pod.ip === master.ip ? 0 : 1);
  // A sentinel in TILT mode accepts the command, but does not act on it.
  return sentinels.filter(({ sentinel }) => sentinel?.state === "up" && !sentinel.tilt).sort((a, b) => rank(a) - rank(b));
}

function periodsOf({ sentinel }: MemberFact): { readonly pingPeriodMs: number; readonly infoPeriodMs: number } {
  return sentinel?.state === "up" ? { ...FIXED, ...sentinel } : FIXED;
}

/** Does not wait for the answers: later commands follow on the same connections. */
function setInfoPeriod(context: ActContext, sentinels: readonly MemberFact[], ms: number): void {
  const command = ["SENTINEL", "DEBUG", "info-period", String(ms)];
  context.background(Promise.all(sentinels.map((member) => sentinelLink(context, member)?.all([command]))));
}

/** Returns whether the server has the priority now. Leaves a priority of 0 alone, because such a server may lack data. */
async function lowerPriority(context: ActContext, address: Address, last: number): Promise<boolean> {
  const link = context.links.redisLinkAt(address);
  const [current] = (await link?.all([["CONFIG", "GET", PRIORITY]])) ?? [];
  if (link === undefined || !(Number(flatFields(current).get(PRIORITY)) > 0)) return false;
  const [answer] = await link.all([["CONFIG", "SET", PRIORITY, String(last)]]);
  return !(answer instanceof Error);
}

async function readView(context: ActContext, member: MemberFact): Promise<View | undefined> {
  const name = context.links.masterName;
  const commands = ["MASTER", "REPLICAS"].map((word) => ["SENTINEL", word, name]);
  const [master, replicas] = (await sentinelLink(context, member)?.all(commands, SENTINELS.helloAnswerMs)) ?? [];
  if (!Array.isArray(master) || !Array.isArray(replicas)) return undefined;
  const fields = flatFields(master);
  return {
    member,
    master: { ip: fields.get("ip") ?? "", port: Number(fields.get("port")) },
    configEpoch: Number(fields.get("config-epoch")),
    failoverState: failoverStateOf(fields),
    replicas: replicasSeen(replicas),
  };
}

/** Returns the server that the sentinel's failover has chosen, or undefined if it was aborted or is late. */
async function untilChosen(context: ActContext, leader: MemberFact, { epoch }: Announced): Promise<Address | undefined> {
  const deadline = performance.now() + SENTINELS.steerMs;
  while (performance.now() < deadline) {
    await sleep(POLL_MS);
    const view = await readView(context, leader);
    if (view === undefined || view.failoverState === WAIT_START || view.failoverState === SELECT) continue;
    if (view.failoverState === undefined) return view.configEpoch >= epoch ? view.master : undefined;
    return view.replicas.find(({ flags }) => flags.includes("promoted"));
  }
  return undefined;
}
