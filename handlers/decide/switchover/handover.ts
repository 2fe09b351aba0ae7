/**
 * Replaces the master without losing a write: if its pod is being deleted, its container is being stopped, its node is
 * cordoned, it cannot save, it keeps crashing, its release is not ready, its Service cannot move to it, or a user
 * requests it (docs/architecture.md, "A planned change of master").
 */

import type { Address, GroupFacts, MemberFact, PodFact } from "../../../model/facts.ts";
import {
  addressOf,
  highestEpoch,
  isConnecting,
  type MonitoringMember,
  majority,
  missedAnswer,
  monitoring,
  nameOf,
  type RedisMember,
  redisMembers,
  redisUp,
  sameAddress,
  sentinelElecting,
  votingSentinels,
} from "../../../model/members.ts";
import type { WantedChange } from "../../../model/memory.ts";
import { ANNOTATION, REQUEST } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasCaughtUp } from "../../../model/servers/caught-up.ts";
import { dataState, hasCopy } from "../../../model/servers/data-state.ts";
import { listed } from "../../../model/text/short.ts";
import { FAILOVER, LAG } from "../../../model/timing.ts";
import { keepsCrashing } from "../failover/crash-loop.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { handoverCandidates, lacksData, newestRevision, priorityOf, rank } from "../promotion/successor.ts";
import { isEnding } from "../rules/stopping.ts";
import { pendingHandover, proxiesAreReady } from "./proxies.ts";
import { type HeldBack, heldBackByRehearsal } from "./rehearsal.ts";
import { replicaWithClients } from "./return-role.ts";
import { afterWorkers } from "./workers.ts";

/**
 * Returns a user's hand-over request from the master Service. Ignores the request if the master record names a pod
 * other than the confirmed master. The cached Service may then be stale, and show a request that was already handled.
 */
function request({ facts, found }: Context): string | undefined {
  const service = facts.masterService;
  return found.kind === "confirmed" && service?.record?.uid === found.member.pod.uid ? service.requests.handover : undefined;
}

/**
 * Returns the reason to replace the master, or undefined if it may stay. The text must not vary between rounds, because
 * a new text restarts the wait for kube-proxy (`pendingHandover` in proxies.ts).
 */
function cause(context: Context): string | undefined {
  const { found } = context;
  if (found.kind !== "confirmed") return undefined;
  const { pod } = found.member;
  const withClients = replicaWithClients(context)?.member.pod;
  if (withClients !== undefined) return `the master Service cannot be moved from ${withClients.name} to ${pod.name}`;
  if (pod.orphan) return `pod ${pod.name} was deleted by force while its redis still runs`;
  if (pod.terminating) return `pod ${pod.name} is being deleted`;
  if (isEnding(found.member)) return `the kubelet is stopping the Redis container of ${pod.name}`;
  if (request(context) !== undefined) return "a user requested a switchover";
  if (found.redis.cannotSave) return `${pod.name} can't save to its disk and refuses writes`;
  if (pod.nodeGoing) return `node ${pod.node ?? "?"} is cordoned or deleted`;
  if (keepsCrashing(context, found.member)) return `${pod.name} keeps crashing`;
  return isBadRelease(context, pod) ? NOT_READY : undefined;
}

const NOT_READY = "the master's pod is not ready, unlike a pod of the previous revision";

/** Such a pod wins a failover if it has the newest data. The role only moves to older pods, so it cannot go back and forth. */
function isBadRelease({ facts }: Context, master: PodFact): boolean {
  const isReadyAndOlder = ({ pod }: MemberFact): boolean =>
    !pod.unready && pod.inSync === true && pod.revision !== master.revision && pod.workload?.name === master.workload?.name;
  return master.unready === true && master.revision === newestRevision(facts) && redisMembers(facts).some(isReadyAndOlder);
}

/** The first replica that catches up gets the role, so one that is not ready may only compete with its like. */
function preferReady(replicas: readonly RedisMember[]): RedisMember[] {
  const ready = replicas.filter(({ member }) => !member.pod.unready);
  return ready.length > 0 ? ready : [...replicas];
}

/**
 * Narrows the candidates to the pod that the user requested. Returns an error message if that pod cannot take over.
 * Returns all candidates if no pod of the group was requested.
 */
function askedFor(context: Context, candidates: readonly RedisMember[]): RedisMember[] | string {
  const { facts } = context;
  const asked = request(context);
  const named = asked === undefined ? undefined : facts.members.find(({ pod }) => pod.name === asked);
  if (named === undefined) return [...candidates];
  const fit = candidates.filter(({ member }) => member === named);
  return fit.length > 0
    ? fit
    : `${nameOf(named)} can't take over: it is not in sync with the master, it is being deleted, or its priority is 0`;
}

/**
 * For `promotion: sentinel`: returns all replicas that Sentinel may promote, or an error message if one is not in sync.
 * All must be in sync, because Sentinel may choose any replica whose priority is not 0. Sentinel bases its choice on
 * INFO replies that can be 1 to 10 s old (docs/design/failover.md).
 * @param fit the replicas that redis-ha itself would promote. They lack files only if there is no other way
 */
