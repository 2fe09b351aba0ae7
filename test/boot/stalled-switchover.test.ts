/** The handlers stop just after they have paused the master for a switchover. Servers, sentinels and scripts are real. */
import { Redis } from "ioredis";
import { expect, test } from "vitest";
import { Link } from "../../handlers/redis/link.ts";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION, ENV, REQUEST } from "../../model/names.ts";
import { TRANSFER } from "../../model/timing.ts";
import type { Pod } from "./pod.ts";
import { pause, until } from "./wait.ts";
import { GROUP_PASSWORD, Workload } from "./workload.ts";

/** Requests a switchover, and ends the handlers as soon as the master has answered their first CLIENT PAUSE. */
async function interruptSwitchover(workload: Workload, downAfterS: number): Promise<Pod> {
  const { handlers } = workload;
  handlers.stop();
  handlers.annotations[ANNOTATION.downAfter] = `${downAfterS}s`;
  handlers.start();
  const env = { [ENV.downAfterMs]: String(downAfterS * 1000) };
  for (let count = 0; count < 3; count++) await workload.startMember({}, { env });
  const master = await workload.whole();
  for (const pod of handlers.pods) await pod.seesElectable();
  const paused = Promise.withResolvers<void>();
  afterPause.set(master.ip, () => {
    handlers.stop();
    paused.resolve();
  });
  const metadata = { annotations: { [REQUEST.handover]: "any" } };
  await handlers.api.kube.mergePatch(PATH.services("default", "cache-master"), { metadata });
  await paused.promise;
  return master;
}

const afterPause = new Map<string, () => void>();
const { all } = Link.prototype;
Link.prototype.all = async function (this: Link, commands, ms) {
  const replies = await all.call(this, commands, ms);
  const stop = commands.some(([, word]) => word === "PAUSE") ? afterPause.get(this.options.host) : undefined;
  if (stop === undefined) return replies;
  stop();
  return await new Promise(() => undefined);
};

test.concurrent("a master that is replaced during the pause acknowledges no write that has waited", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const master = await interruptSwitchover(workload, 5);
    const pausedAt = performance.now();
    const client = new Redis({ host: master.ip, password: GROUP_PASSWORD, retryStrategy: null });
    const write = client.set("late", "write").catch(() => "failed");
    await until("the waiting write", async () =>
      (await master.call("client", "list")).some((line) => /flags=b.*cmd=set/.test(line)),
    );
    master.redis.signal("SIGSTOP");
    const replicas = workload.handlers.pods.filter((pod) => pod !== master);
    await until("an election", async () => (await Promise.all(replicas.map((pod) => pod.role()))).includes("master"), 60_000);
    await pause(Math.max(0, pausedAt + TRANSFER.promoteWithinMs - performance.now()));
    master.redis.signal("SIGCONT");
    await until("the demotion", async () => (await master.role()).startsWith("slave"), 60_000);
    const reply = await write;
    client.disconnect();
    expect(reply).toBe("failed");
  });
});

test.concurrent("without handlers the master takes writes again, and keeps its role", async () => {
  await Workload.run("valkey 9.1", async (workload) => {
    const master = await interruptSwitchover(workload, 8);
    // The connection of handlers on a lost node stays open. So the hold lasts for 10 s, which is longer than down-after.
    const lost = new Redis({ host: master.ip, password: GROUP_PASSWORD, connectionName: "redis-ha", retryStrategy: null });
    await lost.ping();
    await until("a write", async () => (await master.call("set", "a", "b"))[0] === "OK", 60_000);
    lost.disconnect();
    for (const pod of workload.handlers.pods) expect((await pod.monitored()).ip).toBe(master.ip);
  });
});
