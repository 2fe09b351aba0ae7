/** Redis 6.2 differs from all later servers in CONFIG GET, CONFIG SET and the address from which Sentinel connects. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { describe, test } from "vitest";
import { ENV, REDIS_PORT } from "../../model/names.ts";
import { ask } from "./ask.ts";
import { startManagedGroup } from "./managed-group.ts";
import { GROUP } from "./pod.ts";
import { LACKS_REDIS_6, redis6Binary } from "./redis-6.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const makeSandbox = async (password: string): Promise<Sandbox> => await Sandbox.make(await redis6Binary(), "dash", password);

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

describe.skipIf(LACKS_REDIS_6).concurrent("Redis 6.2", () => {
  test("a sentinel that listens on all addresses, as in a pod, reaches the master", async ({ onTestFinished }) => {
    const sandbox = await makeSandbox("");
    onTestFinished(() => sandbox.close());
    const pod = await sandbox.pod("0");
    const port = await freePort();
    pod.startRedis([]);
    pod.startSentinel({ REDIS_HA_BIND: "", [ENV.sentinelPort]: String(port) });
    await pod.up();
    await pod.call("replicaof", "no", "one");
    const sentinel = (...words: string[]): Promise<string[]> =>
      ask(pod.ip, port, sandbox, ["sentinel", ...words]).catch(() => []);
    await until("a sentinel", async () => (await sentinel("monitor", GROUP, pod.ip, String(REDIS_PORT), "1"))[0] === "OK");
    const { run_id: runId = "none" } = await pod.info("server");
    await until("the sentinel has read the master's INFO", async () => (await sentinel("master", GROUP)).includes(runId));
  });

  test("the handlers set min-replicas-to-write, and change the password", async ({ expect, onTestFinished }) => {
    const sandbox = await makeSandbox(PASSWORD);
    onTestFinished(() => sandbox.close());
    const { pods, handlers } = await startManagedGroup(sandbox);
    onTestFinished(() => handlers.close());
    await until("a whole group", async () => handlers.state === "ok" && handlers.keptPasswords, 60_000);
    const wanted = { "min-replicas-to-write": "1", "min-replicas-max-lag": "2" };
    for (const pod of pods) await expect.poll(() => pod.config(...Object.keys(wanted)), { timeout: 30_000 }).toEqual(wanted);

    handlers.setPassword("second");
    for (const { ip } of pods) {
      const masterauth = (): Promise<string[]> =>
        ask(ip, REDIS_PORT, { password: "second", tls: undefined }, ["config", "get", "masterauth"]).catch(() => []);
      await expect.poll(masterauth, { timeout: 60_000 }).toEqual(["masterauth", "second"]);
    }
    expect(handlers.notices.filter((notice) => notice.startsWith("ActFailed"))).toEqual([]);
  });
});
