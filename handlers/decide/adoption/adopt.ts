/**
 * An adoption starts when a user adds `redis-ha.io/cluster` to a workload that runs a plain Redis (without redis-ha).
 * The new pod copies the data and takes over without loss. Until then, its readiness gate keeps the roll-out from
 * deleting the old pod. A release does the reverse after the user removes the annotation.
 */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { Address, GroupFacts, MasterRecord, MemberFact, OutsiderFact, RedisUp } from "../../../model/facts.ts";
import {
  addressOf,
  hasReplid,
  highestEpoch,
  nameOf,
  type RedisMember,
  redisMembers,
  redisUp,
  sameAddress,
  sentinelMembers,
} from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { isClaim, REASON } from "../../../model/reasons.ts";
import { hasCaughtUp } from "../../../model/servers/caught-up.ts";
import { dataState, hasCopy } from "../../../model/servers/data-state.ts";
import { plural } from "../../../model/text/plural.ts";
import { listed } from "../../../model/text/short.ts";
import { LAG } from "../../../model/timing.ts";
import { isSibling } from "../../../model/volumes/pool.ts";
import { areOfOneStatefulSet } from "../../../model/workloads/stateful-set.ts";
import { followersOf, withinMemory } from "../full-syncs/in-adoption.ts";
import { type Context, NOTHING, type Policy, type Step, waiting } from "../policy.ts";
import { toChoose } from "../promotion/choice.ts";
import { withFirstData } from "../recovery/first-data.ts";
import { plainCandidate } from "../recovery/first-data-sources.ts";
import { isLeftOver, knownPool, newestClaim, plainPodIsCurrent } from "../recovery/newest-claim.ts";
import { isHeld } from "../rules/hold.ts";
import { pendingHandover, proxiesAreReady } from "../switchover/proxies.ts";
import { heldBackByRehearsal } from "../switchover/rehearsal.ts";
import { afterWorkers } from "../switchover/workers.ts";
import { beforeAdoption, carryOver } from "./carry-over.ts";
import { unlessEmptied } from "./emptied-source.ts";
import { waitForServices } from "./left-out-services.ts";
import { waitForLogin, wouldLockOut } from "./plain-login.ts";
import { adopter, comparedMember, comparedOutsider, heir } from "./server-pair.ts";

/**
 * The policies `bootstrap` and `recover` report this message until the handlers have looked for outsiders. An outsider
 * is a pod of the same workload that runs a plain Redis, and it may have data.
 */
export const CHECKS_OUTSIDERS = "no pod of the group has data. redis-ha checks whether a pod that runs without redis-ha has data";

/**
 * Copies the data of a plain Redis (a Redis of the same workload that runs without redis-ha). Runs before `bootstrap`
 * and stops the round, so that no other pod becomes the first master meanwhile.
 */
export const adopt: Policy = ({ facts, found, memory }): Step => {
  const record = facts.masterService?.record;
  if (!facts.leading || facts.masterService === undefined || facts.outsiders.length === 0) return NOTHING;
  if (found.kind === "confirmed" || (record !== undefined && !isClaim(record) && !abandoned(facts, record))) return NOTHING;
  if (facts.settings.adoption === "start-empty" && (record === undefined || isClaim(record))) return NOTHING;
  const [first, ...rivals] = separateMasters(facts);
  if (first !== undefined && rivals.length > 0) return waitForOneMaster(facts, first, rivals);
  const source = first ?? predecessor(facts);
  if (source === undefined) return NOTHING;
  const context = { facts, found, memory };
  return unlessEmptied(context, source, (copies) => adoptFrom(context, source, copies));
};

