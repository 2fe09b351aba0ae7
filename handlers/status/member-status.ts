/** Computes the status of one pod of a group. The functions have no side effects. */

import { PLAYER } from "../../model/archive/archiver.ts";
import type { Address, GroupFacts, MemberFact, RedisDown, RedisUp, ServerDown } from "../../model/facts.ts";
import { addressOf, memberAt, ownRedis, sameAddress } from "../../model/members.ts";
import { PLACEHOLDER } from "../../model/names.ts";
import { dataState, listedHasCopy } from "../../model/servers/data-state.ts";
import { hasGuard } from "../../model/servers/guard.ts";
import { isNamed } from "../../model/servers/start-checksums.ts";
import type { Usage } from "../../model/status/causes.ts";
import { kubeletStatus } from "../../model/status/pod-remarks.ts";
import type { Down, MemberStatus, MemoryStatus, RedisStatus, SentinelStatus } from "../../model/status/status.ts";
import type { FoundMaster } from "../decide/find-master.ts";

/** The command line has only these facts when it reads the servers for a team (cli/status/from-servers.ts). */
type Known = Pick<GroupFacts, "group" | "members" | "nodes" | "at">;

interface Lag {
  readonly lagBytes: number;
  readonly lagSeconds: number;
}

/** Returns the lag of a replica, or undefined unless a confirmed master lists the replica as online. */
export function lagOf(member: MemberFact, found: FoundMaster): Lag | undefined {
  if (found.kind !== "confirmed") return undefined;
  const seen = found.redis.replicas.find((replica) => replica.online && sameAddress(addressOf(member), replica));
  // A replica that still loads would seem to lack every byte that the master has ever written.
  if (seen === undefined || !listedHasCopy(seen, ownRedis(member), found.address)) return undefined;
  // The master's copy of the offset is usually older, because a replica reports its offset only once a second. That
  // copy is the fallback if the replica does not answer.
  const offset = Math.max(seen.offset, ownRedis(member)?.offset ?? 0);
  // The two servers were read at slightly different moments, so a replica can seem to be ahead.
  return { lagBytes: Math.max(0, found.redis.offset - offset), lagSeconds: seen.lagS };
}

export function memberStatus(member: MemberFact, facts: Known, found: FoundMaster): MemberStatus {
  const { pod } = member;
  const zone = facts.nodes?.get(pod.node ?? "")?.zone;
  return {
    pod: pod.name,
    ...(pod.node === undefined ? {} : { node: pod.node }),
    ...(zone === undefined ? {} : { zone }),
    ...(pod.ip === undefined ? {} : { ip: pod.ip }),
    ...(pod.mesh === undefined ? {} : { mesh: pod.mesh }),
    createdAt: pod.createdAt,
    restarts: pod.restarts,
    terminating: pod.terminating,
    orphan: pod.orphan,
    ended: pod.ended,
    ...(pod.started ? {} : { isUnstarted: true }),
    nodeGoing: pod.nodeGoing,
    ...(pod.volume === undefined ? {} : { volume: pod.volume }),
    ...(pod.inSync === undefined ? {} : { inSync: pod.inSync }),
    ...(pod.settings.cluster === facts.group.cluster ? {} : { otherGroup: pod.settings.cluster }),
    ...kubeletStatus(pod),
    ...(pod.hasRedis ? { redis: redisStatus(member, facts, found) } : {}),
    ...(pod.hasSentinel ? { sentinel: sentinelStatus(member, facts) } : {}),
    ...guardOf(member),
  };
}

function guardOf(member: MemberFact): Pick<MemberStatus, "guard"> {
  const guard = ownRedis(member)?.guard;
  if (guard !== undefined) return { guard };
  const isDisabled = member.pod.hasRedis && !hasGuard(member.pod.settings);
  return isDisabled ? { guard: { state: "disabled", connected: 0, peers: 0, pauses: 0 } } : {};
}

