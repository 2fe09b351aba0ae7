/**
 * Makes the sentinels watch the right master with the right settings, and removes their dead peers. Gives each sentinel
 * a slot, which is a number that determines its identity. A replacement pod reuses the freed slot. The settings come
 * from the annotations of the newest Redis pod.
 */

import type { Address, GroupFacts, MemberFact, Monitored, PeerSeen, PodFact, SentinelUp } from "../../../model/facts.ts";
import {
  livingMajority,
  type MonitoringMember,
  monitoring,
  nameOf,
  sameAddress,
  sentinelElecting,
  sentinelMembers,
  sentinelsThatRan,
  sentinelsUp,
} from "../../../model/members.ts";
import type { Action, SentinelSettings } from "../../../model/plan.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { usesHello } from "../../../model/servers/announcement.ts";
import { listed } from "../../../model/text/short.ts";
import { GUARD, SENTINELS } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { quorumFor, wantedSettings } from "../rules/sentinel-settings.ts";
import { awaitedBeforeVoting, idleSentinels, mayOutvote } from "./new-voters.ts";
import { knowsReplicas, lastResetAt, resetOf, withResets } from "./resets.ts";

/** Gives each new sentinel the lowest slot that no living pod has. */
export const slots: Policy = ({ facts, memory }): Step => {
  if (!facts.leading) return NOTHING;
  const members = sentinelMembers(facts);
  // Remember recently assigned slots, because the watch may not show them yet. Otherwise two pods could get the same
  // slot, and so the same identity.
  const given = new Map([...memory.slotsGiven].filter(([, { at }]) => facts.at - at < SENTINELS.slotSeenMs));
  const taken = new Set(members.flatMap(({ pod }) => pod.slot ?? given.get(pod.uid)?.slot ?? []));
  const actions: Action[] = [];
  const give = (pod: PodFact): void => {
    let slot = 0;
    while (taken.has(slot)) slot += 1;
    taken.add(slot);
    given.set(pod.uid, { slot, at: facts.at });
    actions.push({ kind: "give-slot", pod, slot });
  };
  for (const pod of withDuplicateSlot(members)) if (!given.has(pod.uid)) give(pod);
  const waiting = members
    .filter(({ pod }) => pod.slot === undefined && !given.has(pod.uid) && !pod.terminating)
    .sort((a, b) => a.pod.createdAt - b.pod.createdAt || (a.pod.name < b.pod.name ? -1 : 1));
  for (const { pod } of waiting) {
    // In a roll-out or a replacement, an old pod is about to end and free its slot. Unless another slot is free, the
    // new pod waits for that slot. The wait ends SENTINELS.slotMs after the new pod was created.
    // A pod with only a sentinel is not Ready while it waits, so a roll-out would delete no old pod for it.
    const going = (one: MemberFact): boolean =>
      one.pod.slot !== undefined &&
      (one.pod.terminating || (pod.hasRedis && one.pod.revision !== pod.revision)) &&
      one.pod.role === pod.role;
    const staying = members.filter((one) => !going(one) && !one.pod.terminating).length;
    // The sentinels still count a pod that has just ended, which shows that the highest slot is free.
    const size = Math.max(staying, ...monitoring(facts).map(({ master }) => master.sentinels.length + 1));
    // A StatefulSet creates no surge pods: the predecessor of its pod is gone.
    const mayBeSurge = pod.ofStatefulSet !== true && members.some(going);
    if (mayBeSurge && facts.wallTime - pod.createdAt < SENTINELS.slotMs && !hasGap(taken, size)) continue;
    give(pod);
  }
  return { actions, memory: { slotsGiven: given } };
};

/**
 * Pods that have the same slot as an older pod. This happens if two processes of redis-ha give out a slot, each before
 * its watch shows the other's write.
 */
function withDuplicateSlot(members: readonly MemberFact[]): PodFact[] {
  const taken = new Set<number>();
  return [...members]
    .sort((a, b) => a.pod.createdAt - b.pod.createdAt || (a.pod.name < b.pod.name ? -1 : 1))
    .flatMap(({ pod }) => {
      // A pod of a lost node can return while it is being deleted. Its replacement keeps the slot.
      if (pod.slot === undefined || pod.terminating) return [];
      if (taken.has(pod.slot)) return [pod];
      taken.add(pod.slot);
      return [];
    });
}