/** @param copies the UIDs of the pods whose data is known to be only a copy of the source */
function adoptFrom(context: Context, source: OutsiderFact, copies: readonly string[]): Step {
  const { facts } = context;
  if (source.redis.state === "unknown") return { actions: [], state: "waiting", stop: true };
  if (source.redis.state !== "up") return waitForLogin(facts, source);
  const lockOut = wouldLockOut(facts, source);
  if (lockOut !== undefined) return lockOut;
  // Never overwrite data of the group that did not come from the outsider. A group with its own data can reach this
  // point if its master Service, which holds the master record, was deleted.
  const plain = source.redis;
  const own = redisUp(facts).filter(
    ({ member, redis }) =>
      !member.pod.orphan &&
      hasOwnData(facts, redis) &&
      !hasHistoryOf(redis, plain) &&
      !(redis.role === "replica" && copies.includes(member.pod.uid)) &&
      !isLeftOver(facts, { member, redis }) &&
      !wasReplica(facts, { member, redis }, source),
  );
  if (own.length > 0 && facts.pool === "unread") return { actions: [], state: "waiting", stop: true };
  if (own.length > 0 && isUnused(plain)) return NOTHING;
  if (own.length > 0) return waitForChoice(facts, source, own);
  const judged = { ...context, memory: { ...context.memory, adopter: probedAdopter(context, source) } };
  const step = withinMemory(judged, source, plain, () => copyAndTakeOver(judged, source, plain));
  return { ...step, memory: { ...step.memory, adopter: judged.memory.adopter } };
}

/** A server passes its readiness probe until it is given a master (docker/boot/ready), and the kubelet keeps that success for a while. */
function probedAdopter({ facts, memory }: Context, source: OutsiderFact): Memory["adopter"] {
  const { member, redis } = followersOf(facts, source).find((one) => one.redis.loading) ?? adopter(facts) ?? {};
  if (member?.pod.verdictMs === undefined || redis === undefined || !sameAddress(redis.master, source.address)) return undefined;
  return memory.adopter?.runId === redis.runId
    ? memory.adopter
    : { runId: redis.runId, judgedAt: facts.at + member.pod.verdictMs };
}

/** Whether a plain Redis has no keys, and shows no sign that it ever had any. A queue that is worked off shows one. */
function isUnused({ keys, copyLoad }: RedisUp): boolean {
  const { changes = 0, loadedKeys = 0, lastFork } = copyLoad ?? {};
  return keys === 0 && changes === 0 && loadedKeys === 0 && lastFork === undefined;
}

/** The steps of an adoption whose source is certain: copy the data, compare the servers, and hand over. */
function copyAndTakeOver({ facts, found, memory }: Context, source: OutsiderFact, plain: RedisUp): Step {
  // No second pod may begin a copy meanwhile, because that costs the source another fork.
  const loading = followersOf(facts, source).find(({ redis }) => redis.loading);
  if (loading !== undefined)
    return waiting(REASON.Adopting, `${nameOf(loading.member)} loads the data of ${source.pod}, which keeps serving`);
  // If an interrupted adoption left this pod as a master, it must copy the data again, because the clients still write
  // to the outsider.
  const successor = adopter(facts);
  const to = successor === undefined ? undefined : addressOf(successor.member);
  if (successor === undefined || to === undefined)
    return waiting(REASON.Adopting, `no pod of the group answers yet. Clients still use ${source.pod}`);
  const isCopied = hasCopy(successor.redis, source.address);
  const preparation = beforeAdoption(facts, comparedOutsider(source, plain), comparedMember(successor), isCopied);
  if (preparation !== undefined) return preparation;
  if (!isCopied) {
    const message = `${nameOf(successor.member)} copies the data of ${source.pod}, which runs without redis-ha`;
    const promoteSource = plain.role === "replica" ? { promoteSource: true } : {};
    const step = waiting(REASON.Adopting, message);
    if (sameAddress(successor.redis.master, source.address)) return step;
    const copy = { kind: "copy" as const, from: source.address, to, message, ...promoteSource };
    return withFirstData({ facts, found, memory }, plainCandidate(facts, source, plain), { ...step, actions: [copy] });
  }
  // The roll-out deletes the plain pod right after the hand-over, and with it the only complete files.
  if (dataState(successor.redis) !== "on-disk")
    return waiting(REASON.Adopting, `${nameOf(successor.member)} writes its append-only file, while ${source.pod} keeps serving`);
  const forServices = waitForServices(facts, source.pod);
  if (forServices !== undefined) return forServices;
  if (successor.member.pod.unready || facts.at < (memory.adopter?.judgedAt ?? 0))
    return waiting(REASON.Adopting, `${nameOf(successor.member)} must pass its probes, while ${source.pod} keeps serving`);
  // A hand-over pauses writes. Do not start it while the replica is far behind, or right after a failed try.
  const isBehind = hasCaughtUp(memory.offsets, successor.redis, plain) !== true;
  if (isBehind || facts.at < memory.handoverNotBefore) return { actions: [], state: "waiting", stop: true };
  const handoverWanted = pendingHandover(memory, "adoption", facts.at);
  const held = heldBackByRehearsal(facts, undefined, handoverWanted);
  if (held !== undefined) return { actions: [], state: "handover", stop: true, memory: { handoverWanted: held.handoverWanted } };
  if (!proxiesAreReady({ facts }, undefined, handoverWanted))
    return { actions: [], state: "handover", stop: true, memory: { handoverWanted } };
  return afterWorkers({ address: source.address, redis: plain }, handoverWanted, facts.at, {
    actions: [{ kind: "adopt", member: successor.member, outsider: source, epoch: highestEpoch(facts) }],
    state: "handover",
    stop: true,
  });
}

