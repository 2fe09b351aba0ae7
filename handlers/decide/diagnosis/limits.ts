/** Warns of each limit that a running server is close to or has reached. Plans no actions. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { PodFact, RedisUp } from "../../../model/facts.ts";
import { redisUp } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { type LimitMessage, type Usage, withHelp } from "../../../model/status/causes.ts";
import { mebibytes } from "../../../model/status/pod-remarks.ts";
import { plural } from "../../../model/text/plural.ts";
import { CAUSES } from "../../../model/timing.ts";
import type { Policy } from "../policy.ts";
import { moreMemory } from "./what-helps.ts";

/** The share of a limit at which the warning begins. The kernel gives no second chance, so its warning is earlier. */
const WARN_AT = { container: 0.8, server: 0.9 } as const;
/** The share of the container's limit that a full cache may use beyond its maxmemory, and in all. */
const FULL_CACHE = { overhead: 0.2, atMost: 0.95 } as const;
/** A warning ends this far below its start, so that a value near the threshold gives one Warning. */
const MARGIN = 0.05;

export const HELP = {
  maxmemory: ADVICE.makeRoomInMemory().text,
  maxclients: ADVICE.allowMoreClients().text,
} as const;

/** Whether a server uses so much of maxmemory or maxclients that it gets a warning. */
export const isNearLimit = (used: number, limit: number): boolean => used >= limit * WARN_AT.server;

/** Whether the server may evict each of its keys, so that no write fails at maxmemory. A `volatile-` policy needs an expiry. */
export const isCache = ({ keys }: RedisUp, { policy, expiringKeys }: Usage): boolean =>
  policy.startsWith("allkeys-") || (policy.startsWith("volatile-") && expiringKeys >= keys);

type Counter = keyof Usage["enforced"];

/** When the server last refused a client because of this limit; -Infinity if this process has never seen that. */
export const lastEnforcedAt = (memory: Memory | undefined, { runId }: RedisUp, counter: Counter): number =>
  memory?.enforcedAt?.get(runId)?.[counter] ?? Number.NEGATIVE_INFINITY;

interface Server {
  readonly pod: PodFact;
  readonly redis: RedisUp;
  readonly usage: Usage;
}

interface Limit {
  readonly reason: Reason;
  /** the use as a share of the limit, minus the share at which the warning begins; undefined: there is no limit */
  readonly excess?: (server: Server) => number | undefined;
  /** the counters that rise when the server enforces the limit */
  readonly counters: readonly Counter[];
  /** a change of this value renews the message, which otherwise stays as it was */
  readonly stage?: (server: Server) => boolean;
  readonly message: (server: Server, risen: readonly string[]) => string;
}

const over = (used: number, limit: number | undefined, share: number): number | undefined =>
  limit === undefined || limit <= 0 ? undefined : used / limit - share;

/** A cache is meant to be full, and its data cannot grow. So its usual overhead must not raise a Warning that never ends. */
function memoryLowAt({ pod: { memoryLimit = Number.POSITIVE_INFINITY }, usage }: Server): number {
  const maxmemoryShare = usage.maxmemory / memoryLimit;
  if (usage.policy === "noeviction" || maxmemoryShare >= WARN_AT.container) return WARN_AT.container;
  const usualShare = Math.min(maxmemoryShare + FULL_CACHE.overhead, FULL_CACHE.atMost);
  return Math.max(WARN_AT.container, usualShare);
}

function atMaxmemory({ policy, evictedKeys }: Usage): string {
  if (!policy.startsWith("volatile-")) return "At the limit";
  const evicts =
    evictedKeys === undefined ? "At the limit it evicts" : `It has evicted ${plural(evictedKeys, "key")}, and goes on to evict`;
  return `${evicts} keys that have an expiry, such as sessions. When only the others are left,`;
}

