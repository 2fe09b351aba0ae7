/** Reads the Redis and the sentinel of one pod into facts. */

import { steadyNow } from "../../../model/clock.ts";
import type { PodFact, RedisFact, RedisUp, SentinelFact, ServerDown } from "../../../model/facts.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { missedAnswer } from "../../../model/members.ts";
import { BOOT_REPORT_PARAMETER, MASTER_USER, TLS_PORT, TLS_REPLICATION } from "../../../model/names.ts";
import { APPENDFSYNC, withFirstRewrite } from "../../../model/servers/data-state.ts";
import { GUARD_REPORT_PARAMETER } from "../../../model/servers/guard.ts";
import { type GroupSettings, limitsClients } from "../../../model/settings/settings.ts";
import { LATENCY } from "../../../model/timing.ts";
import { AWAITED_PARAMETER, STOP_PARAMETER, withStopping } from "../../decide/rules/stopping.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import { LinkError } from "../../redis/calls.ts";
import type { Link } from "../../redis/link.ts";
import { withParameters } from "../../redis/parameters.ts";
import type { ArchiverReader } from "./archiver-reader.ts";
import { withLastWrite } from "./last-write.ts";
import type { RunTimePassword } from "./logins-run-time.ts";
import { redisFact, SAVING, sentinelFact } from "./replies.ts";
import { allSettings, type SettingsReader } from "./settings-reader.ts";
import { withCopyTime } from "./sync-time.ts";
import { ALL_USERS, type UsersReader } from "./users-reader.ts";

export interface Member {
  pod: PodFact;
  readonly ip: string;
  readonly redis: Link | undefined;
  readonly sentinel: Link | undefined;
  readonly events: Link | undefined;
  archiver?: ArchiverReader | undefined;
  readonly settings: SettingsReader;
  readonly users: UsersReader;
  /** of the whole group */
  readonly runTimePassword?: RunTimePassword;
  lastRedis: RedisUp | undefined;
  /** the steady fields of its last pulse (pulse.ts) */
  steady?: string;
  /** when its Redis last answered a round or a pulse late */
  lateAt?: number;
  /** the time at which the reads of each server began to fail; undefined if the last read succeeded */
  readonly missedAt: { redis?: number | undefined; sentinel?: number | undefined };
  orphanSince: number | undefined;
  /** the time at which the pod was first seen in the phase Succeeded or Failed */
  endedSince?: number;
}

const CONFIG_NAMES = [
  BOOT_REPORT_PARAMETER,
  "min-replicas-to-write",
  "min-replicas-max-lag",
  ...SAVING,
  APPENDFSYNC,
  GUARD_REPORT_PARAMETER,
  STOP_PARAMETER,
  AWAITED_PARAMETER,
  MASTER_USER,
  "requirepass",
];

/**
 * A server in a group without TLS may have a second port with TLS. Its Services (decide/services/search.ts) and the
 * NetworkPolicy need to know it.
 */
function tlsParameters(settings: GroupSettings): string[] {
  if (settings.tlsSecret !== undefined) return [TLS_REPLICATION];
  return settings.adoption !== undefined || limitsClients(settings) ? [TLS_PORT] : [];
}

/**
 * Reads the state of the member's Redis. Returns undefined if the pod has no Redis. Never rejects.
 * @param withUsers also reads the users of a server that has just started, which it needs before it is promoted
 */
export async function readRedis(member: Member, withSettings: boolean, withUsers = withSettings): Promise<RedisFact | undefined> {
  const link = member.redis;
  if (link === undefined) return undefined;
  if (link.state === "up") {
    const names = [...CONFIG_NAMES, ...tlsParameters(member.pod.settings)];
    const isDue = withSettings && member.settings.isDue(member.lastRedis);
    const lists = isDue ? listsOf(member) : [];
    const askedAt = steadyNow();
    const [info, config, all, users] = await withParameters(link, [["INFO"]], names, lists);
    noteIfLate(member, askedAt);
    // INFO must succeed. CONFIG GET may return an error reply, but must not go unanswered (LinkError). It returns the
    // boot report, which identifies the server's process.
    const incomplete = info instanceof Error || config instanceof LinkError;
    const fact = incomplete ? undefined : parseAndChargeCpu(link.options.cpu, () => redisFact(info, config));
    if (fact !== undefined) member.runTimePassword?.note(member.pod.uid, fact, config, users);
    if (fact !== undefined && isDue) member.settings.take(all, fact.runId);
    if (lists.includes(ALL_USERS)) member.users.take(link, users, fact?.runId);
    if (fact !== undefined && withUsers && member.users.needsReading(fact)) await member.users.read(link, fact.runId);
    if (fact !== undefined && reserve(member, link, fact)) {
      member.missedAt.redis = undefined;
      const withStop = withStopping(withLastWrite(fact, member.lastRedis), member.lastRedis, steadyNow(), member.pod.graceMs);
      const withRewrite = withFirstRewrite(withStop, member.lastRedis, member.pod.inSync === true);
      member.lastRedis = withLists(member, withCopyTime(withRewrite, member.lastRedis, steadyNow()), withSettings, withUsers);
      return member.lastRedis;
    }
    if (info instanceof Error && /^(NOAUTH|NOPERM|WRONGPASS)/.test(info.message))
      return { state: "denied", forMs: link.forMs, last: member.lastRedis };
  }
  return { ...noteMissed(member, "redis", link), last: member.lastRedis };
}