/**
 * The outsiders in the group's StatefulSet that are masters with data, and did not get it from each other. The first
 * pod of the StatefulSet comes first.
 */
function separateMasters({ outsiders, members }: GroupFacts): OutsiderFact[] {
  const masters = outsiders
    .filter(({ pod }) => members.some((member) => areOfOneStatefulSet(member.pod.name, pod)))
    .sort((a, b) => a.pod.length - b.pod.length || (a.pod < b.pod ? -1 : 1))
    .flatMap((one) =>
      one.redis.state === "up" && one.redis.role === "master" && one.redis.keys > 0 ? [{ one, redis: one.redis }] : [],
    );
  return masters
    .filter(({ redis }) => !masters.some((other) => other.redis !== redis && other.redis.replid2 === redis.replid))
    .map(({ one }) => one);
}

/**
 * Whether a pod of the group has only loaded the files that it wrote as a replica of `source`, before the roll-out
 * replaced it. An append-only file has no replication ID to prove that. But if another pod of the StatefulSet replicates
 * from `source`, the StatefulSet has one set of data.
 */
function wasReplica(facts: GroupFacts, { member, redis }: RedisMember, source: OutsiderFact): boolean {
  const plain = source.redis;
  if (facts.masterService?.record !== undefined || redis.role !== "replica" || plain.state !== "up") return false;
  const others = facts.outsiders.filter((one) => one !== source && areOfOneStatefulSet(one.pod, member.pod.name));
  return (
    areOfOneStatefulSet(source.pod, member.pod.name) &&
    others.some((one) => one.redis.state === "up" && one.redis.role === "replica" && hasHistoryOf(one.redis, plain))
  );
}

/** Asks the user which data to keep, because pods of a StatefulSet are masters with different data. */
function waitForOneMaster(facts: GroupFacts, first: OutsiderFact, rivals: readonly OutsiderFact[]): Step {
  const { ip, port } = first.address;
  const commands = rivals.map(({ pod }) => ADVICE.followOtherSource(serverOf(facts, pod), ip, port).text);
  return waiting(
    REASON.Adopting,
    `${listed([first, ...rivals].map(({ pod }) => pod))} run without redis-ha and have different data, but a group has one master. ` +
      `${ADVICE.countKeys(serverOf(facts, first.pod)).text}. ` +
      `To keep the data of ${first.pod} and discard that of all other pods, run: ${commands.join("; ")}. ${ADVICE.startEmpty(facts.group).text}`,
  );
}

/**
 * Whether only an outsider can still have the data: the recorded master had no volume, and no server of the group has
 * keys. This happens after an interrupted release, and if a new master crashes just after the adoption.
 * The same holds if a plain pod runs on the newest claim of a pool.
 */
