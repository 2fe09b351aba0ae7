/**
 * Computes the state, the member counts and the lag of a group from its `GroupView`. Uses the same functions as the
 * policies to find the master and the needed majority. Pure.
 */

import { keepsMasterless } from "../../model/archive/states.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { majority, monitoring, redisMembers, redisUp, sentinelMembers, sentinelsUp } from "../../model/members.ts";
import type { Notice } from "../../model/plan.ts";
import { HALTED, isClaim, REASON, WARNING } from "../../model/reasons.ts";
import type { GroupState, GroupSummary } from "../../model/status/status.ts";
import { refusalOf, type Writes } from "../../model/status/writes.ts";
import { runningWork } from "../decide/diagnosis/long-work.ts";
import { type FoundMaster, findMaster } from "../decide/find-master.ts";
import type { GroupView } from "../observe/source.ts";
import { intendedOf, servingPlainPod } from "./intended.ts";
import { lagOf } from "./member-status.ts";
import { passingOf, waitingForReplicas } from "./passing.ts";
import { unreachedMaster } from "./unreached.ts";
import { writesOf } from "./writes.ts";

/** The parts of a group's view that its status needs. */
export type Seen = Pick<
  GroupView,
  "group" | "plan" | "facts" | "at" | "halted" | "timelines" | "waitedUntil" | "standing" | "plainPod" | "workloadsWant"
>;

/** Whether the group is halted because redis-ha cannot manage it at all, for example because its Secret is missing. */
export const isBlocked = ({ halted }: Seen): boolean => halted !== undefined && HALTED.has(halted.reason);

/** The notices that stand now. A group without pods has no round that could end the notices about its former pods. */
export function noticesOf({ halted, plan, facts, standing = [] }: Seen): Notice[] {
  const hasPods = facts !== undefined && facts.members.length + (facts.lost?.length ?? 0) > 0;
  const planned = hasPods || facts?.failedCreate !== undefined ? (plan?.notices ?? []) : [];
  const ofObjects = standing.filter(({ message }) => message !== halted?.message);
  return [...(halted === undefined ? [] : [halted]), ...planned, ...ofObjects];
}

function warningsOf(seen: Seen): Pick<GroupSummary, "warnings"> {
  const reasons = new Set(noticesOf(seen).flatMap(({ reason }) => (WARNING.has(reason) ? [reason] : [])));
  return reasons.size === 0 ? {} : { warnings: [...reasons].sort() };
}

/** The short status of one group, for metrics and for lists of all groups. */
export function groupSummary(seen: Seen): GroupSummary {
  const { group, facts } = seen;
  if (facts === undefined) {
    return {
      ...group,
      state: isBlocked(seen) ? "halted" : "unknown",
      redis: { up: 0, all: 0, attached: 0 },
      sentinels: { up: 0, all: 0, watching: 0, needed: 0 },
      ...(isBlocked(seen) && stillServing(seen)),
      ...warningsOf(seen),
    };
  }
  const found = findMaster(facts);
  const survival = isBlocked(seen) ? undefined : seen.plan?.memory.survival;
  // The facts of a blocked group are old, and a halt needs a person whatever else goes on.
  const intended = isHalted(seen, facts, found) ? undefined : intendedOf(facts, seen.plan, seen.workloadsWant);
  const expectsNoMaster = intended?.condition === "left" || intended?.condition === "stopped";
  const passing = isHalted(seen, facts, found) || expectsNoMaster ? undefined : passingOf(facts, seen.plan, found);
  const isLate = passing?.lateMaster !== undefined;
  const unreached = isHalted(seen, facts, found) || isLate || intended ? undefined : unreachedMaster(facts, found);
  const mayHaveMaster = isLate || unreached !== undefined;
  const writes =
    isBlocked(seen) || mayHaveMaster ? undefined : waitingForReplicas(writesOf(facts, seen.plan, intended, seen.at), passing);
  return {
    ...group,
    state: mayHaveMaster ? "degraded" : stateOf(seen, facts, found, writes),
    readAt: facts.at,
    ...masterOf(facts, found),
    redis: {
      up: redisUp(facts).length,
      all: redisMembers(facts).length,
      attached: redisUp(facts).filter(({ redis }) => redis.role === "replica" && redis.linkUp).length,
    },
    sentinels: {
      up: sentinelsUp(facts).length,
      all: sentinelMembers(facts).length,
      watching: monitoring(facts).length,
      needed: majority(facts),
    },
    ...largestLag(facts, found),
    ...modeOf(facts),
    ...workOf(seen, facts),
    ...(survival === undefined ? {} : { survival }),
    ...(writes === undefined ? {} : { writes }),
    ...(intended === undefined ? {} : { intended }),
    ...(isHalted(seen, facts, found) && found.kind !== "confirmed" && stillServing(seen)),
    ...(unreached === undefined ? passing && { passing } : { unreached }),
    ...warningsOf(seen),
  };
}

