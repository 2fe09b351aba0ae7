/** A user's readiness probe must not keep a StatefulSet from starting the pods that a recovery waits for. */
import { existsSync } from "node:fs";
import { utimes } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const FAILS = ["sh", "-c", "exit 3"];

test.concurrent.for(SUPPORTED)("%s: the probe counts unless a new server awaits its master", async (name, { onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary(name), "dash");
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  const untilSkipped = async () => {
    await pod.up();
    await until("the end of the load", async () => !existsSync(join(pod.home, "redis/unsettled")));
    await until("a skipped probe", async () => (await pod.readinessProbe(...FAILS)) === 0);
  };
  const args = ["--replica-serve-stale-data", "no"];
  pod.startRedis(args);
  await untilSkipped();

  await pod.call("replicaof", "no", "one");
  expect(await pod.readinessProbe(...FAILS)).toBe(3);
  expect(await pod.readinessProbe("sh", "-c", 'test "$1" = "two words"', "sh", "two words")).toBe(0);
  expect(await pod.readinessProbe("no-such-program")).toBe(127);

  await until("the watcher", async () => (await pod.redis.log()).includes("this server is the master"));
  await pod.call("replicaof", pod.ip, "1");
  expect((await pod.call("ping"))[0]).toMatch(/^MASTERDOWN/);
  expect(await pod.readinessProbe(...FAILS), "a replica that has lost its master").toBe(3);

  pod.kill();
  await pod.redis.ended;
  pod.startRedis(args);
  await untilSkipped();
  await pod.call("replicaof", pod.ip, "1");
  expect((await pod.call("ping"))[0]).toMatch(/^MASTERDOWN/);
  expect(await pod.readinessProbe(...FAILS), "a new server that was given a master, and is not in sync").toBe(3);
  pod.kill();
  await pod.redis.ended;
  expect(await pod.readinessProbe(...FAILS), "without a server").toBe(3);
});

test("the probes pass while a server without a master loads in silence, and not if it hangs later", async ({
  onTestFinished,
}) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "dash");
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  pod.startRedis(["--appendonly", "yes"]);
  await pod.up();
  await pod.call("replicaof", "no", "one");
  await pod.call("eval", "for i = 1, 1000 do redis.call('set', i, i) end", "0");
  await until("the watcher", async () => (await pod.redis.log()).includes("this server is the master"));
  pod.redis.signal("SIGSTOP");
  expect(await pod.probe(...FAILS), "a server that hangs").toBe(3);
  pod.kill();
  await pod.redis.ended;

  // A server answers only after each 1024 commands of an append-only file.
  pod.startRedis(["--appendonly", "yes", "--key-load-delay", "1000000"]);
  await until("the load", async () => (await pod.redis.log()).includes("DB loaded from base file"));
  expect(await pod.probe("--wait"), "the startup probe").toBe(0);
  expect(await pod.probe(...FAILS), "a liveness probe").toBe(0);
  expect(await pod.readinessProbe(...FAILS)).toBe(0);

  pod.redis.signal("SIGSTOP");
  expect(await pod.probe(...FAILS), "a load that has just stopped").toBe(0);
  const twoMinutesAgo = new Date(Date.now() - 120_000);
  await utimes(join(pod.home, "redis/load-progress"), twoMinutesAgo, twoMinutesAgo);
  expect(await pod.probe(...FAILS), "a load that hangs").toBe(3);
});

test("the commands of the other probes must pass once, unless they fail because a replica refuses writes", async ({
  onTestFinished,
}) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), "dash", "");
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  const once = (script: string): string[] => ["--once", "3", "sh", "-c", script];
  const passes = ["sh", "-c", "exit 0"];
  pod.startRedis(["--replica-serve-stale-data", "yes"]);
  await pod.up();
  expect(await pod.readinessProbe(...once("exit 3"), ...passes), "without a master").toBe(0);

  await pod.call("replicaof", "no", "one");
  await until("the watcher", async () => (await pod.redis.log()).includes("this server is the master"));
  expect(await pod.readinessProbe(...once("exit 0"), ...once("exit 3"), ...passes)).toBe(1);
  expect(await pod.readinessProbe(...once("exit 3"), ...once("exit 0"), ...FAILS), "the readiness probe itself").toBe(3);
  expect(await pod.readinessProbe(...once("exit 3"), ...once("exit 3"), ...passes), "both have passed").toBe(0);

  await pod.call("replicaof", pod.ip, "1");
  const writes = once(`${sandbox.binary.cli} -h ${pod.ip} set health 1 | grep OK`);
  expect(await pod.readinessProbe(...writes, "true")).toBe(0);
});
