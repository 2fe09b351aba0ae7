/** Pure functions on the facts that find a group's answering members, count votes, and name members in messages. */
import { readLast } from "./derived.ts";
import type {
  Address,
  GroupFacts,
  MasterRecord,
  MemberFact,
  Monitored,
  PodFact,
  RedisFact,
  RedisUp,
  SentinelFact,
  SentinelUp,
} from "./facts.ts";
import type { Memory } from "./memory.ts";
import { INJECTED, PLACEHOLDER } from "./names.ts";
import { isClaim } from "./reasons.ts";
import { FAILOVER, SENTINELS } from "./timing.ts";

export interface RedisMember {
  readonly member: MemberFact;
  readonly redis: RedisUp;
}

export interface SentinelMember {
  readonly member: MemberFact;
  readonly sentinel: SentinelUp;
}

export interface MonitoringMember extends SentinelMember {
  readonly master: Monitored;
}

export const sameAddress = (a: Address | undefined, b: Address | undefined): boolean =>
  a !== undefined && b !== undefined && a.ip === b.ip && a.port === b.port;

/** The address of a member's Redis; undefined while the pod has no IP. */
export function addressOf(member: MemberFact): Address | undefined {
  return member.pod.ip === undefined ? undefined : { ip: member.pod.ip, port: member.pod.port };
}

/**
 * Whether the pod has ended, is gone from the API, or has lost its sandbox. Another pod may now have its address. The processes
 * of a pod that is gone may still run (lost node, forced deletion).
 */
const isOver = ({ ended, orphan, hasNoSandbox }: PodFact): boolean => ended || orphan || hasNoSandbox === true;

/**
 * Returns the answer of a member's Redis, unless the answer may come from another pod that reuses the IP address. The
 * pod UID in the server's boot report must match. If there is no boot report, the server must not be a plain Redis,
 * and the pod must still exist and must not have ended.
 */
export function ownRedis({ pod, redis }: MemberFact): RedisUp | undefined {
  if (redis?.state !== "up") return undefined;
  const own = redis.report === undefined ? redis.isPlain !== true && !isOver(pod) : redis.report.podUid === pod.uid;
  return own ? redis : undefined;
}

/** The addresses of all pods that belong to the group, or to its workload. */
export const ownAddresses = ({ members, lost = [], outsiders }: GroupFacts): Set<string | undefined> =>
  new Set([...[...members, ...lost].map(({ pod }) => pod.ip), ...outsiders.map(({ address }) => address.ip)]);

/** Members whose own Redis answered. */
export const redisUp = readLast((facts: GroupFacts): readonly RedisMember[] => {
  return facts.members.flatMap((member) => {
    const redis = ownRedis(member);
    return redis === undefined ? [] : [{ member, redis }];
  });
});

/** Pods that run, or will run, a Redis of the group. */
export const redisMembers = readLast((facts: GroupFacts): readonly MemberFact[] => {
  return facts.members.filter((member) => member.pod.hasRedis && !member.pod.ended);
});

/** Pods that run, or will run, a sentinel of the group. */
export const sentinelMembers = readLast((facts: GroupFacts): readonly MemberFact[] => {
  return facts.members.filter((member) => member.pod.hasSentinel && !member.pod.ended && !member.pod.orphan);
});

/** The sentinels that gave a usable answer. */
export const sentinelsUp = readLast((facts: GroupFacts): readonly SentinelMember[] => {
  const found: SentinelMember[] = [];
  for (const member of facts.members) {
    const { sentinel } = member;
    if (sentinel?.state !== "up") continue;
    // Skip a sentinel in TILT mode only if it watches a master. A sentinel without a master never leaves TILT
    // (sentinel.c, sentinelHandleRedisInstance). Skip a sentinel without a master if its pod has ended or is gone,
    // because the answer may come from another pod.
    const excluded = sentinel.master === undefined ? isOver(member.pod) : sentinel.tilt;
    if (!excluded) found.push({ member, sentinel });
  }
  return found;
});

/**
 * Whether some server has neither answered nor failed yet. Usually this handler or the server's pod has just started.
 */
export const isConnecting = (facts: GroupFacts): boolean =>
  facts.members.some(({ redis, sentinel }) => redis?.state === "unknown" || sentinel?.state === "unknown");

/**
 * Whether a server stopped answering less than `withinMs` ago. Healthy servers also miss answers briefly, for
 * example after `CLIENT KILL`. So callers must not yet take an irreversible step because of the silence (docs/design/failover.md).
 */
export const missedAnswer = (server: RedisFact | SentinelFact | undefined, withinMs: number = FAILOVER.reportMs): boolean =>
  (server?.state === "unknown" || server?.state === "timeout") && (server.missedMs ?? server.forMs) < withinMs;

/** The current answer of a member's Redis, or else its last answer. Undefined if this handler has never had one. */
export const lastAnswer = ({ redis }: MemberFact): RedisUp | undefined => (redis?.state === "up" ? redis : redis?.last);

