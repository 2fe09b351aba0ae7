/**
 * Models docker/boot/final-save.sh: an ending master with a volume does not wait for a successor at the cost of its final
 * save. The functions have the names of those in the script. A simulated save never fails.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isStopMark, STOP_MARK, STOP_PARAMETER } from "../../../handlers/decide/rules/stopping.ts";
import { REDIS_PORT } from "../../../model/names.ts";
import { call, info, infoValue } from "./answers.ts";
import type { Pod } from "./boot.ts";
import { hold, own } from "./hold.ts";

const SAVE_BYTES_PER_S = 50_000_000;

export type Successor = "ready" | "unfinished" | "nobody";

interface Listed {
  readonly ip: string;
  readonly hasCopy: boolean;
  readonly fate: "ends" | "stays" | "silent";
}

/** Returns undefined without an answer. */
async function settingOf(pod: Pod, name: string, ip: string): Promise<string | undefined> {
  const [reply] = (await call(pod, ip, REDIS_PORT, [["CONFIG", "GET", name]])) ?? [];
  return Array.isArray(reply) ? String(reply[1] ?? "0") : undefined;
}

export const announceEnding = async (pod: Pod): Promise<boolean> =>
  (await own(pod, "CONFIG", "SET", STOP_PARAMETER, STOP_MARK.ending)) === "OK";

export const announceHandOver = async (pod: Pod): Promise<boolean> =>
  (await own(pod, "CONFIG", "SET", STOP_PARAMETER, STOP_MARK.handingOver)) === "OK";

export const isToldToSave = async (pod: Pod): Promise<boolean> =>
  (await settingOf(pod, STOP_PARAMETER, pod.ip)) === STOP_MARK.saveNow;

async function fateOf(pod: Pod, ip: string): Promise<Listed["fate"]> {
  const mark = await settingOf(pod, STOP_PARAMETER, ip);
  return mark === undefined ? "silent" : isStopMark(mark) ? "ends" : "stays";
}

/** Reads the fields of a master's INFO. */
export const parseListed = (fields: ReadonlyMap<string, string>): Omit<Listed, "fate">[] =>
  [...fields.values()].flatMap((line) => {
    const [, ip, state, offset, lag] = /^ip=([^,]*),port=\d+,state=([^,]*),offset=(\d+),lag=(\d+)/.exec(line) ?? [];
    return ip === undefined ? [] : [{ ip, hasCopy: state === "online" && Number(offset) > 0 && Number(lag) <= 6 }];
  });

async function listedReplicas(pod: Pod): Promise<Listed[]> {
  const listed = parseListed(await info(pod, pod.ip));
  return Promise.all(listed.map(async (one) => ({ ...one, fate: await fateOf(pod, one.ip) })));
}

export async function successorState(pod: Pod): Promise<Successor> {
  const staying = (await listedReplicas(pod)).filter(({ fate }) => fate !== "ends");
  for (const { ip, hasCopy } of staying) if (hasCopy && (await settingOf(pod, "replica-priority", ip)) !== "0") return "ready";
  if (staying.length > 0) return "unfinished";
  const others = pod.sentinels().filter((ip) => ip !== pod.ip);
  const fates = await Promise.all(others.map((ip) => fateOf(pod, ip)));
  return fates.includes("stays") ? "unfinished" : "nobody";
}

export async function isSaveDue(pod: Pod, elapsedMs: number, graceMs: number): Promise<boolean> {
  if (elapsedMs * 3 >= graceMs) return true;
  const fields = await info(pod, pod.ip);
  const of = (name: string): number => Number(fields.get(name) ?? 0);
  const expectedS = Math.max(
    of("used_memory") / SAVE_BYTES_PER_S,
    of("rdb_last_bgsave_time_sec"),
    of("rdb_current_bgsave_time_sec"),
  );
  return elapsedMs + (2 * Math.floor(expectedS) + 5) * 1000 >= graceMs;
}

async function awaitLastWrite(pod: Pod, replicas: readonly Listed[]): Promise<void> {
  const last = Number(await infoValue(pod, pod.ip, "master_repl_offset"));
  const until = Date.now() + 1500;
  for (const { ip } of replicas)
    while (!(Number(await infoValue(pod, ip, "slave_repl_offset")) >= last) && Date.now() <= until) await sleep(20);
}

export async function prepareFinalSave(pod: Pod): Promise<void> {
  await hold(pod);
  const ending = (await listedReplicas(pod)).filter(({ fate }) => fate === "ends");
  await awaitLastWrite(
    pod,
    ending.filter(({ hasCopy }) => hasCopy),
  );
  await own(pod, "CONFIG", "SET", "shutdown-timeout", "0");
  if (ending.length === 0) return;
  await Promise.all(ending.map(({ ip }) => call(pod, ip, REDIS_PORT, [["CONFIG", "SET", STOP_PARAMETER, STOP_MARK.saveNow]])));
  await sleep(500);
}