/** A halted adoption is no outage, as long as the plain Redis has the clients. */
function stillServing({ facts, plainPod }: Seen): Pick<GroupSummary, "stillServing"> {
  const record = facts?.masterService?.record;
  if (record !== undefined && !isClaim(record)) return {};
  const pod = (facts && servingPlainPod(facts)) ?? plainPod;
  return pod === undefined ? {} : { stillServing: pod };
}

/**
 * A group is halted if redis-ha cannot manage it at all, or if the leader (the Lease holder) has halted it. The other
 * pods of the handlers read the leader's decision from the master Service.
 */
function isHalted(seen: Seen, facts: GroupFacts, found: FoundMaster): boolean {
  const byLeader = !facts.leading && facts.masterService?.halted !== undefined && found.kind !== "confirmed";
  return isBlocked(seen) || byLeader || seen.plan?.state === "halted";
}

const DEGRADING: readonly string[] = [
  REASON.WritesAtReplica,
  REASON.AccessWidened,
  REASON.PasswordSetAtRunTime,
  REASON.ReturningToClaim,
  REASON.ClaimOutdated,
];

function stateOf(seen: Seen, facts: GroupFacts, found: FoundMaster, writes: Writes | undefined): GroupState {
  if (isHalted(seen, facts, found)) return "halted";
  const state = seen.plan?.state ?? "unknown";
  const needsOwner = seen.plan?.notices.some(({ reason }) => DEGRADING.includes(reason)) === true;
  // The plan's state stays "ok", because the upkeep that waits for it, such as a change of users, works on a full server.
  return state === "ok" && (refusalOf(writes) !== undefined || needsOwner) ? "degraded" : state;
}

/** Returns the confirmed master. Omits `since` unless the master record names that pod and is not a claim. */
function masterOf({ masterService }: GroupFacts, found: FoundMaster): Pick<GroupSummary, "master" | "since"> {
  if (found.kind !== "confirmed") return {};
  const { name, uid } = found.member.pod;
  const record = masterService?.record;
  return { master: name, ...(record?.uid === uid && !isClaim(record) ? { since: record.since } : {}) };
}

function workOf(seen: Seen, facts: GroupFacts): Pick<GroupSummary, "work"> {
  if (seen.plan === undefined || isBlocked(seen) || facts.members.length === 0) return {};
  const work = [...runningWork(seen.plan.memory, facts.at).values()];
  return work.length === 0 ? {} : { work };
}

function modeOf({ masterService }: GroupFacts): Pick<GroupSummary, "mode"> {
  const restoration = masterService?.restoration;
  return keepsMasterless(restoration) ? { mode: restoration?.step === "following" ? "following" : "restoring" } : {};
}

function largestLag(facts: GroupFacts, found: FoundMaster): Pick<GroupSummary, "lagBytes" | "lagSeconds"> {
  const lags = redisMembers(facts).flatMap((member) => lagOf(member, found) ?? []);
  if (lags.length === 0) return {};
  return {
    lagBytes: Math.max(...lags.map(({ lagBytes }) => lagBytes)),
    lagSeconds: Math.max(...lags.map(({ lagSeconds }) => lagSeconds)),
  };
}