/** Whether the pod's archiver has the order to record. */
export const isRecording = ({ archiver }: MemberFact): boolean =>
  archiver?.recording !== undefined && archiver.recording.stage !== "stopping";

/** Sentinels that do not answer redis-ha but may still run. They may vote, and may elect a master. */
export function silentSentinels(facts: GroupFacts): MemberFact[] {
  return sentinelMembers(facts).filter(({ sentinel }) => sentinel !== undefined && !["up", "refused"].includes(sentinel.state));
}

/** Sentinels that answered, are not in TILT and watch this group. */
export const monitoring = readLast((facts: GroupFacts): readonly MonitoringMember[] => {
  const found: MonitoringMember[] = [];
  for (const { member, sentinel } of sentinelsUp(facts)) {
    if (sentinel.master !== undefined) found.push({ member, sentinel, master: sentinel.master });
  }
  return found;
});

/**
 * Sentinels that answered, watch this group and are in TILT mode. TILT stops a sentinel from acting for 30 s. The
 * sentinel still votes and accepts a new configuration (sentinel.c, is-master-down-by-addr,
 * sentinelProcessHelloMessage).
 */
export function sentinelsInTilt(facts: GroupFacts): MonitoringMember[] {
  return facts.members.flatMap((member): MonitoringMember[] => {
    const { sentinel } = member;
    if (sentinel?.state !== "up" || !sentinel.tilt || sentinel.master === undefined) return [];
    return [{ member, sentinel, master: sentinel.master }];
  });
}

/**
 * Sentinels that can vote on replacing the master at `address`: all of `monitoring`, plus the sentinels in TILT mode
 * that watch this address.
 */
export function votingSentinels(facts: GroupFacts, address: Address): MonitoringMember[] {
  return [...monitoring(facts), ...sentinelsInTilt(facts).filter(({ master }) => sameAddress(master.address, address))];
}

/**
 * Whether the pod's status shows that its sentinel has run. The container first waits for its slot, as in a surge pod. One
 * that keeps crashing may never have got as far as Sentinel.
 */
function showsSentinelRan({ started, slot, obstacle, hasRedis }: PodFact): boolean {
  const keepsCrashing =
    obstacle?.reason === "CrashLoopBackOff" && (!hasRedis || obstacle.container === INJECTED.sentinelContainer);
  return started && slot !== undefined && !keepsCrashing;
}

/**
 * The pods that have a vote. As in Sentinel itself, a sentinel gets it by running once, and keeps it while it is down or
 * cut off (docs/design/failover.md). One witness is enough: its own answer, a peer, or the kubelet.
 */
export const sentinelsThatRan = readLast((facts: GroupFacts): readonly MemberFact[] => {
  const peers = new Set<string | undefined>(monitoring(facts).flatMap(({ master }) => master.sentinels.map(({ ip }) => ip)));
  // A pod that cannot start may have got the address of a dead peer.
  const isKnownToPeer = ({ pod, sentinel }: MemberFact): boolean =>
    peers.has(pod.ip) && (pod.started || sentinel?.state !== "refused");
  return sentinelMembers(facts).filter(
    (member) => member.sentinel?.state === "up" || isKnownToPeer(member) || showsSentinelRan(member.pod),
  );
});

/**
 * How many sentinels have a vote. Includes dead and unreachable sentinels, because Sentinel counts every peer that it
 * has ever seen (sentinel.c L4704).
 */
export function voters(facts: GroupFacts): number {
  const counts = monitoring(facts).map(({ master }) => master.sentinels.length + 1);
  return Math.max(1, sentinelsThatRan(facts).length, ...counts);
}

/** More than half of `count`. */
export const majorityOf = (count: number): number => Math.floor(count / 2) + 1;

/** The votes that make a majority of all voters. */
export function majority(facts: GroupFacts): number {
  return majorityOf(voters(facts));
}

/**
 * Sentinels that run, or may run again. Excludes a sentinel that has ended in a terminating pod, because the kubelet
 * does not restart it. A new pod on the last master's volume counts before it starts, so that a single other pod does not
 * recover without that data.
 */
export const livingSentinels = readLast((facts: GroupFacts): readonly MemberFact[] => {
  const ran = new Set(sentinelsThatRan(facts));
  const lastVolume = facts.masterService?.record?.volume;
  return sentinelMembers(facts)
    .filter((member) => ran.has(member) || (lastVolume !== undefined && member.pod.volume === lastVolume))
    .filter(({ pod, sentinel }) => !(pod.terminating && sentinel?.state === "refused"));
});

/** More than half of the living sentinels. Unlike `majority`, this does not count dead peers. */
export function livingMajority(facts: GroupFacts): number {
  return majorityOf(livingSentinels(facts).length);
}

/**
 * Whether a majority of the living sentinels answers. Any two majorities share a sentinel, so redis-ha then learns of
 * every election. Always true in a group without sentinels, where the master record decides.
 */
