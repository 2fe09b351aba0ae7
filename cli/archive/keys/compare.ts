/** Reads the states of keys from servers, and finds the keys in which two servers differ. It keeps only one page of them. */
import type { Redis } from "ioredis";
import { trueExpiry } from "../../../archive/play/keep-expired.ts";
import { globAsRegExp } from "../../../archive/read/commands.ts";
import { runScript, type Word } from "./scripts.ts";
import {
  bytesOf,
  type Change,
  exists,
  hasExpired,
  isSame,
  type Judged,
  type Mode,
  NONE,
  needsDigest,
  type State,
  verdictOf,
} from "./verdict.ts";

export interface Batch<T = Change> {
  readonly db: number;
  readonly changes: readonly T[];
}

/** The servers with the data before and after a period. A restore has only the first. */
export interface Past {
  readonly before: Redis;
  readonly after?: Redis;
  /** the end of the period */
  readonly until?: number;
}

const SCAN_COUNT = 20_000;
/** Small batches leave a master's clients their turns. A larger key is a batch of its own. */
export const BATCH = { keys: 500, bytes: 1024 * 1024 } as const;

export function* batchesOf<T>(items: readonly T[], sizeOf: (item: T) => number = () => 0): Generator<T[]> {
  let [batch, bytes] = [[] as T[], 0];
  for (const item of items) {
    if (batch.length >= BATCH.keys || (batch.length > 0 && bytes + sizeOf(item) > BATCH.bytes)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += sizeOf(item);
  }
  if (batch.length > 0) yield batch;
}

type Row = [type: Buffer, expiresAt: number, bytes: number, digest: Buffer];

async function statesOf(redis: Redis, keys: readonly Word[], digests: string): Promise<{ states: State[]; time: number }> {
  const states: State[] = [];
  let [time, rows, place]: [number, Row[], Word[]] = [0, [], [0, 0, 0]];
  while (states.length < keys.length) {
    const done = states.length;
    [time, rows, place] = await runScript<[number, Row[], Word[]]>(redis, "STATES", keys.slice(done), [
      digests.slice(done),
      ...place,
    ]);
    for (const [type, at, bytes, digest] of rows)
      states.push({ type: String(type), expiresAt: trueExpiry(at), bytes, digest: String(digest) });
  }
  return { states, time };
}

/** Compares with the master's selected database. */
export async function judge(master: Redis, changes: readonly Change[], mode: Mode): Promise<Judged[]> {
  const keys = changes.map(({ name }) => bytesOf(name));
  const { states, time } = await statesOf(master, keys, changes.map((one) => Number(needsDigest(one, mode))).join(""));
  return changes.map((change, at) => {
    const now = states[at] ?? NONE;
    return { ...change, now, verdict: verdictOf(change, now, time, mode) };
  });
}

/** Yields pages of names, in latin1. */
async function* scan(redis: Redis, patterns: readonly string[]): AsyncGenerator<string[]> {
  for (const [index, pattern] of patterns.entries()) {
    const earlier = patterns.slice(0, index).map(globAsRegExp);
    let cursor = "0";
    do {
      const [next, page] = await redis.scanBuffer(cursor, "MATCH", pattern, "COUNT", SCAN_COUNT);
      yield page.map((key) => key.toString("latin1")).filter((name) => !earlier.some((one) => one.test(name)));
      cursor = String(next);
    } while (cursor !== "0");
  }
}

/** Returns the script's reply for each name. All batches are sent at once, because a round trip to a pod can be slow. */
async function askEach<T>(redis: Redis, script: "CHECKSUMS" | "EXISTS", names: readonly string[]): Promise<T[]> {
  const asking = [...batchesOf(names)].map((batch) => runScript<T[]>(redis, script, batch.map(bytesOf)));
  return (await Promise.all(asking)).flat();
}

/** Yields pages of the names that may differ. A period changes few keys, and a checksum costs far less than a state. */
async function* candidatesOf({ before, after }: Past, patterns: readonly string[]): AsyncGenerator<string[]> {
  if (after === undefined) return yield* scan(before, patterns);
  for await (const names of scan(before, patterns)) {
    const checksumsOf = (redis: Redis): Promise<(Buffer | null)[]> => askEach(redis, "CHECKSUMS", names);
    const [former, later] = await Promise.all([checksumsOf(before), checksumsOf(after)]);
    yield names.filter((_, at) => !(former[at] && later[at]?.equals(former[at])));
  }
  for await (const names of scan(after, patterns)) {
    const existed = await askEach<number>(before, "EXISTS", names);
    yield names.filter((_, at) => existed[at] === 0);
  }
}

/** While a batch is yielded, both servers have its database selected. */
export async function* changesOf(past: Past, patterns: readonly string[]): AsyncGenerator<Batch> {
  const { before, after, until = 0 } = past;
  const servers = after === undefined ? [before] : [before, after];
  const keyspaces = await Promise.all(servers.map((redis) => redis.info("keyspace")));
  const differing = async (names: readonly string[]): Promise<Change[]> => {
    const digests = after === undefined ? "" : "1".repeat(names.length);
    const [former, later] = await Promise.all(servers.map((redis) => statesOf(redis, names.map(bytesOf), digests)));
    return names
      .map((name, at) => ({ name, before: former?.states[at] ?? NONE, after: later?.states[at] ?? NONE }))
      .filter((one) => (after === undefined ? exists(one.before) : !isSame(one.before, one.after)))
      .map((one) => (hasExpired(one.before, until) ? { ...one, mayHaveLapsed: true } : one));
  };
  for (const db of new Set([...keyspaces.join("\n").matchAll(/^db(\d+):/gm)].map(([, number]) => Number(number)))) {
    await Promise.all(servers.map((redis) => redis.select(db)));
    for await (const page of candidatesOf(past, patterns))
      for (const names of batchesOf(page)) yield { db, changes: await differing(names) };
  }
}