/** Call it when the member's Redis has answered, or has missed its time limit. Returns whether that was late. */
export function noteIfLate(member: Member, askedAt: number): boolean {
  const isLate = steadyNow() - askedAt >= LATENCY.lateMs;
  if (isLate) member.lateAt = steadyNow();
  return isLate;
}

export const wasLate = ({ lateAt }: Member): boolean => lateAt !== undefined && steadyNow() - lateAt < LATENCY.everyMs;

/** The long replies, which are read less often than INFO. */
function listsOf({ users, lastRedis }: Member): (readonly string[])[] {
  const settings = allSettings(lastRedis?.version ?? "");
  return users.isShort ? [settings, ALL_USERS] : [settings];
}

/** Reserves memory for the fact, the settings and the users. If they do not fit, frees the last two and returns false. */
function reserve({ settings, users }: Member, link: Link, fact: RedisUp): boolean {
  if (link.reserveFacts("redis", sizeOf(fact) + settings.bytes + users.bytes)) return true;
  settings.forget();
  users.forget();
  return false;
}

const withLists = ({ settings, users }: Member, fact: RedisUp, withSettings: boolean, withUsers: boolean): RedisUp => ({
  ...fact,
  settings: withSettings ? settings.of(fact.runId) : undefined,
  users: withUsers ? users.of(fact.runId) : undefined,
});

/**
 * Reads the state of the member's sentinel. Returns undefined if the pod has no sentinel. Never rejects.
 * @param name the name of the group in Sentinel
 */
export async function readSentinel(member: Member, name: string): Promise<SentinelFact | undefined> {
  const link = member.sentinel;
  if (link === undefined) return undefined;
  if (member.events?.state === "invalid") return downFact(member.events);
  if (link.state === "up") {
    const [debug, ...replies] = await link.all([
      ["SENTINEL", "DEBUG"],
      ["SENTINEL", "MYID"],
      ["INFO", "sentinel"],
      ["SENTINEL", "MASTER", name],
      ["SENTINEL", "SENTINELS", name],
      ["SENTINEL", "REPLICAS", name],
      ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", name],
    ]);
    const [myId, info, master, sentinels, replicas, current] = replies;
    // Only the error "No such master" proves that the sentinel does not watch the group. Without that error, require
    // all of `replies`. If one were missing, the sentinel could seem to have no peers.
    const isNotWatching = master instanceof Error && /No such master/i.test(master.message);
    const read = (isNotWatching ? [myId, info] : replies).every((reply) => !(reply instanceof Error));
    const parse = (): SentinelFact => sentinelFact(myId, info, master, sentinels, replicas, debug, current, name);
    const fact = read ? parseAndChargeCpu(link.options.cpu, parse) : undefined;
    if (fact !== undefined && link.reserveFacts("sentinel", sizeOf(fact))) {
      member.missedAt.sentinel = undefined;
      return fact;
    }
  }
  return noteMissed(member, "sentinel", link);
}

/**
 * Returns whether the member's Redis answers, or may answer again soon. One timeout does not prove that the server has
 * ended (docs/design/failover.md).
 * Side effect: if the link is neither up nor connecting, sets `member.missedAt.redis` unless it is already set.
 */
export function mayAnswer(member: Member): boolean {
  const link = member.redis;
  if (link === undefined) return false;
  return link.state === "up" || link.state === "connecting" || missedAnswer(noteMissed(member, "redis", link));
}

/** Notes that a server gave no usable answer. Returns why, and for how long the answers have been missing. */
function noteMissed({ missedAt }: Member, part: keyof Member["missedAt"], link: Link): ServerDown {
  missedAt[part] ??= steadyNow();
  return { ...downFact(link), missedMs: steadyNow() - missedAt[part] };
}

/** Returns a fact that says why a server gave no usable answer. */
export function downFact(link: Link): ServerDown {
  const { state, forMs, invalidReply } = link;
  return {
    state: state === "up" || state === "connecting" ? "unknown" : state,
    forMs,
    ...(invalidReply === undefined ? {} : { invalidReply }),
  };
}