export function majorityAnswers(facts: GroupFacts): boolean {
  return sentinelMembers(facts).length === 0 || sentinelsUp(facts).length >= livingMajority(facts);
}

/** The highest epoch that is known from the sentinels, their events and the master record. */
export function highestEpoch(facts: GroupFacts): number {
  const epochs = monitoring(facts).map(({ master }) => master.configEpoch);
  return Math.max(0, facts.epochHeard, facts.masterService?.record?.epoch ?? 0, ...epochs);
}

/** Whether a sentinel reports a failover of this group. */
export function sentinelElecting(facts: GroupFacts): boolean {
  return monitoring(facts).some(({ master }) => master.flags.includes("failover_in_progress"));
}

/** Whether a sentinel leads a failover of this group: it has won its election, or needed none. */
export function sentinelLeadsFailover(facts: GroupFacts): boolean {
  return monitoring(facts).some(({ master }) => master.flags.includes("failover_in_progress") && master.awaitsVotes !== true);
}

/**
 * Whether the sentinels may be replacing the master, or may have replaced it unnoticed. Writes to this master may then
 * be lost (docs/design/failover.md). Always false in a group without sentinels.
 */
export function masterMayBeChanging(facts: GroupFacts): boolean {
  if (sentinelMembers(facts).length === 0) return false;
  // To rule out an unnoticed failover, a majority of the living sentinels must answer and not report the master down.
  const reaching = sentinelsUp(facts).filter(({ sentinel }) => sentinel.master?.flags.includes("s_down") !== true);
  return sentinelElecting(facts) || facts.hint !== undefined || reaching.length < livingMajority(facts);
}

/** The sentinels that name this master and get its answers. A sentinel that watches no master yet does not object. */
export const sentinelsReaching = (facts: GroupFacts, address: Address): SentinelMember[] =>
  sentinelsUp(facts).filter(
    ({ sentinel: { master } }) =>
      master === undefined || (sameAddress(master.address, address) && (master.unansweredMs ?? 0) < SENTINELS.unansweredMs),
  );

/** `pod (ip)` for messages. */
export function nameOf(member: MemberFact): string {
  return podName(member.pod);
}

const podName = ({ name, ip }: PodFact): string => `${name} (${ip ?? "no address yet"})`;

/** The message that announces the first master. Every process that can complete the bootstrap uses this text. */
export const firstMasterMessage = (pod: PodFact): string => `${podName(pod)} is the first master of the group`;

/** The member that has this address now. If several pods have it, prefers a pod that still exists and has not ended. */
export function memberAt(facts: Pick<GroupFacts, "members">, address: Address): MemberFact | undefined {
  const all = facts.members.filter((member) => sameAddress(addressOf(member), address) && member.pod.hasRedis);
  return all.find((member) => !member.pod.orphan && !member.pod.ended) ?? all[0];
}

/**
 * The name of the pod that has, or had, this address. Looks in the master record first, then in the members. Returns
 * the IP address if neither knows a pod.
 */
export function nameAt(facts: GroupFacts, address: Address): string {
  const record = facts.masterService?.record;
  return record?.ip === address.ip ? record.pod : (memberAt(facts, address)?.pod.name ?? address.ip);
}

/**
 * Returns the time in ms since enough servers began to answer for redis-ha to choose a master (`Memory.ableToChoose`).
 * The time restarts at 0 when the answers resume after a gap of at least FAILOVER.majorityGapMs. Returns 0 while the
 * group has a confirmed master, and before enough servers have answered.
 */
export const couldChooseForMs = (facts: GroupFacts, { ableToChoose }: Memory): number =>
  facts.at - (ableToChoose?.since ?? facts.at);

/** How long the group has had no confirmed master; 0 in the first round without one. */
export const lostForMs = (facts: GroupFacts, lostAt: number | undefined): number => facts.at - (lostAt ?? facts.at);

/** Whether `replid` is the server's replication ID, or the one before it. */
export const hasReplid = (redis: RedisUp, replid: string | undefined): boolean =>
  redis.replid === replid || redis.replid2 === replid;

/** Whether the server's guard keeps it out of elections. */
export const isKeptOut = (redis: RedisUp | undefined): boolean => (redis?.guard?.standing ?? "good") !== "good";

/** Whether this server was the master until its guard made it wait. The report can outlast the wait by a second. */
export const hasResigned = (redis: RedisUp | undefined): boolean =>
  redis?.guard?.standing === "resigned" && redis.master?.port === PLACEHOLDER.port;

/** The record of the present or last master. The claim of a first start is none, because its pod may never have served. */
export function lastMasterOf({ masterService }: Pick<GroupFacts, "masterService">): MasterRecord | undefined {
  const record = masterService?.record;
  return record === undefined || isClaim(record) ? undefined : record;
}

/** Whether a server is a replica whose link has not been up since its start, or since it was the master. */
export const hasNeverReplicated = ({ linkDownMs }: Pick<RedisUp, "linkDownMs">): boolean =>
  linkDownMs === Number.MAX_SAFE_INTEGER;