/**
 * Restarts a sentinel that has the same identity as an older sentinel, because their peers count both as one voter.
 * `slots` has already given the younger sentinel another slot. After the restart, its boot script uses the identity of
 * that slot.
 */
export const identity: Policy = (context): Step => {
  const { facts, memory } = context;
  if (!facts.leading || facts.at - memory.sentinelRestartedAt < SENTINELS.restartMs) return NOTHING;
  if (!sentinelsAgree(context)) return NOTHING;
  const slotOfIdentity = new Map<string, number | undefined>();
  const withDuplicateId = sentinelsUp(facts)
    .toSorted((a, b) => a.member.pod.createdAt - b.member.pod.createdAt || (a.member.pod.name < b.member.pod.name ? -1 : 1))
    .filter(({ member, sentinel }) => {
      const slot = slotOfIdentity.get(sentinel.myId);
      if (slot !== undefined) return member.pod.slot !== undefined && member.pod.slot !== slot;
      slotOfIdentity.set(sentinel.myId, member.pod.slot);
      return false;
    });
  const duplicate = withDuplicateId[0];
  if (duplicate === undefined) return NOTHING;
  const message = `sentinel ${duplicate.member.pod.name} has the same identity as another sentinel. redis-ha restarts it with the group's sentinel ID number ${duplicate.member.pod.slot}`;
  return restartSentinel(facts, duplicate.member, message);
};

export const restartSentinel = (facts: GroupFacts, member: MemberFact, message: string): Step => ({
  actions: [{ kind: "restart-sentinel", member }],
  notices: [{ reason: REASON.SentinelConfigured, message }],
  memory: { sentinelRestartedAt: facts.at },
});

/**
 * Whether the slot numbers have a gap that a new pod can fill at once. `size` is the expected number of sentinels.
 * Example: with slots 0 and 2 taken, slot 1 is a gap. With 0 and 1 taken and a size of 3, slot 2 is a gap.
 */
function hasGap(taken: ReadonlySet<number>, size: number): boolean {
  const highest = Math.max(size, ...[...taken].map((slot) => slot + 1));
  for (let slot = 0; slot < highest; slot += 1) if (!taken.has(slot)) return true;
  return false;
}

/**
 * Configures the sentinels. A sentinel that watches no master gets SENTINEL MONITOR. A sentinel that watches another
 * master gets a hello message or MONITOR. A sentinel with wrong settings gets SENTINEL SET.
 */
export const sentinels: Policy = ({ facts, found, memory }): Step => {
  if (found.kind === "none" || !facts.leading || sentinelElecting(facts)) return NOTHING;
  if (found.kind === "named") return { actions: watchLostMaster(facts, found) };
  if (found.member.pod.orphan) return NOTHING;
  const wanted = wantedSettings(facts);
  const answersForMs = facts.at - (memory.confirmedSince ?? facts.at);
  const withoutVote = mayOutvote(facts, found.address);
  const actions: Action[] = [];
  for (const { member, sentinel } of sentinelsUp(facts)) {
    if (withoutVote.includes(member)) continue;
    const master = sentinel.master;
    if (master === undefined) {
      actions.push({ kind: "monitor", member, master: found.address, settings: wanted, replace: false });
    } else if (!sameAddress(master.address, found.address)) {
      // A sentinel accepts a hello message (act/hello.ts) only from a known peer, and only with a higher epoch than its
      // own. If it would ignore the message, it needs SENTINEL REMOVE and SENTINEL MONITOR.
      const ignoresHello = master.sentinels.length === 0 || master.configEpoch >= found.epoch;
      // If redis-ha sends no hello, wait for the hellos of the peers, which come every 2 s,
      // and use MONITOR only if those have had no effect.
      if (!ignoresHello && !usesHello(facts) && masterChangedRecently(facts)) continue;
      if (ignoresHello || !usesHello(facts))
        actions.push({ kind: "monitor", member, master: found.address, settings: wanted, replace: true });
      else actions.push({ kind: "hello", member, master: found.address, epoch: found.epoch });
    } else {
      const isSetByGuard = isExtendedByGuard(master, answersForMs) || isShortenedByGuard(master);
      const downAfterMs = isSetByGuard ? master.downAfterMs : wanted.downAfterMs;
      const settings = differing(master, { ...wanted, downAfterMs, quorum: quorumFor(facts, master, wanted) });
      const periods = {
        ...(differs(sentinel.pingPeriodMs, SENTINELS.pingMs) ? { pingPeriodMs: SENTINELS.pingMs } : {}),
        ...(differs(sentinel.infoPeriodMs, SENTINELS.infoMs) ? { infoPeriodMs: SENTINELS.infoMs } : {}),
        ...(differs(sentinel.askPeriodMs, SENTINELS.askMs) ? { askPeriodMs: SENTINELS.askMs } : {}),
      };
      const remove = otherNames(facts, sentinel.others);
      if (Object.keys(settings).length + Object.keys(periods).length + remove.length > 0)
        actions.push({ kind: "set-sentinel", member, settings, periods, ...(remove.length === 0 ? {} : { remove }) });
    }
  }
  if (withoutVote.length === 0) return { actions };
  const message = `some sentinels cannot reach the master ${nameOf(found.member)}. The sentinel of ${listed(withoutVote.map(nameOf))} gets no vote until its pod replicates from that master. Check the network between the pods`;
  return { actions, notices: [{ reason: REASON.WaitingForPods, message }] };
};

