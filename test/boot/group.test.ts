/** Tests a group of three pods without handlers. The boot scripts alone must keep the group's data. */
import { mkdir, rm } from "node:fs/promises";
import { Redis } from "ioredis";
import { expect, test } from "vitest";
import { PLACEHOLDER } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox, type Shell } from "./sandbox.ts";
import { pause, until, untilKey } from "./wait.ts";

test.concurrent.each([
  ["redis", "7.0", "dash"],
  ["redis", "8.0", "ash"],
  ["valkey", "8.", "dash"],
  ["valkey", "9.", "ash"],
] as const)(
  "a group on %s %s with %s loses no data when its master restarts empty or ends",
  async (name, version, shell: Shell) => {
    const sandbox = await Sandbox.make(await serverBinary(`${name} ${version}`), shell);
    try {
      const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
      await sandbox.publish(pods);
      for (const pod of pods) {
        pod.startSentinel();
        pod.startRedis([], { env: { REDIS_HA_MIN_REPLICAS_MAX_LAG: "10" } });
      }
      await waitsQuietly(pods);
      await bootstraps(pods);
      const second = await restartOfAnEmptyMaster(pods);
      await handOver(sandbox, pods, second);
    } finally {
      await sandbox.close();
    }
  },
);

/**
 * Checks the servers while the group has no master. Each server replicates from a placeholder address that never
 * answers. The server must log why it waits, and must not flood the log afterwards.
 */
async function waitsQuietly(pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    expect(await pod.up()).toMatch(new RegExp(`^slave ${pod.ip} ${PLACEHOLDER.port} `));
    await until("the reason in the log", async () =>
      (await pod.redis.log()).includes(`waiting: no sentinel names a master for ${GROUP} (3 answered)`),
    );
    await until("a connection without an answer", async () => /handshake|connecting/.test(await pod.role()));
  }
  const before = await Promise.all(pods.map(countLogLines));
  await pause(6000);
  const after = await Promise.all(pods.map(countLogLines));
  for (const [at, count] of after.entries()) expect(count - (before[at] ?? 0)).toBeLessThanOrEqual(1);
}

/**
 * Promotes the first pod and makes the sentinels watch it, as the handlers' bootstrap does. The other pods then connect
 * by themselves and serve reads.
 */
async function bootstraps([first, second, third]: readonly [Pod, Pod, Pod]): Promise<void> {
  expect(await first.call("replicaof", "no", "one")).toEqual(["OK"]);
  for (const pod of [first, second, third]) {
    expect(await pod.callSentinel("sentinel", "monitor", GROUP, first.ip, "6379", "2")).toEqual(["OK"]);
    const settings = [
      "auth-pass",
      PASSWORD,
      "down-after-milliseconds",
      "2000",
      "failover-timeout",
      "10000",
      "parallel-syncs",
      "2",
    ];
    expect(await pod.callSentinel("sentinel", "set", GROUP, ...settings)).toEqual(["OK"]);
  }
  for (const pod of [second, third])
    await until(`${pod.ip} to follow`, async () => (await pod.role()) === `slave ${first.ip} 6379 connected`);
  for (const pod of [first, second, third]) {
    const stale = (): Promise<string | undefined> =>
      pod.config("replica-serve-stale-data").then((found) => found["replica-serve-stale-data"]);
    await until("the user's value of replica-serve-stale-data", async () => (await stale()) === "yes");
    await until("the end of the placeholder process", async () => !(await pod.placeholderListens()));
    await until("all replicas known", async () => (await pod.monitored())["num-slaves"] === "2");
    await until("all sentinels known", async () => (await pod.monitored())["num-other-sentinels"] === "2");
  }
}

/**
 * Restarts the master with an empty data folder, and returns the new master. No data may be lost. The test raises
 * down-after so that no sentinel notices the restart. So the restarted pod must request the failover.
 */
