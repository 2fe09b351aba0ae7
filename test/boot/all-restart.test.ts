/**
 * Sentinel must not promote a restarted server until that server has followed a master. After a restart with an AOF,
 * the replication offsets do not show which server has the data, so Sentinel could choose an empty server. The test
 * kills all Redis servers and restarts only the replicas. The sentinels keep running; there are no handlers.
 */
import { mkdir, rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox, type Shell } from "./sandbox.ts";
import { pause, until, untilKey } from "./wait.ts";

/**
 * How long the test watches for an unwanted promotion, in ms. This is long enough for down-after to expire and
 * for Sentinel to attempt two failovers.
 */
const ELECTION_MS = 12_000;
const AOF = ["--appendonly", "yes"];
const BY_ANNOTATION = { REDIS_HA_PRIORITY: "70" };

const priority = async (pod: Pod): Promise<string | undefined> => (await pod.config("replica-priority"))["replica-priority"];

async function follows(pod: Pod, master: Pod): Promise<void> {
  await until(`${pod.ip} to follow`, async () => (await pod.role()) === `slave ${master.ip} 6379 connected`, 25_000);
}

test.concurrent.each([
  ["redis", "7.0", "dash"],
  ["valkey", "9.", "ash"],
] as const)("%s %s: only a server that has followed a master can be elected", async (name, version, shell: Shell) => {
  const sandbox = await Sandbox.make(await serverBinary(`${name} ${version}`), shell);
  try {
    const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
    const [master, full, empty] = pods;
    await sandbox.publish(pods);
    for (const pod of pods) {
      pod.startSentinel();
      pod.startRedis([...AOF, "--replica-priority", "50"], { env: pod === empty ? BY_ANNOTATION : {} });
    }
    for (const pod of pods) await pod.up();
    await master.call("replicaof", "no", "one");
    for (const pod of pods) {
      await until("the sentinel", async () => (await pod.callSentinel("ping"))[0] === "PONG");
      await pod.callSentinel("sentinel", "monitor", GROUP, master.ip, "6379", "2");
      const settings = ["auth-pass", PASSWORD, "down-after-milliseconds", "2000", "failover-timeout", "2000"];
      expect(await pod.callSentinel("sentinel", "set", GROUP, ...settings)).toEqual(["OK"]);
    }
    for (const pod of [full, empty]) await follows(pod, master);
    await until("the user's priority", async () => (await priority(full)) === "50" && (await priority(master)) === "50");
    await until("the annotation's priority", async () => (await priority(empty)) === "70");
    for (const pod of pods) await until("all replicas known", async () => (await pod.monitored())["num-slaves"] === "2");
    for (let key = 0; key < 100; key++) await master.call("set", `key${key}`, "value");
    await untilKey(pods, "key99");

    for (const pod of pods) pod.redis.kill();
    for (const pod of pods) await pod.redis.ended;
    await rm(empty.data, { recursive: true });
    await mkdir(empty.data);
    // The master stays down.
    full.startRedis([...AOF, "--replica-priority", "50"]);
    empty.startRedis(AOF);
    for (const pod of [full, empty]) await pod.up();
    await until("the sentinels to miss the master", async () => (await full.monitored()).flags?.includes("o_down"), 20_000);
    await pause(ELECTION_MS);
    expect(await Promise.all([full, empty].map((pod) => pod.role()))).not.toContain("master");
    expect(await Promise.all([full, empty].map(priority))).toEqual(["0", "0"]);

    // Promote the server with the data, as a user or the handlers would.
    await full.call("replicaof", "no", "one");
    await empty.call("replicaof", full.ip, "6379");
    await follows(empty, full);
    // Do not expect all 100 keys. With `appendfsync everysec` and a slow disk, Redis writes to the AOF up to 2 s
    // late, so a killed server can lose its last writes.
    expect(await full.call("dbsize")).not.toEqual(["0"]);
    expect(await empty.call("dbsize")).toEqual(await full.call("dbsize"));
    await until("electable again", async () => (await priority(full)) === "50" && (await priority(empty)) === "100");
  } finally {
    await sandbox.close();
  }
});
