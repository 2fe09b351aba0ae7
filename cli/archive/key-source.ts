/** Reads keys from the server of a temporary pod, through a port-forward. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis, RedisOptions } from "ioredis";
import { lacksRight } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { REDIS_PORT } from "../../model/names.ts";
import { EXIT, Problem } from "../exit.ts";
import type { Target } from "../target.ts";
import { SERVER } from "./export-pod.ts";
import { statusOf } from "./group.ts";
import { needs, type Place } from "./in-pod.ts";

export interface Key {
  readonly db: number;
  readonly name: Buffer;
  /** its size in memory */
  readonly bytes: number;
}

const SCAN_COUNT = 20_000;
const SIZES = "local r = {} for i, k in ipairs(ARGV) do r[i] = redis.call('MEMORY', 'USAGE', k) or 0 end return r";
/** Returns the time of expiry, or 0, and the value of each key. Redis 6.2 has no PEXPIRETIME. */
const DUMPS = `local r, now = {}, redis.call('TIME')
for i, k in ipairs(ARGV) do
  local at = redis.pcall('PEXPIRETIME', k)
  if type(at) ~= 'number' then at = redis.call('PTTL', k) at = at < 0 and at or at + now[1] * 1000 + math.floor(now[2] / 1000) end
  r[i] = { math.max(at, 0), redis.call('DUMP', k) }
end return r`;

export class KeySource {
  readonly #commands: Redis;
  readonly #expiries: Redis;
  readonly #expired = new Set<string>();

  private constructor(commands: Redis, expiries: Redis) {
    this.#commands = commands;
    this.#expiries = expiries;
  }

  /** Waits until the server has loaded its files, and from then on counts the matching keys that expire. */
  static async open(target: Target, place: Place, patterns: readonly string[], signal: AbortSignal): Promise<KeySource> {
    const commands = await untilLoaded(target, place, signal);
    const source = new KeySource(commands, await untilLoaded(target, place, signal));
    await commands.config("SET", "notify-keyspace-events", "Kx");
    await commands.config("SET", "client-output-buffer-limit", "pubsub 0 0 0");
    source.#expiries.on("pmessageBuffer", (_, channel: Buffer) => source.#expired.add(channel.toString("latin1")));
    await source.#expiries.psubscribe(...patterns.map((pattern) => `__keyspace@*__:${pattern}`));
    return source;
  }

  /** Returns the keys that match and have not expired, by database, and the number of those that have. */
  async find(patterns: readonly string[]): Promise<{ keys: Key[]; expired: number }> {
    const redis = this.#commands;
    await redis.replicaof("NO", "ONE");
    const keys: Key[] = [];
    for (const [, db] of (await redis.info("keyspace")).matchAll(/^db(\d+):/gm)) {
      await redis.select(Number(db));
      // SCAN can return a key twice, and so can two patterns.
      const seen = new Set<string>();
      for (const match of patterns)
        for await (const page of redis.scanBufferStream({ match, count: SCAN_COUNT }) as AsyncIterable<Buffer[]>) {
          const names = page.filter((name) => seen.size < seen.add(name.toString("latin1")).size);
          const sizes = (await redis.call("EVAL", [SIZES, 0, ...names])) as number[];
          for (const [at, name] of names.entries()) if (sizes[at]) keys.push({ db: Number(db), name, bytes: sizes[at] });
        }
    }
    await this.#expiries.ping();
    return { keys, expired: this.#expired.size };
  }

  /** @param keys of one database. One that has expired meanwhile has no value */
  async dump(keys: readonly Key[]): Promise<[expiresAt: number, value: Buffer | null][]> {
    const selecting = this.#commands.select(keys[0]?.db ?? 0);
    const [, dumps] = await Promise.all([
      selecting,
      this.#commands.callBuffer("EVAL", [DUMPS, 0, ...keys.map(({ name }) => name)]),
    ]);
    return dumps as [number, Buffer | null][];
  }

  close(): void {
    for (const redis of [this.#commands, this.#expiries]) redis.disconnect();
  }
}

const RETRY_MS = 100;

/** @throws Error if the pod's server has ended */
export async function untilLoaded({ kube }: Target, place: Place, signal: AbortSignal): Promise<Redis> {
  const { Redis } = await import("ioredis");
  for (; ; await sleep(RETRY_MS, undefined, { signal })) {
    const stream = await kube.tunnel({ ...place, port: REDIS_PORT });
    let failure: unknown;
    stream.on("error", (error) => (failure ??= error));
    signal.addEventListener("abort", () => stream.destroy());
    const Connector = class {
      check = (): boolean => true;
      connect = async (): Promise<unknown> => Object.assign(stream, { setNoDelay: () => stream, setKeepAlive: () => stream });
      disconnect = (): unknown => stream.destroy();
    } as unknown as RedisOptions["Connector"];
    const redis = new Redis({ Connector, protocol: 2, lazyConnect: true, retryStrategy: null, maxLoadingRetryTime: RETRY_MS });
    redis.on("error", () => undefined);
    if (
      await redis.connect().then(
        () => true,
        () => false,
      )
    )
      return redis;
    if (lacksRight(failure)) needs("use pods/portforward", place.namespace)(failure);
    const pod = await kube.get<Pod>(PATH.pods(place.namespace, place.pod));
    if (statusOf(pod, SERVER)?.state?.terminated !== undefined) throw new Problem("the source cannot be loaded", EXIT.refused);
  }
}
