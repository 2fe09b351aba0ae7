/** Runs the policies in order and returns the plan. No I/O, no clock, no randomness (law 3 in docs/architecture.md). */

import type { GroupFacts, MemberFact } from "../../model/facts.ts";
import { majorityAnswers, redisUp, sameAddress } from "../../model/members.ts";
import type { Memory } from "../../model/memory.ts";
import type { Action, Notice, Plan } from "../../model/plan.ts";
import { rememberOffsets } from "../../model/servers/caught-up.ts";
import { appendfsyncOf } from "../../model/servers/data-state.ts";
import { short } from "../../model/text/short.ts";
import { FAILOVER } from "../../model/timing.ts";
import { rememberCrashes } from "./failover/crash-loop.ts";
import { type FoundMaster, findMaster } from "./find-master.ts";
import { rememberLosses } from "./losses/assess.ts";
import { writesEndOf } from "./losses/marks.ts";
import { MASTER_POLICIES, UPKEEP_POLICIES } from "./order.ts";
import type { Context, Policy, Step } from "./policy.ts";
import { withDeferredAsLoading } from "./rules/deferred-load.ts";

/** Updates the memory with the current state of the master, before any policy runs. */
function remember(facts: GroupFacts, found: FoundMaster, memory: Memory): Memory {
  const leadingSince = facts.leading ? (memory.leadingSince ?? facts.at) : undefined;
  if (found.kind !== "confirmed")
    return {
      ...memory,
      leadingSince,
      confirmedSince: undefined,
      unlistedSince: undefined,
      lostAt: memory.lostAt ?? facts.at,
      ableToChoose: ableToChooseNow(facts, memory),
    };
  const { restart } = memory;
  const linked = redisUp(facts).filter(({ redis }) => redis.linkUp && sameAddress(redis.master, found.address)).length;
  const hasChanged = memory.master !== undefined && memory.master.uid !== found.member.pod.uid;
  return {
    ...memory,
    leadingSince,
    confirmedSince: memory.confirmedSince ?? facts.at,
    lostAt: undefined,
    lostFile: undefined,
    awaitsRestart: false,
    restart: restart?.runId === found.redis.runId && restart.count === found.redis.lastWrite?.count ? restart : undefined,
    ableToChoose: undefined,
    promotionsTried: 0,
    roleReturnedBy: memory.roleReturnedBy === found.redis.runId ? memory.roleReturnedBy : undefined,
    previous: sameAddress(memory.master?.address, found.address) ? memory.previous : (memory.master?.address ?? memory.previous),
    master: {
      uid: found.member.pod.uid,
      address: found.address,
      epoch: found.epoch,
      replid: found.redis.replid,
      runId: found.redis.runId,
      offset: found.redis.offset,
      writesEndAt: writesEndOf(found.redis),
      appendfsync: found.member.pod.hasNoVolumes ? undefined : appendfsyncOf(found.redis),
      seenAt: facts.at,
      mostReplicas: Math.max(linked, hasChanged ? 0 : (memory.master?.mostReplicas ?? 0)),
      changeBeganAt: hasChanged ? (memory.lostAt ?? facts.at) : memory.master?.changeBeganAt,
    },
  };
}

/**
 * Choosing a master needs answers from a majority of the sentinels and from one Redis (docs/design/data.md). This function tracks
 * when these answers began. A short gap does not reset that time, because a server may just be slow.
 */
function ableToChooseNow(facts: GroupFacts, { ableToChoose }: Memory): Memory["ableToChoose"] {
  if (!majorityAnswers(facts) || redisUp(facts).length === 0)
    return ableToChoose && { ...ableToChoose, missingSince: ableToChoose.missingSince ?? facts.at };
  const missingMs = facts.at - (ableToChoose?.missingSince ?? facts.at);
  const since = ableToChoose !== undefined && missingMs < FAILOVER.majorityGapMs ? ableToChoose.since : facts.at;
  return { since, missingSince: undefined };
}

/** Sorts the members by name, so that decisions do not depend on the order in which the pods were read. */
function byName(a: MemberFact, b: MemberFact): number {
  if (a.pod.name !== b.pod.name) return a.pod.name < b.pod.name ? -1 : 1;
  return a.pod.uid < b.pod.uid ? -1 : 1;
}

/** Returns the facts as all policies see them, and the master in them. */
function prepare(observed: GroupFacts): Pick<Context, "facts" | "found"> {
  const sorted: GroupFacts = { ...observed, members: [...observed.members].sort(byName) };
  const found = findMaster(sorted);
  const facts = found.kind === "confirmed" ? sorted : withDeferredAsLoading(sorted);
  return { facts, found: facts === sorted ? found : findMaster(facts) };
}

/** Returns the plan for one group: actions, notices and the new memory. */
export function decide(observed: GroupFacts, before: Memory): Plan {
  const { facts, found } = prepare(observed);
  const crashes = rememberCrashes(facts, before.crashes);
  const losses = rememberLosses(facts, found, before);
  let memory = remember(facts, found, { ...before, offsets: rememberOffsets(facts, before.offsets), crashes, losses });
  const actions: Action[] = [];
  const notices: Notice[] = [];
  let state: Plan["state"] | undefined;
  const take = (policy: Policy): Step => {
    const context: Context = { facts, found, memory, notices, state, planned: actions };
    const step = policy(context);
    actions.push(...step.actions);
    for (const notice of step.notices ?? []) notices.push({ ...notice, message: short(notice.message) });
    state ??= step.state;
    if (step.memory !== undefined) memory = { ...memory, ...step.memory };
    return step;
  };
  const stopped = MASTER_POLICIES.some(({ policy }) => take(policy).stop === true);
  for (const { policy, everyRound } of UPKEEP_POLICIES) if (everyRound || !stopped) take(policy);
  // A wait that no policy has renewed is over.
  if (memory.restoreWait !== undefined && memory.restoreWait === before.restoreWait)
    memory = { ...memory, restoreWait: undefined };
  return { actions, notices, state: state ?? "ok", memory };
}
