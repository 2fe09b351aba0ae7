/** Simulates docker/boot/guard-task, the script that the guard (guard.ts) runs. It also has the guard's pause. */
import { setTimeout as sleep } from "node:timers/promises";
import { infoFields } from "../../../handlers/observe/servers/replies.ts";
import { REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { GUARD } from "../../../model/timing.ts";
import type { RedisServer } from "../servers/redis.ts";
import type { SentinelServer } from "../servers/sentinel-commands.ts";
import { askSentinels, call } from "./answers.ts";
import { type Pod, usualDownAfter } from "./boot.ts";

export type State = "lost" | "busy" | "stopped" | "late";

const minReplicasOf = (server: RedisServer): number => Number(server.parameters.get("min-replicas-to-write") ?? 0);

/**
 * Returns the other sentinels' addresses. The guard pauses writes if it reaches fewer than `needed` of them. Returns
 * undefined if the local Redis or sentinel would not answer. Reads the servers' state directly, because simulated
 * commands are too slow for this frequent call.
 */
export function peers(
  pod: Pod,
  server: RedisServer,
  sentinel: SentinelServer | undefined,
): { needed: number; ips: string[] } | undefined {
  if (sentinel?.proc.alive !== true || sentinel.proc.frozen || server.proc.frozen) return undefined;
  const ips = sentinel.master?.sentinels.map(({ ip }) => ip) ?? [];
  const quorum = sentinel.master?.settings.quorum ?? 0;
  const half = Math.floor(ips.length / 2);
  const least = pod.hasFixedMinimum ? 0 : half;
  const most = Math.max(pod.leastReplicas ?? Number.POSITIVE_INFINITY, half);
  const needed = Math.min(Math.max(minReplicasOf(server), least), most);
  const knowsEnough = ips.length >= Math.max(2, quorum, needed);
  return { needed: knowsEnough && quorum >= 2 && ips.length - quorum < needed ? needed : 0, ips };
}

export async function isSilent(pod: Pod): Promise<boolean> {
  return (await call(pod, pod.ip, REDIS_PORT, [["PING"]])) === undefined;
}

/** Models docker/guard/server.c. The guard knows the role in advance, so the pause is its first command to a master. */
export async function pause(pod: Pod, server: RedisServer): Promise<void> {
  for (let rounds = 0; ; await sleep(GUARD.repeatMs)) {
    const pauses = server.isMaster ? [["CLIENT", "PAUSE", String(GUARD.pauseMs), "WRITE"]] : [];
    const info = (await call(pod, pod.ip, REDIS_PORT, [...pauses, ["INFO", "replication"]]))?.at(-1);
    if (info === undefined) continue;
    if (infoFields(info).get("role") !== "master") return;
    if (pauses.length === 0) continue;
    if (rounds === 0) pod.log("the guard pauses writes");
    const lags = [...String(info).matchAll(/state=online.*lag=(\d+)/g)].map(([, lag]) => Number(lag));
    const fresh = lags.filter((lag) => lag <= 1 && rounds >= 3 + 5 * lag);
    if (!server.followers.enough || fresh.length >= minReplicasOf(server)) return;
    rounds += 1;
  }
}

/**
 * Sets down-after on this pod's sentinel: short for a lost or stopped master, long for a busy master. Returns false if
 * the sentinel does not answer or refuses. Omits the script's `is_still_lost` check, which has no effect with the
 * default down-after that is simulated here.
 */
export async function report(pod: Pod, states: ReadonlyMap<string, State>): Promise<boolean> {
  const [answer] = await askSentinels(pod, [pod.ip]);
  if (answer === undefined) return false;
  const { lost, busy } = GUARD.downAfterMs;
  const state = states.get(answer.ip);
  const present = Number(answer.fields.get("down-after-milliseconds"));
  const usual = usualDownAfter(pod, present);
  const wanted = state === undefined ? usual : { lost, stopped: lost, busy, late: usual }[state];
  if (wanted === present && state !== "late") return true;
  const replies = await call(pod, pod.ip, SENTINEL_PORT, [
    ["SENTINEL", "SET", pod.group, "down-after-milliseconds", `${wanted}`],
  ]);
  if (wanted !== present) pod.log(`the guard sets down-after to ${wanted} ms`);
  return replies?.[0] === "OK";
}
