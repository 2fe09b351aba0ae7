/** Reports an adoption, a roll-out, a start or a copy that has made no progress for a minute, or lacks its image. Plans no actions. */

import { adviceForRefusal } from "../../../model/advice/by-words.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MemberFact, PodFact, RedisUp } from "../../../model/facts.ts";
import { lastAnswer, ownRedis } from "../../../model/members.ts";
import { INJECTED } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { dataState } from "../../../model/servers/data-state.ts";
import {
  type FailedCreate,
  type Obstacle,
  type PodProgress,
  type RepeatedMessage,
  withHelp,
} from "../../../model/status/causes.ts";
import { CAUSES } from "../../../model/timing.ts";
import type { Context, Policy } from "../policy.ts";
import { withValue } from "./limits.ts";
import { type CopySource, copiesBegun, copySourceOf, obstacleOf, podProgressOf, stallsAt } from "./progress.ts";
import { helpFor, lacksImage, withRolloutHelp, wordsOf } from "./what-helps.ts";

/** With these reasons redis-ha says that it waits. Their Events are no Warnings, because the wait is usually short. */
const WAITS: ReadonlySet<Reason> = new Set([
  REASON.Adopting,
  REASON.WaitingForPods,
  REASON.WaitingForReplica,
  REASON.WaitingForSentinel,
]);

/** In an outage, these Warnings say what to do about servers that do not answer. */
const OF_OUTAGE: ReadonlySet<Reason> = new Set([REASON.QuorumLost, REASON.WaitingForLastMaster]);

/** With these words docker/boot/alive quotes an error of the image's client. A server that only starts slowly causes none. */
export const OWN_PROBE_FAULT = "redis-ha: the client fails: ";

interface Cause {
  /** stays the same while the cause does, even if the words change */
  readonly kind: string;
  readonly words: string;
  readonly help: string;
}

export const stalls: Policy = (context) => {
  const { facts, found, memory, notices = [] } = context;
  const progress = podProgressOf(facts, found.kind === "confirmed", memory);
  const wait = facts.members.length === 0 ? undefined : notices.find(({ reason }) => WAITS.has(reason));
  // A pod that has finished its work has no progress any more, so the wait must remember when that last got on.
  const movedAt = [...progress.values()].map(({ at }) => at);
  const waitingSince = wait && Math.max(memory.waitingSince ?? facts.at, deliberateUntil(context, wait), ...movedAt);
  const standing = facts.members.filter((member) => {
    const { pod } = member;
    const own = progress.get(pod.uid);
    return own !== undefined && (lacksImage(pod) || failsOwnProbe(facts, member) || facts.at >= podStallsAt(pod, own));
  });
  const waitStallsAt = Math.max(
    ...[{ at: waitingSince ?? facts.at }, ...progress.values()].map(stallsAt),
    ...facts.members.map(({ pod }) => (progress.get(pod.uid)?.at ?? 0) + probeDelayMs(pod)),
  );
  const refused = ofFailedCreate(facts);
  const waited = wait !== undefined && facts.at >= waitStallsAt ? ofWait(context, wait) : undefined;
  const now = standing.length > 0 ? ofPods(context, standing, progress) : (refused ?? waited);
  const stall = now && keepMessage(memory.stall, now);
  return {
    actions: [],
    notices: stall === undefined ? [] : [{ reason: REASON.Stalled, message: stall.message }],
    ...(standing.length > 0 || refused !== undefined ? { state: "degraded" } : {}),
    memory: { progress: progress.size === 0 ? undefined : progress, waitingSince, stall },
  };
};

/** Whether the pod's server works, but its container has not become ready in the time that our probes need. */
export const mayFailOwnProbe = (member: MemberFact, at: number, own: PodProgress | undefined): boolean =>
  own !== undefined &&
  at - own.at >= CAUSES.probeMs &&
  ownRedis(member) !== undefined &&
  obstacleOf(member)?.reason === "ContainersNotReady";

function failsOwnProbe({ podEvents }: GroupFacts, member: MemberFact): boolean {
  const event = podEvents?.get(member.pod.uid);
  const isUnready = obstacleOf(member)?.reason === "ContainersNotReady";
  return isUnready && typeof event === "object" && event.message.includes(OWN_PROBE_FAULT);
}

