/**
 * Models how the boot scripts ask sentinels and servers, and how they read the answers. Names such as `best_answer` in
 * the comments are functions of docker/boot/lib.sh.
 */
import { infoFields } from "../../../handlers/observe/servers/replies.ts";
import { flatFields } from "../../../handlers/redis/reply-fields.ts";
import { BOOT_REPORT_PARAMETER, REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { GUARD_REPORT_PARAMETER } from "../../../model/servers/guard.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { ask } from "../servers/server.ts";
import type { Network } from "../world/network.ts";
import type { Proc } from "../world/world.ts";

/** A sentinel's answer about the master. It models one output line of ask_sentinel in lib.sh. */
export interface SentinelAnswer {
  readonly from: string;
  readonly epoch: number;
  readonly ip: string;
  readonly port: number;
  readonly others: number;
  readonly fields: ReadonlyMap<string, string>;
}

/**
 * The result of best_answer. Only the sentinels with the highest epoch count.
 * - `agreeing`: how many of them report this master
 * - `voters`: the highest number of sentinels that one of them knows, including itself
 */
export interface Best {
  readonly ip: string;
  readonly epoch: number;
  readonly agreeing: number;
  readonly voters: number;
}

export interface Asker {
  readonly network: Network;
  readonly proc: Proc;
  readonly password: string | undefined;
  readonly group: string;
}

const ANSWER_MS = 1000;

/** ask_sentinels: asks the sentinels at these addresses in parallel which server is the master */
export async function askSentinels(asker: Asker, addresses: readonly string[]): Promise<SentinelAnswer[]> {
  return (await askEach(asker, addresses)).filter((answer) => typeof answer === "object");
}

/** ask_sentinel for each address: "none" if that sentinel monitors no master, undefined if it does not answer */
export function askEach(asker: Asker, addresses: readonly string[]): Promise<(SentinelAnswer | "none" | undefined)[]> {
  return Promise.all(
    addresses.map(async (from): Promise<SentinelAnswer | "none" | undefined> => {
      const replies = await call(asker, from, SENTINEL_PORT, [["SENTINEL", "MASTER", asker.group]]);
      const fields = flatFields(replies?.[0]);
      const ip = (await promoted(asker, from, fields)) ?? fields.get("ip");
      if (ip === undefined) return replies === undefined ? undefined : "none";
      return {
        from,
        ip,
        port: Number(fields.get("port")),
        epoch: Number(fields.get("config-epoch")),
        others: Number(fields.get("num-other-sentinels")),
        fields,
      };
    }),
  );
}

/**
 * If this sentinel leads a failover, asks it for the master's current address. Otherwise returns undefined. The extra
 * query is needed because SENTINEL MASTER reports the new epoch with the old address right after a promotion.
 */
async function promoted(asker: Asker, from: string, fields: ReadonlyMap<string, string>): Promise<string | undefined> {
  if (fields.get("flags")?.includes("failover_in_progress") !== true) return undefined;
  const [current] = (await call(asker, from, SENTINEL_PORT, [["SENTINEL", "GET-MASTER-ADDR-BY-NAME", asker.group]])) ?? [];
  return Array.isArray(current) && typeof current[0] === "string" ? current[0] : undefined;
}

/** best_answer: the answer with the highest config-epoch; in a tie, the most frequent answer */
export function bestAnswer(answers: readonly SentinelAnswer[]): Best | undefined {
  const epoch = Math.max(-1, ...answers.map((answer) => answer.epoch));
  const top = answers.filter((answer) => answer.epoch === epoch);
  const counts = new Map<string, number>();
  for (const { ip } of top) counts.set(ip, (counts.get(ip) ?? 0) + 1);
  const [best] = [...counts].sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1));
  if (best === undefined) return undefined;
  return { ip: best[0], epoch, agreeing: best[1], voters: Math.max(...top.map(({ others }) => others + 1)) };
}

/** is_reached: whether at least half of the sentinels in `others` monitor `master` and get PING replies from it */
export function isReached(answers: readonly SentinelAnswer[], master: string, others: readonly string[]): boolean {
  const pingAge = ({ ip, fields }: SentinelAnswer): number =>
    ip === fields.get("ip") ? Number(fields.get("last-ping-sent")) : 0;
  const reaching = answers.filter((answer) => answer.ip === master && pingAge(answer) < SENTINELS.unansweredMs);
  return reaching.filter(({ from }) => others.includes(from)).length * 2 >= others.length;
}

export async function call(
  asker: Asker,
  ip: string,
  port: number,
  commands: string[][],
  withinMs = ANSWER_MS,
): Promise<readonly unknown[] | undefined> {
  return ask(asker.network, asker.proc, { ip, port, password: asker.password }, commands, withinMs);
}

/**
 * role_of: returns ["master", …] or ["slave", ip, port, state]. Returns an empty list if the server does not answer.
 */
export async function roleOf(asker: Asker, ip: string): Promise<readonly string[]> {
  const replies = await call(asker, ip, REDIS_PORT, [["ROLE"]]);
  const role = replies?.[0];
  return Array.isArray(role) ? role.slice(0, 4).map(String) : [];
}

/** Models is_group_master in lib.sh. */
export async function isGroupMaster(asker: Asker, ip: string): Promise<boolean> {
  if ((await roleOf(asker, ip))[0] !== "master") return false;
  const replies = await call(asker, ip, REDIS_PORT, [["CONFIG", "GET", BOOT_REPORT_PARAMETER]]);
  return String(replies?.[0]).includes("redis-ha uid=");
}

export async function infoValue(asker: Asker, ip: string, key: string): Promise<string | undefined> {
  return (await info(asker, ip)).get(key);
}

export async function info(asker: Asker, ip: string): Promise<Map<string, string>> {
  return infoFields((await call(asker, ip, REDIS_PORT, [["INFO"]]))?.[0]);
}

/** The variable target_offset of standing.sh. */
export interface Target {
  offset?: string | undefined;
}

/** has_caught_up in standing.sh */
export async function hasCaughtUp(pod: Asker & { readonly ip: string }, master: string, target: Target): Promise<boolean> {
  target.offset ??= await infoValue(pod, master, "master_repl_offset");
  return Number(await infoValue(pod, pod.ip, "slave_repl_offset")) >= Number(target.offset);
}

/** has_resigned in standing.sh */
export async function hasResigned(asker: Asker, ip: string): Promise<boolean> {
  const replies = await call(asker, ip, REDIS_PORT, [["CONFIG", "GET", GUARD_REPORT_PARAMETER]]);
  return String(replies?.[0]).endsWith(" standing=resigned");
}

export const hasKeys = async (asker: Asker, ip: string): Promise<boolean> => (await info(asker, ip)).has("db0");

/** The entries of SENTINEL REPLICAS, as the function `records` in lib.sh reads them. */
export async function replicasOf(asker: Asker, sentinel: string): Promise<{ ip: string; flags: string; runId: string }[]> {
  return entries(asker, sentinel, "REPLICAS");
}

export async function entries(
  asker: Asker,
  sentinel: string,
  what: "REPLICAS" | "SENTINELS",
): Promise<{ ip: string; flags: string; runId: string; voted: number }[]> {
  const reply = (await call(asker, sentinel, SENTINEL_PORT, [["SENTINEL", what, asker.group]]))?.[0];
  if (!Array.isArray(reply)) return [];
  return reply.map((one) => {
    const fields = flatFields(one);
    return {
      ip: fields.get("ip") ?? "",
      flags: fields.get("flags") ?? "",
      runId: fields.get("runid") ?? "",
      voted: Number(fields.get("voted-leader-epoch") ?? "0"),
    };
  });
}
