/** A user's livenessProbe must not restart a server that replies. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { OWN_PROBE_FAULT } from "../../handlers/decide/diagnosis/stalls.ts";
import { REDIS_PORT } from "../../model/names.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

test.concurrent.for(SUPPORTED)(
  "%s: a probe succeeds while the server replies, also with MASTERDOWN, BUSY and LOADING, and fails without a server",
  async (name, { onTestFinished }) => {
    const sandbox = await Sandbox.make(await serverBinary(name), "dash", "");
    onTestFinished(() => sandbox.close());
    const pod = await sandbox.pod();
    const ping = ["sh", "-c", `$(command -v redis-cli || command -v valkey-cli) -h ${pod.ip} -p ${REDIS_PORT} ping | grep PONG`];
    const untilReply = (word: string): Promise<unknown> =>
      until(`the reply ${word}`, async () => (await pod.call("ping"))[0]?.startsWith(word));
    pod.startRedis(["--appendonly", "no"]);
    await pod.up();
    // A server without a master serves no data yet.
    await untilReply("MASTERDOWN");
    expect(await pod.probe(...ping)).toBe(0);

    await pod.call("replicaof", "no", "one");
    expect(await pod.probe(...ping)).toBe(0);
    expect(await pod.probe("sh", "-c", "exit 3"), "a probe that asks another server, which is down").toBe(0);

    await pod.call("eval", "for i = 1, 1000 do redis.call('set', 'k' .. i, string.rep('x', 100)) end", "0");
    await pod.call("save");
    await pod.call("config", "set", "lua-time-limit", "50");
    const script = pod.call("eval", "while true do end", "0");
    await untilReply("BUSY");
    expect(await pod.probe(...ping)).toBe(0);
    await pod.call("script", "kill");
    await script;

    pod.redis.kill();
    await pod.redis.ended;
    expect(await pod.probe(...ping)).not.toBe(0);
    expect(await pod.probe("sh", "-c", "exit 3")).toBe(3);

    const startupProbe = pod.probe("--wait");
    // Slow down loading to 10 ms per key, so that the probe gets LOADING. The server answers clients after each KiB.
    pod.startRedis(["--appendonly", "no", "--key-load-delay", "10000", "--loading-process-events-interval-bytes", "1024"]);
    await until("the server loads its data", async () => (await pod.redis.log()).includes("Loading RDB"));
    expect(await pod.probe(...ping)).toBe(0);
    expect(await startupProbe, "a startup probe that began before the server").toBe(0);
    expect(await pod.redis.log(), "still loading").not.toContain("DB loaded from disk");
  },
);

test.concurrent("a failed probe tells a server that is absent from a client that fails", async ({ onTestFinished }) => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  const output = (): Promise<string> => readFile(join(pod.home, "probe.log"), "utf8");
  expect(await pod.probe()).toBe(1);
  expect(await output()).toMatch(/^redis-ha: no reply on port 6379: .*Connection refused/);
  await sandbox.fake("redis-cli", "echo 'certificate verify failed' >&2; exit 1");
  expect(await pod.probe()).toBe(1);
  expect(await output()).toContain(`${OWN_PROBE_FAULT}certificate verify failed`);
});