function sentinelMayChoose(facts: GroupFacts, master: Address, fit: readonly RedisMember[]): RedisMember[] | string {
  const needsFiles = fit.some(({ redis }) => dataState(redis) === "on-disk");
  const others = redisMembers(facts).filter(
    (member) => !sameAddress(addressOf(member), master) && !member.pod.orphan && priorityOf(member) !== 0,
  );
  const up = redisUp(facts);
  const successors: RedisMember[] = [];
  for (const member of others) {
    // Skip a replica that is not running. Sentinel cannot connect to it, and so does not choose it.
    if (member.redis === undefined || member.redis.state === "refused") continue;
    const one = up.find((seen) => seen.member === member);
    if (one === undefined || !hasCopy(one.redis, master) || lacksData(facts, one, master))
      return `${nameOf(member)}, which Sentinel may choose, is not in sync`;
    if (needsFiles && dataState(one.redis) !== "on-disk")
      return `${nameOf(member)}, which Sentinel may choose, has not finished its first append-only file`;
    successors.push(one);
  }
  return rank(facts, successors, false);
}

/**
 * Puts the lagging replicas last. None is eligible if a pause of writes would be in vain, unless the master ends anyway:
 * only pauses then let a replica get the writes that would otherwise end with it.
 */
function worthAPause(
  { facts, memory }: Context,
  master: RedisMember,
  replicas: readonly RedisMember[],
): { eligible: RedisMember[]; lagging: RedisMember[] } {
  const lagging = replicas.filter(({ redis }) => hasCaughtUp(memory.offsets, redis, master.redis) === false);
  const close = replicas.filter((one) => !lagging.includes(one));
  const { terminating, orphan } = master.member.pod;
  const wouldSucceed = facts.settings.promotion === "sentinel" ? lagging.length === 0 : close.length > 0;
  return { eligible: wouldSucceed || terminating || orphan ? [...preferReady(close), ...lagging] : [], lagging };
}

/** Waits out a short lag without a word, and reports a longer one. */
function awaitCatchUp(context: Context, handoverWanted: WantedChange, lagging: readonly RedisMember[]): Step {
  const memory = { handoverWanted };
  if (context.facts.at - handoverWanted.since < LAG.shortMs) return { actions: [], state: "handover", memory };
  const names = listed(lagging.map(({ member }) => member.pod.name));
  const message = `${handoverWanted.cause}, but ${names} would not catch up in a pause of writes. Write less, or give the pods more CPU or network bandwidth`;
  return { ...impossible(context, message, request(context) !== undefined), memory };
}

/** Returns the replicas that may take over, or why the requested one may not. */
function fitSuccessors(
  context: Context,
  master: RedisMember & { address: Address },
  masterMayStay: boolean,
): RedisMember[] | string {
  const all = handoverCandidates(context.facts, master.address);
  const candidates = isEnding(master.member) ? all : askedFor(context, all);
  if (typeof candidates === "string" || !masterMayStay) return candidates;
  const isNoWorse = ({ unready }: PodFact): boolean => !unready || master.redis.cannotSave;
  return candidates.filter(({ member, redis }) => !member.pod.nodeGoing && !redis.cannotSave && isNoWorse(member.pod));
}

/** Returns the step that waits until the API server and kube-proxy can move the Service; undefined: they can. */
function awaitService(context: Context, master: MemberFact, handoverWanted: WantedChange): Step | undefined {
  const held = heldBackByRehearsal(context.facts, master, handoverWanted);
  if (held !== undefined) return holdBack(context, held);
  const areReady = proxiesAreReady(context, master.pod, handoverWanted, isEnding(master));
  return areReady ? undefined : { actions: [], state: "handover", memory: { handoverWanted } };
}

/** Waits for the rehearsal's answer without a word, and reports a refusal. */
function holdBack(context: Context, { handoverWanted, refusal }: HeldBack): Step {
  const memory = { handoverWanted };
  if (refusal === undefined) return { actions: [], state: "handover", memory };
  // Only a user's request needs the answer here. Any other change waits, and the Warning about the write quotes it.
  const isAsked = request(context) !== undefined;
  const message = `${handoverWanted.cause}, but the master keeps its role, because the API server would not move its Service`;
  return { ...impossible(context, isAsked ? `${message}: ${refusal}` : message, isAsked), memory };
}

/** Sorts the sentinels by how many candidates they consider healthy, highest count first. */
function bestInformed(watching: readonly MonitoringMember[], candidates: readonly RedisMember[]): MonitoringMember[] {
  const healthyIn = ({ master }: MonitoringMember): number =>
    candidates.filter(({ member }) =>
      master.replicas.some(({ ip, flags }) => ip === member.pod.ip && !flags.some((flag) => UNHEALTHY.has(flag))),
    ).length;
  return [...watching].sort((a, b) => healthyIn(b) - healthyIn(a));
}

const UNHEALTHY: ReadonlySet<string> = new Set(["s_down", "o_down", "disconnected"]);

