/**
 * Recognizes a claim that was deleted and created again, as a restore from a volume snapshot does. Its keys are the
 * user's, and no recovery may overwrite them without asking (docs/design/data.md).
 */
import type { ClaimFact, GroupFacts, MemberFact } from "../../../model/facts.ts";
import {
  couldChooseForMs,
  hasNeverReplicated,
  ownRedis,
  type RedisMember,
  redisMembers,
  redisUp,
} from "../../../model/members.ts";
import type { Action, Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { contentOf } from "../archive/content.ts";
import { isEmptied } from "../data/files.ts";
import { rankForRecovery } from "../data/rank.ts";
import { type Context, NOTHING, type Policy, type Step, waiting } from "../policy.ts";
import { knownPool, withoutOldClaims } from "./newest-claim.ts";
import { readyWhileWaiting } from "./ready-while-waiting.ts";

/** Records which claims run beside the master, and warns of a restored claim that the group would overwrite. */
export const joinedClaims: Policy = ({ facts, found }) => {
  if (found.kind !== "confirmed" || !facts.leading || facts.masterService === undefined) return NOTHING;
  // The write would make the patch of a hand-over fail with a conflict.
  return { actions: found.member.pod.terminating ? [] : recordNewPods(facts), notices: unusedRestore(facts) };
};

function recordNewPods(facts: GroupFacts): Action[] {
  const { joined = new Map<string, number>() } = facts.masterService ?? {};
  const added = redisUp(facts).flatMap(({ member: { pod } }): [string, number][] => {
    if (pod.volume === undefined || pod.createdAt <= (joined.get(pod.volume) ?? 0)) return [];
    // The clock of the handlers may be behind that of the API server.
    return [[pod.volume, Math.max(Math.ceil(facts.wallTime), pod.createdAt)]];
  });
  return added.length === 0 ? [] : [{ kind: "record-claims", joined: new Map([...joined, ...added]) }];
}

function unusedRestore(facts: GroupFacts): Notice[] {
  const replaced = knownPool(facts)?.replaced;
  if (replaced?.hasDataSource !== true || facts.members.some(({ pod }) => pod.volume === replaced.name)) return [];
  const message =
    `the PVC ${replaced.name} was restored while the group runs, and the next pod on it overwrites its data. ` +
    "To start from that data, scale the workload to 0 and back";
  return [{ reason: REASON.SourcePassedOver, message }];
}

/** Whether all running servers have only what they loaded at their start. Otherwise the group has not stopped. */
export function haveAllRestarted(members: readonly MemberFact[]): boolean {
  const servers = members.flatMap((member) => ownRedis(member) ?? []);
  return servers.length > 0 && servers.every(hasNeverReplicated);
}

interface Claims {
  /** those whose data did not come from the group */
  readonly replaced: readonly ClaimFact[];
  /** the names of those that have the group's own data */
  readonly own: readonly string[];
}

function claimsOf(facts: GroupFacts): Claims {
  const pool = knownPool(facts);
  if (pool?.hasPlainPod === true || !haveAllRestarted(facts.members)) return { replaced: [], own: [] };
  if (pool !== undefined && pool.siblings.length > 0)
    return { replaced: pool.replaced ? [pool.replaced] : [], own: pool.current };
  const { claims = [], masterService } = facts;
  const { record, joined = new Map<string, number>() } = masterService ?? {};
  // The master record is all that is known about a group that has not run since release 0.2.0.
  const lastUsed = new Map(joined);
  if (record?.volume !== undefined)
    lastUsed.set(record.volume, Math.max(Date.parse(record.since), joined.get(record.volume) ?? 0));
  // Without arguments, Math.min is Infinity: nothing is known about the other claims.
  const recordedSince = Math.min(...joined.values());
  const hasPod = (name: string): boolean => facts.members.some(({ pod }) => pod.volume === name);
  const isNew = ({ name, createdAt }: ClaimFact): boolean => createdAt > (lastUsed.get(name) ?? recordedSince);
  return {
    // A new claim under a new name matters only once it has a pod. It is mostly the empty one of a scale-up.
    replaced: claims.filter((claim) => isNew(claim) && (lastUsed.has(claim.name) || hasPod(claim.name))),
    own: claims.filter((claim) => !isNew(claim)).map(({ name }) => name),
  };
}

/** The data between which a person must choose, if claims were replaced. */
export interface Restored {
  /** the server with the best data among those that have loaded keys from a replaced claim */
  readonly server: RedisMember | undefined;
  /** the replaced claims that no server has loaded, and that are likely to have data */
  readonly unread: readonly string[];
  /** the server with the best of the group's own data */
  readonly ownServer: RedisMember | undefined;
  /** the claims with the group's own data */
  readonly ownClaims: readonly string[];
}

const serverOn = (facts: GroupFacts, claim: string): RedisMember | undefined =>
  redisUp(facts).find(({ member }) => member.pod.volume === claim);

/** Returns undefined if no replaced claim has keys, or is likely to. */
export function restoredOf(facts: GroupFacts): Restored | undefined {
  const { replaced, own } = claimsOf(facts);
  const loaded = replaced.flatMap(({ name }) => serverOn(facts, name) ?? []);
  // An interrupted restore from the archive also leaves keys on a new claim.
  const withKeys = loaded.filter((one) => one.redis.keys > 0 && contentOf(facts, one) !== "partial");
  // The original of a pool is replaced only by a person, who may have filled its volume. A StatefulSet replaces a deleted
  // claim by an empty one.
  const mayHaveData = ({ hasDataSource, isUnbound }: ClaimFact): boolean =>
    hasDataSource === true || (facts.pool !== undefined && isUnbound !== true);
  const unread = replaced.filter((claim) => serverOn(facts, claim.name) === undefined && mayHaveData(claim));
  if (withKeys.length === 0 && unread.length === 0) return undefined;
  const others = redisUp(facts).filter(({ member }) => !replaced.some(({ name }) => name === member.pod.volume));
  const [ownServer] = rankForRecovery(withoutOldClaims(facts, others), facts.masterService?.record);
  return {
    server: rankForRecovery(withKeys, undefined)[0],
    unread: unread.map(({ name }) => name),
    ownServer,
    ownClaims: own,
  };
}

/** Whether a restored claim and the group's own data both exist, so that one must overwrite the other. */
export function isRestoreDisputed(facts: GroupFacts): boolean {
  const restored = restoredOf(facts);
  if (restored === undefined) return false;
  const { server, ownClaims, ownServer } = restored;
  const hasOwnData = ownServer !== undefined && (ownServer.redis.keys > 0 || isEmptied(ownServer));
  return server === undefined || ownClaims.length > 0 || hasOwnData;
}

/** Waits until the servers show what the replaced claims have, and what the group has beside them. */
export function awaitReplacedClaims({ facts, memory }: Context): Step | undefined {
  const { replaced, own } = claimsOf(facts);
  if (replaced.length === 0 || couldChooseForMs(facts, memory) >= facts.settings.recoveryWaitMs) return undefined;
  const isCompared = restoredOf(facts) !== undefined;
  const members = redisMembers(facts).filter(({ pod }) => !pod.terminating && !pod.orphan);
  // A StatefulSet creates a pod only after the one before it is Ready. A pool gives a pod its claim after its creation.
  const mayGetPod = members.some(({ pod, redis }) => pod.ofStatefulSet === true || redis?.state !== "up");
  const awaited = [...replaced.map(({ name }) => name), ...(isCompared ? own : [])].filter(
    (name) => mayGetPod && serverOn(facts, name)?.redis.loading !== false,
  );
  if (awaited.length === 0) return undefined;
  const message =
    `the PVC ${listed(replaced.map(({ name }) => name))} was replaced, and may have restored data. ` +
    `redis-ha waits for a server on ${listed(awaited)} before it chooses a master`;
  return waiting(REASON.WaitingForPods, message, redisUp(facts).flatMap(readyWhileWaiting));
}