const probeDelayMs = ({ obstacle, firstProbeMs = 0 }: PodFact): number =>
  obstacle?.reason === "ContainersNotReady" ? firstProbeMs : 0;

const podStallsAt = (pod: PodFact, own: PodProgress): number =>
  Math.max(stallsAt(own) + (pod.terminating ? pod.graceMs : 0), own.at + probeDelayMs(pod));

/** An adoption waits for a fresh result of the new pod's readiness probe, however rarely that runs. */
const deliberateUntil = ({ memory }: Context, { reason }: Notice): number =>
  reason === REASON.Adopting ? (memory.adopter?.judgedAt ?? 0) : 0;

/** Keeps the message while its cause comes back again and again, as in a crash loop. */
function keepMessage(before: RepeatedMessage | undefined, now: RepeatedMessage): RepeatedMessage {
  if (before === undefined) return now;
  if (before.subject === now.subject) return { ...before, seenAt: now.seenAt };
  const isSamePod = before.subject.split(" ")[0] === now.subject.split(" ")[0];
  return isSamePod && now.seenAt - before.seenAt < CAUSES.lingerMs ? before : now;
}

/** An adoption ends with the group's first master. A master that leaves gives its data to the plain Redis instead. */
function moveOfData({ facts, found }: Context): string {
  const isLeaving = facts.leaving !== undefined || (found.kind === "confirmed" && found.member.pod.terminating);
  return isLeaving ? "the removal of redis-ha" : "the adoption";
}

const ofWait = (context: Context, { reason, message }: Notice): RepeatedMessage => ({
  message: `${reason === REASON.Adopting ? moveOfData(context) : "the choice of a master"} has made no progress for a minute: ${message}`,
  subject: `${reason} ${message}`,
  seenAt: context.facts.at,
});

export const failedCreateMessage = ({ workload, message, help }: FailedCreate): string =>
  withHelp(
    `${workload} has made no progress for a minute, because its new pod is refused: FailedCreate: ${message}`,
    help ?? adviceForRefusal(message, undefined).text,
  );

function lastingFailedCreate({ failedCreate, members, wallTime }: GroupFacts): FailedCreate | undefined {
  if (failedCreate === undefined) return undefined;
  const { since, last } = failedCreate;
  // A controller doubles its pause after each try. If the next try is overdue, or a pod has come since, it is over.
  const isOver = wallTime - last > last - since + CAUSES.stallMs || members.some(({ pod }) => pod.createdAt >= last);
  return isOver ? undefined : failedCreate;
}

function ofFailedCreate(facts: GroupFacts): RepeatedMessage | undefined {
  const failed = lastingFailedCreate(facts);
  if (failed === undefined || facts.wallTime - failed.since < CAUSES.stallMs) return undefined;
  return { message: failedCreateMessage(failed), subject: failed.workload, seenAt: facts.at };
}

/** Whether another Warning of this round already says why the pod stands still. */
function isExplained({ found, memory, notices = [] }: Context, { pod }: MemberFact): boolean {
  if (notices.some(({ pods }) => pods?.includes(pod.name))) return true;
  if (pod.obstacle === undefined) return found.kind !== "confirmed" && notices.some(({ reason }) => OF_OUTAGE.has(reason));
  const isKillReported = pod.kill !== undefined && memory.kills?.has(pod.name) === true;
  return hasRun(pod.obstacle) && isKillReported;
}