async function restartOfAnEmptyMaster(pods: readonly [Pod, Pod, Pod]): Promise<Pod> {
  const [first] = pods;
  for (let key = 0; key < 100; key++) await first.call("set", `key${key}`, "value");
  await untilKey(pods, "key99");
  const setDownAfter = (ms: string): Promise<string[][]> =>
    Promise.all(pods.map((pod) => pod.callSentinel("sentinel", "set", GROUP, "down-after-milliseconds", ms)));
  await setDownAfter("60000");
  first.redis.kill();
  await first.redis.ended;
  await rm(first.data, { recursive: true });
  await mkdir(first.data);
  first.startRedis([]);
  expect(await first.up()).toMatch(new RegExp(`^slave ${first.ip} ${PLACEHOLDER.port} `));
  const master = await until("another master", async () => {
    for (const pod of pods) if ((await pod.role()) === "master") return pod;
    return undefined;
  });
  expect(master).not.toBe(first);
  expect(await first.redis.log()).toContain("for a failover of");
  await setDownAfter("2000");
  expect(await master.call("dbsize")).toEqual(["100"]);
  for (const pod of pods)
    if (pod !== master)
      await until(`${pod.ip} to follow the new master`, async () => (await pod.role()) === `slave ${master.ip} 6379 connected`);
  for (const pod of pods) expect(await pod.call("dbsize")).toEqual(["100"]);
  for (const pod of pods) await until("all replicas known", async () => (await pod.monitored())["num-slaves"] === "2");
  return master;
}

/**
 * Runs the master's preStop hook while a client writes: another pod becomes the master and has every acknowledged
 * write. Also runs the hook in pods that have nothing to hand over: there the hook must end soon.
 */
async function handOver(sandbox: Sandbox, pods: readonly Pod[], master: Pod): Promise<void> {
  const replica = pods.find((pod) => pod !== master) ?? master;
  const idle = await replica.preStop();
  expect(idle).toMatchObject({ code: 0, log: expect.stringContaining("has been a replica") });

  const writer = new Redis({
    host: master.ip,
    port: 6379,
    password: PASSWORD,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
  });
  writer.on("error", () => undefined);
  const acknowledged: string[] = [];
  const writing = (async (): Promise<void> => {
    for (let number = 0; ; number++) {
      const key = `write${number}`;
      await writer.set(key, "1");
      acknowledged.push(key);
    }
  })().catch(() => undefined);
  await until("some writes", async () => acknowledged.length > 100);
  const before = acknowledged.length;
  const hook = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "1" });
  expect(hook.log).toContain("switching over by the sentinel");
  expect(hook.code).toBe(0);
  expect(hook.log).not.toContain("ending nevertheless");
  await writing;
  writer.disconnect();
  expect(acknowledged.length).toBeGreaterThan(before);
  expect(await master.role()).toMatch(/^slave /);
  const next = await until("the next master", async () => {
    for (const pod of pods) if ((await pod.role()) === "master") return pod;
    return undefined;
  });
  const reader = new Redis({ host: next.ip, port: 6379, password: PASSWORD, lazyConnect: true });
  await reader.connect();
  const present = await reader.exists(...acknowledged);
  reader.disconnect();
  expect(present).toBe(acknowledged.length);

  // preStop must not delay the shutdown in two more cases: the server is already dead, or the master is the last pod.
  master.redis.kill();
  await master.redis.ended;
  const dead = await master.preStop();
  expect(dead.code).toBe(0);
  expect(dead.log).not.toContain("ending nevertheless");
  for (const pod of pods) if (pod !== next) pod.redis.kill();
  await until("no replica", async () => (await next.info("replication")).connected_slaves === "0");
  await sandbox.publish([next]);
  const alone = await next.preStop();
  expect(alone).toMatchObject({ code: 0, log: expect.stringContaining("has no replica, so there is no switchover") });
}

async function countLogLines(pod: Pod): Promise<number> {
  return (await pod.redis.log()).split("\n").length;
}