const LIMITS: readonly Limit[] = [
  {
    reason: REASON.MemoryLow,
    excess: (server) => over(server.usage.bytes, server.pod.memoryLimit, memoryLowAt(server)),
    counters: [],
    message: ({ pod, usage }) =>
      withHelp(
        `pod ${pod.name} has reached ${mebibytes(usage.bytes)} of its memory limit of ${mebibytes(pod.memoryLimit ?? 0)}. At the limit the server is killed (OOMKilled), and its replicas hold as much`,
        moreMemory(pod),
      ),
  },
  {
    reason: REASON.MaxmemoryReached,
    // A cache is meant to be full. INFO does not say how large the keys without an expiry are: one of them can be a queue
    // that fills the memory. A replica ignores maxmemory.
    excess: ({ redis, usage }) =>
      redis.role === "master" && !isCache(redis, usage) ? over(usage.dataBytes, usage.maxmemory, WARN_AT.server) : undefined,
    counters: ["maxmemory"],
    stage: ({ usage }) => usage.evictedKeys !== undefined,
    message: ({ pod, usage }) =>
      withHelp(
        `pod ${pod.name} has reached ${mebibytes(usage.dataBytes)} of its maxmemory of ${mebibytes(usage.maxmemory)}, with maxmemory-policy ${usage.policy}. ${atMaxmemory(usage)} writes fail: "OOM command not allowed when used memory > 'maxmemory'"`,
        HELP.maxmemory,
      ),
  },
  {
    reason: REASON.MaxclientsReached,
    excess: ({ usage }) => over(usage.clients, usage.maxclients, WARN_AT.server),
    counters: ["maxclients"],
    message: ({ pod, usage }, risen) =>
      withHelp(
        `pod ${pod.name} ${risen.length > 0 ? "has rejected connections, with" : `has reached ${usage.clients} connections of`} its maxclients of ${usage.maxclients}. At the limit clients, replicas and sentinels get "ERR max number of clients reached"`,
        HELP.maxclients,
      ),
  },
  {
    reason: REASON.BufferLimitReached,
    counters: ["outputBuffer", "queryBuffer"],
    message: ({ pod, redis }, risen) => {
      const setting = risen.includes("outputBuffer") ? "client-output-buffer-limit" : "client-query-buffer-limit";
      return withHelp(
        `pod ${pod.name} has closed the connection of a client or replica that exceeded ${withValue(setting, redis)}`,
        `raise ${setting}, or find the slow or large client in the server's log`,
      );
    },
  },
];

/** A setting's name, and its value if the handlers have read it. */
export function withValue(setting: string, { settings }: RedisUp): string {
  const value = settings?.[setting];
  return value === undefined || !/^[a-z\d ]{1,120}$/.test(value) ? setting : `${setting} (${value})`;
}

export const limits: Policy = ({ facts, memory }) => {
  const servers = redisUp(facts)
    .flatMap(({ member: { pod }, redis }): Server[] => (redis.usage === undefined ? [] : [{ pod, redis, usage: redis.usage }]))
    .sort((a, b) => Number(b.redis.role === "master") - Number(a.redis.role === "master"));
  const risen = ({ redis, usage }: Server, counters: readonly Counter[]): Counter[] =>
    counters.filter((name) => usage.enforced[name] > (memory.enforced?.get(redis.runId)?.[name] ?? Number.POSITIVE_INFINITY));
  const repeated = new Map<string, LimitMessage>();
  const notices = LIMITS.flatMap(({ reason, excess, counters, stage, message }) => {
    // The subject of a message is the UID of the pod that it names. The message ends with that pod.
    const last = memory.limits?.get(reason);
    const before = facts.members.some(({ pod }) => pod.uid === last?.subject) ? last : undefined;
    const from = before === undefined ? 0 : -MARGIN;
    const affected = servers.filter((one) => risen(one, counters).length > 0 || (excess?.(one) ?? -1) >= from);
    const same = affected.find(({ pod }) => pod.uid === before?.subject);
    const server = same ?? affected[0];
    const now = server && {
      message: same && before && before.stage === stage?.(same) ? before.message : message(server, risen(server, counters)),
      stage: stage?.(server),
      subject: server.pod.uid,
      seenAt: facts.at,
    };
    const shown = now ?? before;
    if (shown === undefined || facts.at - shown.seenAt > (excess === undefined ? CAUSES.shownMs : CAUSES.lingerMs)) return [];
    repeated.set(reason, shown);
    return [{ reason, message: shown.message }];
  });
  const enforced = new Map(servers.map(({ redis, usage }) => [redis.runId, usage.enforced]));
  const enforcedAt = new Map(
    servers.map((server) => {
      const now = Object.fromEntries(risen(server, ["maxmemory", "maxclients"]).map((name) => [name, facts.at]));
      return [server.redis.runId, { ...memory.enforcedAt?.get(server.redis.runId), ...now }];
    }),
  );
  return { actions: [], notices, memory: { limits: repeated.size === 0 ? undefined : repeated, enforced, enforcedAt } };
};