/** Makes new and outdated sentinels watch the lost master, so that they can vote in its failover. */
function watchLostMaster(
  facts: GroupFacts,
  { address: named, epoch }: { readonly address: Address; readonly epoch: number },
): Action[] {
  const record = facts.masterService?.record;
  // Ignore a master whose epoch is older than the record's. Its address may come from a stale configuration file.
  if (record === undefined || isClaim(record) || epoch < record.epoch) return [];
  if (!monitoring(facts).some(({ master }) => sameAddress(master.address, named))) return [];
  // Send the newer epoch to outdated sentinels. After an outage their peers cannot, because the addresses have changed.
  const outdated = monitoring(facts).filter(
    ({ master }) => master.configEpoch < epoch && master.sentinels.length > 0 && !sameAddress(master.address, named),
  );
  const hellos = outdated.map(({ member }): Action => ({ kind: "hello", member, master: named, epoch }));
  return [...watchAll(facts, named), ...(usesHello(facts) ? hellos : [])];
}

/** Makes all sentinels that watch nothing watch the lost master, unless their votes could discard writes. */
export function watchAll(facts: GroupFacts, master: Address): Action[] {
  if (awaitedBeforeVoting(facts, master).length > 0) return [];
  const settings = wantedSettings(facts);
  return idleSentinels(facts).map((member) => ({ kind: "monitor", member, master, settings, replace: false }));
}

/**
 * Returns the group's old names in Sentinel, left over from a change of `master-name` (docs/design/security.md). They must be removed:
 * Sentinel holds a separate election for each name, and could promote a second master.
 */
function otherNames({ members }: GroupFacts, others: SentinelUp["others"] = []): string[] {
  return others.flatMap(({ name, ip }) => (members.some(({ pod }) => pod.ip === ip) ? name : []));
}

/**
 * Whether the guard (docs/guard.md) has raised down-after because the master was busy a moment ago. Do not lower it
 * yet: the sentinel may still be waiting for the master's reply, and would report the master as down.
 */
const isExtendedByGuard = ({ downAfterMs }: Monitored, answersForMs: number): boolean =>
  downAfterMs === GUARD.downAfterMs.busy && answersForMs < GUARD.restoreMs;

/**
 * Whether the guard has lowered down-after, and the sentinel still gets no answer from the master. That the master
 * answers redis-ha says nothing about the network between the pods, so the short value must stay until the failover.
 */
const isShortenedByGuard = ({ downAfterMs, unansweredMs = 0 }: Monitored): boolean =>
  downAfterMs === GUARD.downAfterMs.lost && unansweredMs >= GUARD.unansweredMs;

/** Whether one of a sentinel's periods must change. `has` is undefined on Redis 6.2, where they are fixed. */
const differs = (has: number | undefined, wanted: number): boolean => has !== undefined && has !== wanted;

/** Whether the change of master is so recent that the sentinels may still be announcing it to each other. */
function masterChangedRecently(facts: GroupFacts): boolean {
  const since = facts.masterService?.record?.since;
  return since !== undefined && facts.wallTime - Date.parse(since) < SENTINELS.helloSpreadMs;
}