function abandoned(facts: GroupFacts, record: MasterRecord): boolean {
  const members = redisMembers(facts);
  const isMasterGone = !members.some(({ pod }) => pod.uid === record.uid);
  if (isMasterGone && plainPodIsCurrent(facts) && !isSibling(newestClaim(facts))) return true;
  // After a release, the second Service of the group still has the record, which must not start a recovery.
  const isLeaving = members.every(({ pod }) => pod.terminating);
  if ((record.volume !== undefined && !isLeaving) || !mayBeOutside(members, record)) return false;
  const haveAllAnswered = members.length > 0 && members.every(({ redis }) => redis?.state === "up");
  return haveAllAnswered && !redisUp(facts).some(({ redis }) => redis.loading || hasOwnData(facts, redis));
}

/**
 * Whether an outsider can have newer data than the recorded master. True if that master's pod is gone. Also true if the
 * group has only one Redis pod, because a roll-out may not have deleted the outsider yet.
 */
export function mayBeOutside(redisPods: readonly Pick<MemberFact, "pod">[], record: MasterRecord): boolean {
  return redisPods.length === 1 || !redisPods.some(({ pod }) => pod.uid === record.uid);
}

/** Whether the data of `redis` was replicated from `source`, according to their replication IDs. */
const hasHistoryOf = (redis: RedisUp, source: RedisUp): boolean => source.replid !== "" && hasReplid(redis, source.replid);

/** Whether this server has keys that it is not copying from an outsider. */
export function hasOwnData({ outsiders }: Pick<GroupFacts, "outsiders">, redis: RedisUp): boolean {
  return redis.keys > 0 && !outsiders.some(({ address }) => redis.role === "replica" && sameAddress(redis.master, address));
}

/** Whether an outsider's data could be the best. Outsiders are searched only then, so nothing else may wait for that search. */
export const outsiderCouldWin = (facts: GroupFacts): boolean =>
  plainPodIsCurrent(facts) || !redisUp(facts).some(({ redis }) => hasOwnData(facts, redis));

/**
 * Finds the outsider to copy the data from: the oldest outsider that is a master or whose role is unknown. An
 * interrupted adoption or release can leave only replicas. The result is then the oldest outsider that has data but has
 * lost its master. If all masters answer, those with keys come first.
 */
function predecessor({ outsiders, members, masterService }: GroupFacts): OutsiderFact | undefined {
  const masters = outsiders.filter(({ redis }) => redis.state !== "up" || redis.role === "master");
  const ofGroup = ({ master }: RedisUp): boolean => members.some((member) => sameAddress(master, addressOf(member)));
  // Ignore the link state if the replica follows the group's last master: after a node failure, Redis reports the link
  // as up until `repl-timeout`. A replica that is syncing from a pod of the group also counts as having lost its
  // master, because that pod may have restarted empty.
  const hasLostMaster = (redis: RedisUp): boolean =>
    redis.master?.ip === masterService?.record?.ip || (!redis.linkUp && (!redis.syncing || ofGroup(redis)));
  const replicas = outsiders.filter(({ redis }) => redis.state === "up" && redis.keys > 0 && hasLostMaster(redis));
  const isEmpty = ({ redis }: OutsiderFact): number => Number(redis.state === "up" && redis.keys === 0);
  const known = masters.every(({ redis }) => redis.state === "up");
  return [...(masters.length > 0 ? masters : replicas)].sort(
    (a, b) => (known ? isEmpty(a) - isEmpty(b) : 0) || a.createdAt - b.createdAt,
  )[0];
}

/**
 * Hands the data over to an outsider after `redis-ha.io/cluster` was removed from the workload. Acts when all Redis
 * pods of the group are terminating and an outsider is running.
 */