function redisStatus(member: MemberFact, facts: Known, found: FoundMaster): RedisStatus | Down {
  const redis = ownRedis(member);
  if (redis === undefined) return downOf(member.redis, facts);
  const { role, master, linkUp, linkDownMs, syncing, loading, offset, keys } = redis;
  const appendOnly = redis.settings?.appendonly;
  const waits = master === undefined || sameAddress(master, { ip: PLACEHOLDER.host, port: PLACEHOLDER.port });
  return {
    state: "up",
    role,
    ...(waits ? {} : { of: sameAddress(master, PLAYER) ? "its archiver" : podOrAddress(facts, master) }),
    linkUp,
    ...(role === "master" || linkUp || linkDownMs === Number.MAX_SAFE_INTEGER ? {} : { linkDownMs }),
    syncing,
    loading,
    data: dataState(redis),
    offset,
    keys,
    ...(redis.usage === undefined ? {} : { memory: memoryOf(redis.usage, member.pod.memoryLimit) }),
    version: redis.version,
    ...(appendOnly === undefined ? {} : { appendOnly: appendOnly === "yes" }),
    ...savingOf(redis),
    ...(redis.report?.outsideVolume !== undefined && { savesOutsideVolume: redis.report.outsideVolume }),
    ...configurationOf(redis),
    ...lagOf(member, found),
  };
}

function configurationOf({ report, users }: RedisUp): Pick<RedisStatus, "configuredMaxmemoryBytes" | "hasPassword"> {
  const hasNone = report?.named !== undefined && !isNamed(report.named, "maxmemory");
  const configuredMaxmemoryBytes = report?.maxmemory ?? (hasNone ? 0 : undefined);
  return {
    ...(configuredMaxmemoryBytes === undefined ? {} : { configuredMaxmemoryBytes }),
    ...(typeof users === "object" && { hasPassword: users.isOpen !== true }),
  };
}

const savingOf = ({
  saves,
  lastSaveS,
  copyTime,
}: RedisUp): Pick<RedisStatus, "saves" | "lastSaveSeconds" | "lastCopySeconds"> => ({
  ...(saves ? {} : { saves }),
  ...(lastSaveS === undefined ? {} : { lastSaveSeconds: lastSaveS }),
  ...(copyTime?.lastMs === undefined ? {} : { lastCopySeconds: Math.round(copyTime.lastMs / 1000) }),
});

const memoryOf = ({ bytes, maxmemory }: Usage, limit: number | undefined): MemoryStatus => ({
  usedBytes: bytes,
  ...(limit === undefined ? {} : { limitBytes: limit }),
  ...(maxmemory > 0 ? { maxmemoryBytes: maxmemory } : {}),
});

function sentinelStatus({ sentinel }: MemberFact, facts: Known): SentinelStatus | Down {
  if (sentinel?.state !== "up") return downOf(sentinel, facts);
  const flags = sentinel.master?.flags ?? [];
  return {
    state: "up",
    tilt: sentinel.tilt,
    ...(sentinel.master === undefined ? {} : { names: podOrAddress(facts, sentinel.master.address) }),
    suspects: flags.includes("s_down") || flags.includes("o_down"),
    electing: flags.includes("failover_in_progress"),
  };
}

/**
 * The status of a server without a usable answer. Here the state `up` means that the answer may have come from another
 * pod at the same address (see `ownRedis`). So `up` is reported as `unknown`.
 */
function downOf(fact: RedisDown | ServerDown | { readonly state: "up" } | undefined, { at }: Known): Down {
  return fact === undefined || fact.state === "up"
    ? { state: "unknown", since: at }
    : { state: fact.state, since: at - fact.forMs };
}

/** Returns the name of the pod with this address, or "ip:port" if no member has the address. */
const podOrAddress = (facts: Known, address: Address): string =>
  memberAt(facts, address)?.pod.name ?? `${address.ip}:${address.port}`;