function ofPods(
  context: Context,
  standing: readonly MemberFact[],
  progress: ReadonlyMap<string, PodProgress>,
): RepeatedMessage | undefined {
  const { facts, memory } = context;
  const isReported = ({ pod }: MemberFact): boolean => memory.stall?.subject.startsWith(`${pod.uid} `) === true;
  // Stay with the pod that was reported last. Otherwise prefer a pod that the kubelet cannot start, because that is often
  // the reason why the others wait.
  const member = standing.find(isReported) ?? standing.find(obstacleOf) ?? standing[0];
  if (member === undefined || (!isReported(member) && isExplained(context, member))) return undefined;
  const { pod } = member;
  if (!isReported(member) && facts.podEvents?.get(pod.uid) === "unread") return undefined;
  const seen = causeOf(context, member, progress.get(pod.uid));
  const { kind, words, help } = knownCause(context, member, seen.kind) ?? seen;
  const more = standing.length > 1 ? ` (and ${standing.length - 1} more)` : "";
  const during = facts.outsiders.length > 0 ? `${moveOfData(context)} waits: ` : "";
  const fault = faultOf(facts, member);
  return {
    message: withHelp(`${during}pod ${pod.name}${more} ${fault}: ${words}`, help),
    subject: `${pod.uid} ${kind}`,
    seenAt: facts.at,
  };
}

function faultOf(facts: GroupFacts, member: MemberFact): string {
  if (lacksImage(member.pod)) return "cannot start";
  return failsOwnProbe(facts, member) ? "fails the probe of redis-ha" : "has made no progress for a minute";
}

/** The cause behind a symptom of this kind, if another message has it. */
function knownCause({ facts, found, notices = [] }: Context, member: MemberFact, kind: string): Cause | undefined {
  if (kind === "denied") {
    const isPlainDenied = facts.outsiders.some(({ redis }) => redis.state === "denied");
    const known =
      facts.standing?.find(({ reason }) => reason === REASON.GroupCertificateUnusable) ??
      notices.find(({ reason }) => reason === REASON.Adopting && isPlainDenied);
    return known && { kind: known.reason, words: `it refuses redis-ha, and ${known.message}`, help: "correct that Secret first" };
  }
  // A pod that has the data fails its probe by itself. Any other may only lack the group's other pods or Services.
  if (kind !== "ContainersNotReady" || found.kind === "confirmed" || ownRedis(member)?.linkUp === true) return undefined;
  const write = facts.failedWrites?.find(({ purpose }) => purpose === "service" || purpose === "secret" || purpose === "record");
  const create = lastingFailedCreate(facts);
  const refusal = create?.message ?? write?.answer;
  if (refusal === undefined) return undefined;
  const words = `it waits for ${create === undefined ? write?.name : `the pods of ${create.workload}`}, and the API server says: ${refusal}`;
  return { kind: "refusal", words, help: create?.help ?? adviceForRefusal(refusal, undefined).text };
}

/** With these reasons the pod's status names no cause. The kubelet writes the cause into an Event. */
export const VAGUE: ReadonlySet<string> = new Set([
  "ContainerCreating",
  "PodInitializing",
  "ContainersNotReady",
  "CrashLoopBackOff",
]);

const hasRun = ({ reason }: Obstacle): boolean => reason === "ContainersNotReady" || reason === "CrashLoopBackOff";

function causeOf(context: Context, member: MemberFact, progress: PodProgress | undefined): Cause {
  const { facts } = context;
  const { pod } = member;
  const { namespace } = facts.group;
  if (pod.terminating) {
    const force = ADVICE.forceDeletePod(namespace, pod.name).text;
    return {
      kind: "terminating",
      words: "it is still terminating after its grace period",
      help: `see whether a finalizer keeps it. ${force}`,
    };
  }
  const redis = ownRedis(member);
  const obstacle = obstacleOf(member);
  if (obstacle !== undefined) {
    const event = VAGUE.has(obstacle.reason) ? facts.podEvents?.get(pod.uid) : undefined;
    // Before any container is created, the Event concerns the whole pod.
    const { container, reason } = obstacle;
    const all =
      typeof event === "object" ? { ...event, ...(hasRun(obstacle) && container !== undefined ? { container } : {}) } : obstacle;
    const help = helpFor(all, pod, namespace);
    return {
      kind: reason.replace("ErrImagePull", "ImagePullBackOff"),
      // The sentinel starts first, but has the image of the server.
      words: wordsOf(lacksImage(pod) && container === INJECTED.sentinelContainer ? { reason, message: all.message } : all),
      help: withRolloutHelp(help, context, pod),
    };
  }
  const isSilent = redis === undefined || (pod.hasSentinel && member.sentinel?.state !== "up");
  return isSilent ? silent(facts, member) : ofCopy(facts, member, redis, progress);
}