function differing(has: Monitored, wanted: SentinelSettings): Partial<SentinelSettings> {
  return {
    ...(has.quorum === wanted.quorum ? {} : { quorum: wanted.quorum }),
    ...(has.downAfterMs === wanted.downAfterMs ? {} : { downAfterMs: wanted.downAfterMs }),
    ...(has.failoverTimeoutMs === wanted.failoverTimeoutMs ? {} : { failoverTimeoutMs: wanted.failoverTimeoutMs }),
    ...(has.parallelSyncs === wanted.parallelSyncs ? {} : { parallelSyncs: wanted.parallelSyncs }),
  };
}

/** The maximum number of dead peers to track in a group. The rest are tracked after resets have removed some. */
const MAX_DEAD = 500;

interface DeadEntry {
  readonly key: string;
  readonly listedBy: MonitoringMember;
  readonly peer: PeerSeen;
}

/**
 * Returns the peers that a sentinel still lists although they are gone. Either no living pod has the
 * address, or the sentinel at that address has a new identity.
 */
function deadEntries(facts: GroupFacts): DeadEntry[] {
  // A pod that cannot start may have got the address of a dead peer.
  const hasRun = ({ pod, sentinel, redis }: MemberFact): boolean => pod.started || (sentinel ?? redis)?.state !== "refused";
  const living = new Set(facts.members.filter((member) => !member.pod.ended && hasRun(member)).map(({ pod }) => pod.ip));
  const identities = new Map(sentinelsUp(facts).map(({ member, sentinel }) => [member.pod.ip, sentinel.myId]));
  const former = ({ ip, runId }: PeerSeen): boolean => runId !== "" && identities.has(ip) && identities.get(ip) !== runId;
  return monitoring(facts).flatMap((listedBy) =>
    listedBy.master.sentinels
      .filter((peer) => !living.has(peer.ip) || former(peer))
      .map((peer) => ({ key: `${listedBy.sentinel.myId} ${peer.runId || "-"} ${peer.ip}`, listedBy, peer })),
  );
}

/**
 * Resets sentinels that list dead peers, because Sentinel still counts those peers as voters (sentinel.c,
 * sentinelGetLeader). A sentinel cannot run a failover right after a reset. So this policy resets one sentinel at a
 * time, and only while all sentinels agree on a healthy master (`sentinelsAgree`).
 */
export const forget: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const dead = deadEntries(facts).slice(0, MAX_DEAD);
  const deadSince = new Map(dead.map(({ key }) => [key, memory.deadSince.get(key) ?? facts.at]));
  const remember = { memory: { deadSince } };
  if (found.kind !== "confirmed" || !facts.leading || !sentinelsAgree(context)) return { actions: [], ...remember };
  if (facts.at - lastResetAt(memory) < SENTINELS.resetMs) return { actions: [], ...remember };
  const old = dead.filter(({ key }) => facts.at - (deadSince.get(key) ?? facts.at) >= SENTINELS.deadPeerMs);
  const first = old[0];
  if (first === undefined) return { actions: [], ...remember };
  const { member } = first.listedBy;
  const ips = old.filter(({ listedBy }) => listedBy.member === member).map(({ peer }) => peer.ip);
  return {
    actions: [resetOf(facts, first.listedBy, ips)],
    notices: [
      {
        reason: REASON.SentinelGhostForgotten,
        message: `redis-ha resets sentinel ${member.pod.name}, which lists sentinels that no longer exist: ${listed([...new Set(ips)])}`,
      },
    ],
    memory: { deadSince, ...withResets(facts, memory, [member]) },
  };
};

function sentinelsAgree({ facts, found }: Context): boolean {
  const watching = monitoring(facts);
  if (found.kind !== "confirmed" || sentinelElecting(facts)) return false;
  const agreed = watching.filter(
    ({ master }) =>
      sameAddress(master.address, found.address) && !master.flags.some((flag) => flag === "s_down" || flag === "o_down"),
  );
  const knowAllReplicas = watching.every(({ master }) => knowsReplicas(facts, master));
  // Ignore sentinels that have never started, so that a Pending pod cannot delay the removal of dead peers for hours.
  // The removal is urgent: sentinels send the group's password to any pod that reuses a dead peer's address.
  const present = sentinelsThatRan(facts).filter(({ pod }) => pod.started);
  return (
    knowAllReplicas && agreed.length === watching.length && watching.length >= Math.max(present.length, livingMajority(facts))
  );
}
