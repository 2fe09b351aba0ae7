/** A group in an IPv6 cluster: the boot scripts, the sentinels and the handlers use the pods' IPv6 addresses. */
import { existsSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import { Handlers } from "./handlers.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";
import { Writer } from "./writer.ts";

test.skipIf(!existsSync("/proc/net/if_inet6")).each([
  ["redis 7.0", "dash"],
  ["valkey 9.", "ash"],
] as const)("%s with %s: a group starts, and fails over under load without losing a confirmed write", async (name, shell) => {
  const sandbox = await Sandbox.make(await serverBinary(name), shell, PASSWORD, { ipv6: true });
  onTestFinished(() => sandbox.close());
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")];
  await sandbox.publish(pods);
  const handlers = await Handlers.make(pods, PASSWORD);
  onTestFinished(() => handlers.close());
  for (const pod of pods) {
    pod.startSentinel();
    pod.startRedis([]);
  }
  const master = await until("a master", async () => handlers.master, 30_000);
  expect(master.ip).toMatch(/^fd99:/);
  const replicas = pods.filter((pod) => pod !== master);
  const follow = async (ip: string, expected: number): Promise<true | undefined> => {
    const roles = await Promise.all(replicas.map((pod) => pod.role()));
    return roles.filter((role) => role === `slave ${ip} 6379 connected`).length === expected ? true : undefined;
  };
  await until("both replicas", async () => await follow(master.ip, 2), 30_000);
  await until("all sentinels", async () => (await master.monitored())["num-other-sentinels"] === "2", 30_000);
  const writer = new Writer(() => handlers.master?.ip, PASSWORD);
  onTestFinished(() => writer.stop());
  await until("confirmed writes", async () => writer.confirmed.length >= 20, 30_000);

  master.redis.kill();
  const next = await until("another master", async () => (handlers.master === master ? undefined : handlers.master), 30_000);
  await until("the other replica", async () => await follow(next.ip, 1), 30_000);
  const before = writer.confirmed.length;
  await until("confirmed writes on the new master", async () => writer.confirmed.length > before, 30_000);
  await writer.stop();
  const [found] = await next.call("exists", ...writer.confirmed);
  expect(writer.confirmed.length - Number(found), "lost writes").toBe(0);
});