function silent({ group }: GroupFacts, member: MemberFact): Cause {
  const { pod } = member;
  if (pod.ip === undefined) {
    const words = pod.node === undefined ? "no scheduler has taken it" : `the kubelet of node ${pod.node} has not started it`;
    return { kind: "pending", words, help: ADVICE.checkScheduler(group.namespace, pod.name).text };
  }
  const isRedis = pod.hasRedis && ownRedis(member) === undefined;
  const server = isRedis ? `its Redis on port ${pod.port}` : "its sentinel";
  const state = (isRedis ? member.redis : member.sentinel)?.state;
  if (pod.mesh !== undefined && state !== "denied")
    return {
      kind: "mesh",
      words: `${server} does not answer redis-ha`,
      help: `${ADVICE.admitHandlersToMesh(pod.mesh).text}. Otherwise ${ADVICE.readServerLog(group.namespace, pod.name).text}`,
    };
  if (state === "refused")
    return {
      kind: state,
      words: `${server} refuses connections`,
      help: ADVICE.checkPort(group.namespace, pod.name).text,
    };
  if (state === "denied")
    return {
      kind: state,
      words: `${server} refuses the password or the certificate`,
      help: ADVICE.restartForSecrets().text,
    };
  const { clients = 0, maxclients = 0 } = (isRedis ? lastAnswer(member)?.usage : undefined) ?? {};
  const full = maxclients > 0 && clients >= maxclients ? `raise maxclients (${maxclients}), or ` : "";
  return {
    kind: "silent",
    words: `${server} does not answer redis-ha`,
    help: `${full}check its node, a command or script that blocks it, and NetworkPolicies (redis-ha doctor)`,
  };
}

function ofCopy(facts: GroupFacts, { pod }: MemberFact, redis: RedisUp, progress: PodProgress | undefined): Cause {
  const log = ADVICE.readServerLog(facts.group.namespace, pod.name).text;
  if (dataState(redis) === "in-memory")
    return {
      kind: "rewrite",
      words: "it has the data, but does not finish its append-only file",
      help: `give it free disk space and the memory for a fork, or ${log}`,
    };
  const source = copySourceOf(facts, redis);
  if (source === undefined)
    return redis.loading
      ? { kind: "loading", words: "it loads its data", help: ADVICE.checkDiskAndCpu().text }
      : { kind: "detached", words: "it does not replicate from the master", help: log };
  const copy = (kind: string, words: string, help: string): Cause => ({
    kind,
    words: `its full sync from ${source.pod} ${words}`,
    help,
  });
  if (redis.linkUp) return copy("behind", "does not catch up", ADVICE.letReplicaCatchUp().text);
  const copies = progress === undefined ? 0 : copiesBegun(progress, source);
  const known = whyCopyFails(source, copies);
  if (known !== undefined) return copy(known.kind, known.words, known.help);
  if (redis.syncing) return copy("frozen", "has stopped (master_sync_in_progress:1)", ADVICE.checkNetworkAndDisks().text);
  return copy("down", "does not begin (master_link_status:down)", `let the pods reach each other (NetworkPolicies), or ${log}`);
}

/** Says which limit keeps a copy from ending, as far as the source shows it. */
export function whyCopyFails({ pod, redis }: CopySource, copies: number): Cause | undefined {
  const { saveFailed = false, clients = 0, maxclients = 0 } = redis.usage ?? {};
  if (maxclients > 0 && clients >= maxclients)
    return {
      kind: "maxclients",
      words: 'gets "ERR max number of clients reached"',
      help: `raise maxclients (${maxclients}) on ${pod}`,
    };
  if (saveFailed)
    return {
      kind: "snapshot",
      words: "fails, because that pod cannot save an RDB file (rdb_last_bgsave_status:err)",
      help: ADVICE.allowSnapshot(pod).text,
    };
  if (copies < 2) return undefined;
  return {
    kind: "repeats",
    words: `begins again and again. Usually the writes during the full sync exceed ${withValue("client-output-buffer-limit", redis)}, or the replica's disk is full. The servers' logs say which`,
    help: ADVICE.raiseReplicaBuffer(pod).text,
  };
}
