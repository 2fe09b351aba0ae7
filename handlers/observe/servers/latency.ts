/** Measures how long a server lets a client wait, as `redis-cli --latency` does, and reads what it did meanwhile. */
import { setTimeout as sleep } from "node:timers/promises";
import { steadyNow } from "../../../model/clock.ts";
import { isSlow, type Latency, type SlowCommand } from "../../../model/servers/latency.ts";
import { copyOf } from "../../../model/text/short.ts";
import { LATENCY } from "../../../model/timing.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import type { Link } from "../../redis/link.ts";
import { infoFields } from "./replies.ts";

/** Long, because a missed time limit marks the server as silent, and that is for the rounds to find. */
const ANSWER_MS = 10_000;
const MAX_ENTRIES = 32;

async function timeOfPing(link: Link | undefined): Promise<number> {
  const askedAt = steadyNow();
  await link?.all([["PING"]], ANSWER_MS);
  return steadyNow() - askedAt;
}

/**
 * Returns undefined if the server is not slow. Never rejects.
 * @param sentinel is asked at the same moments. What delays both answers is the network's or this process's fault
 */
export async function measureLatency(link: Link, sentinel: Link | undefined, wasSlow: boolean): Promise<Latency | undefined> {
  const [before] = await link.all([["INFO"]], ANSWER_MS);
  const start = steadyNow();
  const delays: number[] = [];
  while (steadyNow() - start < (wasSlow || delays.length > 0 ? LATENCY.probeMs : LATENCY.glanceMs) && !link.isClosed) {
    await sleep(LATENCY.pauseMs);
    const [own, usual] = await Promise.all([timeOfPing(link), timeOfPing(sentinel)]);
    if (own - usual >= LATENCY.lateMs) delays.push(own - usual);
  }
  const waitedMs = delays.reduce((sum, ms) => sum + ms, 0);
  const share = waitedMs / (steadyNow() - start);
  if (!isSlow({ share })) return undefined;
  const [after, log] = await link.all([["INFO"], ["SLOWLOG", "GET", String(MAX_ENTRIES)]], ANSWER_MS);
  const activity = parseAndChargeCpu(link.options.cpu, () => activityOf(before, after, log));
  return { at: steadyNow(), waitedMs, share, longestMs: Math.max(...delays), ...activity };
}

type Activity = Omit<Latency, "at" | "waitedMs" | "share" | "longestMs">;

/** Compares two replies to INFO, and takes from SLOWLOG what has ended since the first. Pure. */
export function activityOf(before: unknown, after: unknown, log: unknown): Activity {
  const [first, last] = [infoFields(before), infoFields(after)];
  const rise = (name: string): number => Number(last.get(name)) - Number(first.get(name));
  const cores = (rise("used_cpu_user") + rise("used_cpu_sys")) / (rise("server_time_usec") / 1e6);
  const sinceS = Math.floor(Number(first.get("server_time_usec")) / 1e6);
  return {
    commands: Array.isArray(log) ? log.slice(0, MAX_ENTRIES).flatMap((entry) => slowCommandOf(entry, sinceS)) : [],
    cores: Number.isFinite(cores) ? cores : undefined,
    forkMs: rise("total_forks") > 0 ? Number(last.get("latest_fork_usec")) / 1000 || 0 : 0,
    hasChild: last.get("rdb_bgsave_in_progress") === "1" || last.get("aof_rewrite_in_progress") === "1",
    isFsyncLate: rise("aof_delayed_fsync") > 0,
  };
}

const printable = (text: unknown): string =>
  copyOf(
    String(text)
      .slice(0, 64)
      .replace(/[^!-~]/g, "?"),
  );

/** An entry has an ID, a time, a duration in µs, the command with its arguments, and the client's address and name. */
function slowCommandOf(entry: unknown, sinceS: number): SlowCommand[] {
  const [, atS, micros, words, address = "", name = ""] = Array.isArray(entry) ? entry : [];
  const ms = Number(micros) / 1000;
  if (!Array.isArray(words) || !Number.isFinite(ms) || !(Number(atS) >= sinceS)) return [];
  const client = printable(address).replace(/:\d+$/, "") + (name === "" ? "" : ` (${printable(name)})`);
  return [{ name: printable(words[0]).toUpperCase(), client, ms }];
}
