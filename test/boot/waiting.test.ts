/** A server that waits for a master starts no programs while nothing changes, and still notices a change. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import { renew } from "./certificates.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

async function rolesAsked(pod: Pod): Promise<number> {
  return Number(/calls=(\d+)/.exec((await pod.info("commandstats")).cmdstat_role ?? "")?.[1]);
}

test.concurrent.for([
  { version: "redis 7.0", shell: "dash", tls: false },
  { version: "valkey 9.1", shell: "ash", tls: true },
] as const)("$version, $shell, TLS $tls", async ({ version, shell, tls }, { onTestFinished }) => {
  const binary = await serverBinary(version);
  const sandbox = await Sandbox.make(binary, shell);
  onTestFinished(() => sandbox.close());
  const [pod, other] = [await sandbox.pod("0"), await sandbox.pod("1")];
  if (tls) await renew(sandbox, join(pod.home, "certificates"));
  await sandbox.fake("redis-cli", `echo >>"$REDIS_HA_HOME/starts"; exec ${binary.cli} "$@"`);
  const starts = (): Promise<string> => readFile(join(pod.home, "starts"), "utf8");
  await sandbox.publish([pod, other]);
  for (const one of [pod, other]) {
    one.startSentinel();
    one.startRedis([]);
  }
  for (const one of [pod, other]) await one.up();

  await until(
    "five questions without a new redis-cli",
    async () => {
      const [asked, before] = [await rolesAsked(pod), await starts()];
      await until("five questions", async () => (await rolesAsked(pod)) >= asked + 5, 60_000);
      return (await starts()) === before;
    },
    60_000,
  );

  await other.call("replicaof", "no", "one");
  expect(await other.callSentinel("sentinel", "monitor", GROUP, other.ip, "6379", "1")).toEqual(["OK"]);
  await other.callSentinel("sentinel", "set", GROUP, "auth-pass", PASSWORD);
  await until("the watcher to attach the server", async () => (await pod.role()) === `slave ${other.ip} 6379 connected`, 45_000);
  await until("the user's priority", async () => (await pod.config("replica-priority"))["replica-priority"] === "100");
});
