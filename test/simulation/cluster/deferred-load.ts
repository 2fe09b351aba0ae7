/** Models docker/boot/deferred-load.sh. Only a large dataset is slow enough to load. */
import { setTimeout as sleep } from "node:timers/promises";
import { RESTARTS_TO_LOAD } from "../../../handlers/decide/rules/deferred-load.ts";
import { infoFields } from "../../../handlers/observe/servers/replies.ts";
import { REDIS_PORT } from "../../../model/names.ts";
import type { Disk } from "../servers/data.ts";
import type { RedisServer } from "../servers/redis.ts";
import { call, isGroupMaster, roleOf } from "./answers.ts";
import { chooseMaster, type Pod } from "./boot.ts";

const SUCCESSOR_WAIT_MS = 4000;
const ELECTION_WAIT_MS = 30_000;

async function readInfo(pod: Pod, ip: string): Promise<ReadonlyMap<string, string>> {
  return infoFields((await call(pod, ip, REDIS_PORT, [["INFO"]]))?.[0]);
}

async function hasSuccessor(pod: Pod): Promise<boolean> {
  const others = pod.sentinels().filter((ip) => ip !== pod.ip);
  const replies = await Promise.all(others.map((ip) => readInfo(pod, ip)));
  return replies.some((info) => info.get("role") === "master" || Number(info.get("slave_priority")) > 0);
}

async function needsFullCopy(pod: Pod, disk: Disk, master: string): Promise<boolean> {
  if (disk.kind === "aof") return true;
  const info = await readInfo(pod, master);
  if (!info.has("role")) return false;
  const nextByte = disk.head.offset + 1;
  const isFormerHistory = disk.replid === info.get("master_replid2") && nextByte <= Number(info.get("second_repl_offset"));
  if (disk.replid !== info.get("master_replid") && !isFormerHistory) return true;
  return info.get("repl_backlog_active") === "0" || nextByte < Number(info.get("repl_backlog_first_byte_offset"));
}

/** Models should_defer_load. Returns the master whose copy will replace the data, or undefined if the server must load. */
export async function masterToCopy(pod: Pod, disk: Disk): Promise<{ ip: string; port: number } | undefined> {
  const waitUntil = Date.now() + SUCCESSOR_WAIT_MS;
  for (;;) {
    const master = await chooseMaster(pod);
    if (master.port === REDIS_PORT) return (await needsFullCopy(pod, disk, master.ip)) ? master : undefined;
    if (Date.now() >= waitUntil || !(await hasSuccessor(pod))) return undefined;
    await sleep(100);
  }
}

/** Models watch_deferred_load. `restart` ends the server without a save. */
export async function watchDeferredLoad(pod: Pod, server: RedisServer, restart: () => void): Promise<void> {
  let masterSeenAt = Date.now();
  let received = 0;
  const isMasterLost = async (master: string): Promise<boolean> => {
    const hasProgressed = server.following.receivedBytes > received;
    received = server.following.receivedBytes;
    if (hasProgressed || (await isGroupMaster(pod, master))) masterSeenAt = Date.now();
    const overdueMs = Date.now() - masterSeenAt - pod.downAfterMs;
    return overdueMs > ELECTION_WAIT_MS || (overdueMs > 0 && !(await hasSuccessor(pod)));
  };
  while (server.files.isDeferred) {
    const [role, master = ""] = await roleOf(pod, pod.ip);
    if (role !== undefined && server.files.isDeferred && (role === "master" || (await isMasterLost(master)))) {
      pod.log(RESTARTS_TO_LOAD);
      return restart();
    }
    await sleep(500);
  }
}