export const release: Policy = ({ facts, found, memory }): Step => {
  if (!facts.leading || found.kind !== "confirmed" || !found.member.pod.terminating || facts.outsiders.length === 0)
    return NOTHING;
  if (redisMembers(facts).some(({ pod }) => !pod.terminating && !pod.orphan)) return NOTHING;
  const successor = heir(facts);
  if (successor === undefined || successor.redis.state !== "up") return NOTHING;
  const complete = {
    actions: [{ kind: "release" as const, member: found.member, outsider: successor }],
    state: "handover" as const,
    stop: true,
  };
  if (hasTakenOver(facts, successor.redis, found.redis)) return complete;
  if (hasCopy(successor.redis, found.address)) {
    // The master ends anyway, so a short lag is worth a pause.
    const early =
      hasCaughtUp(memory.offsets, successor.redis, found.redis, LAG.shortMs) !== true || facts.at < memory.handoverNotBefore;
    if (early) return { actions: [], state: "handover", stop: true };
    const handoverWanted = pendingHandover(memory, "release", facts.at);
    const held = heldBackByRehearsal(facts, found.member, handoverWanted);
    if (held !== undefined)
      return { actions: [], state: "handover", stop: true, memory: { handoverWanted: held.handoverWanted } };
    if (!proxiesAreReady({ facts }, found.member.pod, handoverWanted))
      return { actions: [], state: "handover", stop: true, memory: { handoverWanted } };
    const step = afterWorkers(found, handoverWanted, facts.at, complete);
    // A release never waits for the comparison, because the group's last pod is being deleted.
    const carry = carryOver(facts, comparedMember(found), comparedOutsider(successor, successor.redis));
    return { ...step, actions: [...carry, ...step.actions] };
  }
  return copyToHeir(found, successor, successor.redis);
};

/** Makes the plain Redis of a release copy the master's data, unless it has data of its own. */
export function copyToHeir(found: RedisMember & { readonly address: Address }, successor: OutsiderFact, plain: RedisUp): Step {
  // Beside a master on a sibling, the plain pod has loaded the older files of the original claim.
  const hasOwnKeys = plain.keys > 0 && !isSibling(found.member.pod.volume);
  if (plain.role === "master" && hasOwnKeys && !hasHistoryOf(plain, found.redis)) {
    const text =
      `${successor.pod}, which runs without redis-ha, has ${plural(plain.keys, "key that is", "keys that are")} not from ${nameOf(found.member)}. redis-ha does not overwrite them. ` +
      `To keep the data of ${found.member.pod.name}, run FLUSHALL on ${successor.pod} before ${found.member.pod.name} ends, or annotate the workload again`;
    return { actions: [], notices: [{ reason: REASON.Adopting, message: text }], state: "handover" };
  }
  const message = `${successor.pod}, which runs without redis-ha, copies the data of ${nameOf(found.member)}: the annotation was removed`;
  const actions = sameAddress(plain.master, found.address)
    ? []
    : [{ kind: "copy" as const, from: found.address, to: successor.address, message }];
  return { actions, notices: [{ reason: REASON.Adopting, message }], state: "handover", stop: true };
}

/**
 * Whether an interrupted release has promoted the outsider. Copying again would discard newer writes of clients.
 * The group's second Service keeps its record, so the old master's hold counts as proof too.
 */
const hasTakenOver = ({ masterService }: GroupFacts, plain: RedisUp, old: RedisUp): boolean =>
  (masterService?.record === undefined || isHeld(old)) &&
  plain.role === "master" &&
  hasHistoryOf(plain, old) &&
  plain.offset >= old.offset;

/** Asks the user which data to keep, because the outsider and pods of the group have different data. */
function waitForChoice(facts: GroupFacts, source: OutsiderFact, own: readonly RedisMember[]): Step {
  const step = waiting(
    REASON.Adopting,
    `${source.pod}, which runs without redis-ha, and ${listed(own.map(({ member }) => member.pod.name))} have different data. ` +
      `${ADVICE.countKeys(serverOf(facts, source.pod)).text}. Either choice discards the other data. ` +
      `${ADVICE.keepPlainData(facts.group, source.pod, knownPool(facts)?.siblings ?? []).text}. ` +
      `To keep the data of a pod of the group, run: ${toChoose(facts)}`,
  );
  // An interrupted adoption can leave a pod of the group as a second master. Demote that pod, but only if every
  // sentinel confirms that it monitors no master.
  const isUnwatched = sentinelMembers(facts).every(({ sentinel }) => sentinel?.state === "up" && sentinel.master === undefined);
  const unused = isUnwatched ? own.filter(({ redis }) => redis.role === "master") : [];
  return { ...step, actions: unused.map(({ member }) => ({ kind: "demote", member })) };
}
