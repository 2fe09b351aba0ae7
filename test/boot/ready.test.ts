/** A user's readiness probe must not keep a StatefulSet from starting the pods that a recovery waits for. */
import { existsSync } from "node:fs";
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
});
