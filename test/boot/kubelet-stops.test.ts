/**
 * The kubelet stops containers without deleting their pod. `stop` is a stand-in for the kubelet. The servers, the
 * sentinels, the hook and the handlers' loop are real.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { ENV } from "../../model/names.ts";
import type { Pod } from "./pod.ts";
import { until } from "./wait.ts";
import { GROUP_PASSWORD, Workload } from "./workload.ts";
import { Writer } from "./writer.ts";

const WAIT_MS = 60_000;
const TEST = { timeout: 300_000 };
const ARGS = ["--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes"];
/** A slow machine must not make the hook begin its own hand-over. */
const HOOK = { [ENV.graceS]: "200", REDIS_HA_PRESTOP_HANDLERS_S: "15" };

/** Runs the hook, sends SIGTERM, and ends what is left of the container. Returns the hook's log. */
async function stop(pod: Pod): Promise<string> {
  const { log } = await pod.preStop(HOOK);
  pod.redis.signal("SIGTERM");
  await pod.redis.ended;
  pod.redis.kill();
  return log;
}

/** Runs `fault` on the master of three pods while a client writes. Expects a hand-over by the handlers, and every write. */
async function expectHandOver(context: TestContext, fault: (master: Pod, workload: Workload) => Promise<string>): Promise<void> {
  await Workload.run("redis 7.0", async (workload) => {
    const { handlers } = workload;
    // These pods have no guard, which would keep the sentinels from replacing a busy master.
    handlers.stop();
    handlers.annotations["redis-ha.io/down-after"] = "60s";
    handlers.start();
    for (let count = 0; count < 3; count += 1) await workload.startMember({ args: ARGS });
    const master = await workload.whole();
    for (const pod of handlers.pods)
      await until("down-after", async () => (await pod.monitored())["down-after-milliseconds"] === "60000", WAIT_MS);
    const writer = new Writer(() => handlers.master?.ip, GROUP_PASSWORD, { waitsForReplica: false });
    context.onTestFinished(() => writer.stop());
    await until("a write", async () => writer.acknowledged.length > 0, WAIT_MS);

    const log = await fault(master, workload);
    expect(log).toContain("has been a replica for");
    expect(log).not.toContain("switching over by the sentinel");
    expect(await handlers.untilNotice("HandedOver")).toContain(`the kubelet is stopping the Redis container of ${master.uid}`);
    const before = writer.acknowledged.length;
    await until("more writes", async () => writer.acknowledged.length > before, WAIT_MS);
    await writer.stop();
    expect(await handlers.master?.call("exists", ...writer.acknowledged)).toEqual([String(writer.acknowledged.length)]);
    expect(handlers.notices.filter((text) => text.startsWith("FailedOver"))).toEqual([]);
  });
}

test.concurrent("the master's node shuts down gracefully", TEST, async (context) => {
  await expectHandOver(context, async (master, { handlers }) => {
    const log = await stop(master);
    // The sidecar ends last, and only then does the API server learn anything.
    master.sentinel.signal("SIGTERM");
    await master.sentinel.ended;
    handlers.podFacts.set(master, { ended: true, containerEnded: true });
    return log;
  });
});

/** Spins for ARGV[1] seconds. After five, the server answers BUSY. */
const SCRIPT = "local from = redis.call('time')[1] repeat until redis.call('time')[1] - from > tonumber(ARGV[1])";
const BUSY: readonly (readonly string[])[] = [
  ["eval", SCRIPT, "0", "10"],
  ["debug", "sleep", "14"],
];

for (const command of BUSY) {
  test.concurrent(`the hook waits for a master that is busy with ${command[0]}`, TEST, async (context) => {
    await expectHandOver(context, async (master) => {
      // The call gives up after 3 s, and the command goes on.
      expect(await master.call(...command)).toEqual([]);
      const log = await stop(master);
      expect(log).toContain("this server is busy");
      return log;
    });
  });
}

test.concurrent("the hook ends when the server that it waits for has ended", TEST, async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const pod = await workload.startMember();
    pod.redis.signal("SIGSTOP");
    const hook = pod.preStop(HOOK);
    await until("the wait", async () => (await readFile(join(pod.home, "prestop.log"), "utf8")).includes("busy"), WAIT_MS);
    pod.redis.kill();
    expect(await hook).toMatchObject({ code: 0, log: "redis-ha: prestop: this server is busy; waiting for its answer\n" });
  });
});
