/** A server that never saves keeps no file of a full copy, so a restart cannot bring deleted keys back. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { Sandbox, type Shell } from "./sandbox.ts";
import { until } from "./wait.ts";

const NEVER_SAVES = ["--save", "", "--appendonly", "no"];
const COPY_LINK = "temp-redis-ha-copy.rdb";

/** Starts a master with one key, and returns it with a pod whose server is not started yet. */
async function masterAndPod({ onTestFinished }: TestContext, name: string, shell: Shell = "dash"): Promise<[Pod, Pod]> {
  const sandbox = await Sandbox.make(await serverBinary(name), shell);
  onTestFinished(() => sandbox.close());
  const master = await sandbox.pod();
  master.startRedis([...NEVER_SAVES, "--repl-diskless-sync-delay", "0"]);
  await master.up();
  await master.call("replicaof", "no", "one");
  await master.call("set", "session", "valid");
  return [master, await sandbox.pod()];
}

async function start(pod: Pod, args: readonly string[] = NEVER_SAVES): Promise<void> {
  pod.startRedis(args);
  await pod.up();
}

async function copy(replica: Pod, master: Pod): Promise<void> {
  await replica.call("replicaof", master.ip, "6379");
  await until("the copy", async () => (await replica.role()).endsWith("connected"));
}

async function crashAndStart(pod: Pod): Promise<void> {
  pod.kill();
  await pod.redis.ended;
  await start(pod);
}

const keysOf = async (pod: Pod): Promise<number> => Number(/keys=(\d+)/.exec((await pod.info("keyspace")).db0 ?? "")?.[1] ?? 0);
const untilLogged = (pod: Pod, text: string): Promise<boolean> =>
  until(text, async () => (await pod.redis.log()).includes(text), 60_000);
const untilNoFiles = (pod: Pod): Promise<boolean> => until("an empty folder", async () => (await readdir(pod.data)).length === 0);

/** Writes keys that are too large for the buffers, so that a delay for each key slows a copy down. */
async function addLargeKeys(master: Pod): Promise<void> {
  await master.call("config", "set", "rdbcompression", "no");
  await master.call("eval", "for i = 1, 100 do redis.call('setrange', i, 100000, 'x') end", "0");
}

test.concurrent.for(SUPPORTED)("%s: a replica has no file after its copy, and restarts empty", async (name, context) => {
  const [master, replica] = await masterAndPod(context, name);
  await start(replica);
  await copy(replica, master);
  expect(await keysOf(replica)).toBe(1);
  await untilNoFiles(replica);
  expect(await readdir(master.data)).toEqual([]);
  await crashAndStart(replica);
  expect(await keysOf(replica)).toBe(0);
});

test.concurrent.for([
  ["redis 7.0", "dash"],
  ["valkey 9.1", "ash"],
] as const)("%s, %s: a copy that was being loaded in a crash is not loaded again", async ([name, shell], context) => {
  const [master, replica] = await masterAndPod(context, name, shell);
  await addLargeKeys(master);
  await start(replica, [...NEVER_SAVES, "--key-load-delay", "300000", "--loading-process-events-interval-bytes", "1024"]);
  await replica.call("replicaof", master.ip, "6379");
  await until("the file of the copy", async () => (await readdir(replica.data)).sort().join() === `dump.rdb,${COPY_LINK}`);
  await crashAndStart(replica);
  expect(await keysOf(replica)).toBe(0);
  expect(await readdir(replica.data)).toEqual([]);
});

test.concurrent("a replica whose copy breaks off keeps its keys, and no file", async (context) => {
  const [master, replica] = await masterAndPod(context, "redis 8.0");
  await start(replica);
  await copy(replica, master);
  // The replica's own history makes the next copy a full one.
  await replica.call("replicaof", "no", "one");
  await addLargeKeys(master);
  await master.call("config", "set", "rdb-key-save-delay", "300000");
  await replica.call("replicaof", master.ip, "6379");
  await until("a part of the copy", async () => Number((await replica.info("replication")).master_sync_read_bytes) > 0);
  master.kill();
  await untilNoFiles(replica);
  expect(await keysOf(replica)).toBe(1);
});

test.concurrent("a snapshot that somebody has saved is loaded, and a copy does not leave the volume empty", async (context) => {
  const [master, pod] = await masterAndPod(context, "redis 7.0");
  await start(pod);
  for (const command of ["replicaof no one", "mset a 1 b 2", "save"]) await pod.call(...command.split(" "));
  await crashAndStart(pod);
  expect(await keysOf(pod)).toBe(2);
  expect(await pod.redis.log()).toContain("this server never saves, but . has a data file");
  await copy(pod, master);
  await crashAndStart(pod);
  expect(await keysOf(pod)).toBe(1);
});

test.concurrent.for([
  ["a server that saves", ["--save", "3600 1"]],
  ["the user's own rdb-del-sync-files no", [...NEVER_SAVES, "--rdb-del-sync-files", "no"]],
] as const)("the copy stays with %s", async ([, args], context) => {
  const [master, replica] = await masterAndPod(context, "redis 7.0");
  await start(replica, args);
  await copy(replica, master);
  expect(await readdir(replica.data)).toEqual(["dump.rdb"]);
});

test.concurrent.for(["at once", "later"])(
  "a full sync %s after SAVE leaves a snapshot, which a restart loads",
  async (when, context) => {
    const [master, pod] = await masterAndPod(context, "redis 7.0");
    // With this variable, the watcher of a new master rests at once.
    pod.startRedis(NEVER_SAVES, { env: { REDIS_HA_MIN_REPLICAS_TO_WRITE: "0" } });
    await pod.up();
    await pod.call("replicaof", "no", "one");
    await untilLogged(pod, "this server is the master");
    // LASTSAVE counts whole seconds.
    await until("the next second", async () => Number((await pod.info("server")).uptime_in_seconds) > 4);
    await pod.call("save");
    if (when === "later") await untilLogged(pod, "a client has saved");
    await copy(pod, master);
    await untilLogged(pod, "a client has saved");
    await until("the snapshot", async () => (await readdir(pod.data)).join() === "dump.rdb");
    await crashAndStart(pod);
    expect(await keysOf(pod)).toBe(1);
  },
);

test.concurrent("a snapshot that a backup script has taken away does not come back", async (context) => {
  const [, pod] = await masterAndPod(context, "redis 7.0");
  await start(pod);
  // The watcher looks only at a server that has a role, so it sees the save and the removal together.
  await pod.call("config", "set", "replica-serve-stale-data", "yes");
  expect(await pod.call("save")).toEqual(["OK"]);
  await rm(join(pod.data, "dump.rdb"));
  await pod.call("replicaof", "no", "one");
  const looks = async (): Promise<number> =>
    Number(/\d+/.exec((await pod.info("commandstats"))["cmdstat_client|list"] ?? "")?.[0]);
  await until("two rounds of the watcher", async () => (await looks()) >= 2);
  expect(await pod.config("rdb-del-sync-files")).toEqual({ "rdb-del-sync-files": "yes" });
  expect(await readdir(pod.data)).toEqual([]);
});