/** Starts the hand-over. After a failure the action restores the old master, and a later round tries again. */
export const handover: Policy = (context): Step => {
  const { facts, found, memory } = context;
  const why = cause(context);
  if (found.kind !== "confirmed" || why === undefined || !facts.leading)
    return { actions: [], memory: { handoverWanted: undefined } };
  // A stalling master answers too briefly for a wait that begins anew each time.
  const handoverWanted = pendingHandover(memory, why, memory.silence?.tooLongSince ?? facts.at);
  if (why === NOT_READY && facts.at - handoverWanted.since < FAILOVER.unreadyMs)
    return { actions: [], memory: { handoverWanted } };
  const asked = request(context);
  if (asked !== undefined && asked === found.member.pod.name) {
    return { actions: [{ kind: "mark-service", halted: facts.masterService?.halted, clearRequests: ["handover"] }] };
  }
  if (sentinelElecting(facts)) return { actions: [], state: "handover", stop: true };
  if (facts.at < memory.handoverNotBefore) return { actions: [], state: "handover" };
  const withClients = replicaWithClients(context);
  // After a cordon or a failed save, the hand-over is optional. It only helps if the new master has neither problem.
  const masterMayStay = asked === undefined && !isEnding(found.member);
  const fit = withClients === undefined ? fitSuccessors(context, found, masterMayStay) : [withClients];
  if (typeof fit === "string") return impossible(context, fit, asked !== undefined);
  if (fit.length === 0) {
    // A group that is scaled to zero or deleted needs no successor.
    const allEnd = facts.outsiders.length === 0 && redisMembers(facts).every(isEnding);
    if (allEnd && asked === undefined) return { actions: [], state: "handover" };
    return masterMayStay
      ? NOTHING
      : impossible(context, `${why}, but no replica that may take over is in sync with the master`, asked !== undefined);
  }
  // Check first that enough sentinels can vote. Otherwise the hand-over would pause writes and then fail.
  const needed = majority(facts);
  const bySentinel = facts.settings.promotion === "sentinel";
  const watching = bySentinel ? monitoring(facts) : votingSentinels(facts, found.address);
  if (watching.length < needed) {
    return impossible(
      context,
      `${why}, but a switchover needs the votes of ${needed} sentinels, and only ${watching.length} can vote`,
      asked !== undefined,
    );
  }
  const wait = withClients === undefined ? awaitService(context, found.member, handoverWanted) : undefined;
  if (wait !== undefined) return wait;
  if (bySentinel && typeof asked === "string" && facts.members.some(({ pod }) => pod.name === asked)) {
    return impossible(
      context,
      `${why}, but with ${ANNOTATION.promotion}: sentinel, Sentinel chooses the pod. Use ${REQUEST.handover}=any`,
      true,
    );
  }
  const possible = bySentinel ? sentinelMayChoose(facts, found.address, fit) : fit;
  if (typeof possible === "string") return impossible(context, `${why}, but ${possible}`, asked !== undefined);
  const { eligible, lagging } = worthAPause(context, found, possible);
  if (eligible.length === 0) return awaitCatchUp(context, handoverWanted, lagging);
  const chosen = eligible[0];
  // A switchover that succeeds removes the request itself (`fulfilsRequest` in decide/rules/route-patch.ts). A request without a
  // specific pod (such as `any`) gets only one try, so it is also removed after a failure.
  const removeRequest = asked !== undefined && !facts.members.some(({ pod }) => pod.name === asked);
  return afterWorkers(found, handoverWanted, facts.at, {
    actions: [
      {
        kind: "handover",
        by: bySentinel ? "sentinel" : "votes",
        from: found.member,
        candidates: eligible.map(({ member }) => member),
        others: redisUp(facts)
          .filter(({ member, redis }) => member !== chosen?.member && redis.role === "replica" && addressOf(member) !== undefined)
          .map(({ member }) => member),
        sentinels: (bySentinel ? bestInformed(watching, eligible) : watching).map(({ member }) => member),
        votes: needed,
        epoch: Math.max(highestEpoch(facts), found.epoch) + 1,
        cause: why,
      },
      ...(removeRequest
        ? [{ kind: "mark-service" as const, halted: facts.masterService?.halted, clearRequests: ["handover" as const] }]
        : []),
    ],
    state: "handover",
    stop: true,
    ...(withClients && { memory: { roleReturnedBy: found.redis.runId } }),
  });
};

/**
 * Reports why there is no hand-over. Reports nothing while redis-ha is still connecting to a server. Keeps a user's
 * request if a server has only just stopped answering, because that server may be healthy.
 * @param clear whether to remove the request for a hand-over
 */
function impossible({ facts }: Context, message: string, clear: boolean): Step {
  const mayBeLate = facts.members.some(({ redis, sentinel }) => missedAnswer(redis) || missedAnswer(sentinel));
  if (isConnecting(facts) || (clear && mayBeLate)) return { actions: [], state: "handover" };
  return {
    actions: clear ? [{ kind: "mark-service", halted: facts.masterService?.halted, clearRequests: ["handover"] }] : [],
    notices: [{ reason: REASON.HandoverImpossible, message }],
    state: "handover",
  };
}
