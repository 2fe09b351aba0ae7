/**
 * The guards keep stale servers out of Sentinel's elections, with real servers and without handlers. A stopped server
 * steps down like one that is cut off, and needs no firewall. test/e2e/elections.test.ts cuts the network.
 */
import { expect, test } from "vitest";
import { REDIS_PORT } from "../../model/names.ts";
import { type Group, type Kind, startGroup } from "./guarded-group.ts";
import { GROUP, type Pod } from "./pod.ts";
import { until } from "./wait.ts";

const SLOW_MS = 60_000;
const TEST = { timeout: 240_000 };
const RESTORED = "restored replica-priority";

const priorityOf = async (pod: Pod): Promise<string | undefined> => (await pod.config("replica-priority"))["replica-priority"];
const minReplicasOf = async (pod: Pod): Promise<string | undefined> =>
  (await pod.config("min-replicas-to-write"))["min-replicas-to-write"];

async function untilArmed({ master, replica, otherReplica, untilReport }: Group): Promise<void> {
  for (const pod of [master, replica, otherReplica]) await untilReport(pod, { state: "armed", standing: "good" });
}

test.concurrent("a replaced master is not elected while it lacks the writes of its successor", TEST, async (context) => {
  const group = await startGroup(context, { version: "redis 7.0", withDefaults: true });
  const { master, replica, otherReplica, call, untilReport } = group;
  const replicas = [replica, otherReplica];
  const pods = [master, ...replicas];
  await untilArmed(group);
  for (const pod of pods) {
    await pod.seesElectable();
    await pod.callSentinel("sentinel", "set", GROUP, "failover-timeout", "3000");
  }

  master.redis.signal("SIGSTOP");
  const namedByAll = async (): Promise<Pod | undefined> => {
    const named = await Promise.all(pods.map((pod) => pod.monitored()));
    return replicas.find((pod) => named.every(({ ip }) => ip === pod.ip));
  };
  const successor = await until("a new master", namedByAll, SLOW_MS);
  await until("a write", async () => (await call(successor, "set", "key", "new"))[0] === "OK", SLOW_MS);
  await until("the step down", async () => (await master.redis.log()).includes("makes this master a replica"), SLOW_MS);

  // Now the former master is the only server that Sentinel could elect.
  for (const pod of replicas) pod.redis.signal("SIGSTOP");
  master.redis.signal("SIGCONT");
  await untilReport(master, { standing: "resigned" });
  const failedElections = async (): Promise<number> =>
    (await Promise.all(pods.map((pod) => pod.sentinel.log()))).join().split("-failover-abort-no-good-slave").length;
  const before = await failedElections();
  await until("an election without a candidate", async () => (await failedElections()) > before, SLOW_MS);
  expect(await master.role()).toMatch(/^slave /);
  expect(await priorityOf(master)).toBe("0");
  expect((await master.call("get", "key"))[0], "its data is outdated").toContain("MASTERDOWN");

  for (const pod of replicas) pod.redis.signal("SIGCONT");
  const followsMaster = async (): Promise<boolean> => {
    // The handlers would attach it.
    await call(master, "replicaof", (await namedByAll())?.ip ?? successor.ip, String(REDIS_PORT));
    return (await priorityOf(master)) === "100";
  };
  await until("the priority of the former master", followsMaster, SLOW_MS);
  expect(await call(master, "get", "key")).toEqual(["new"]);
  // An ordinary replica answers reads during a failover.
  for (const pod of pods)
    await until("stale reads", async () => Object.values(await pod.config("replica-serve-stale-data"))[0] === "yes", SLOW_MS);
});

for (const kind of [{ version: "redis 8.0" }, { version: "valkey 9.1", shell: "ash" }] satisfies Kind[]) {
  test.concurrent(`replicas cannot be elected while they copy: ${kind.version}`, TEST, async (context) => {
    const group = await startGroup(context, { ...kind, withDefaults: true });
    const { master, replica, otherReplica, call, untilReport } = group;
    const replicas = [replica, otherReplica];
    await untilArmed(group);
    await until("a protected master", async () => (await minReplicasOf(master)) === "1", SLOW_MS);
    await call(replica, "config", "set", "replica-priority", "7");

    // The replicas miss more than the backlog holds, and the master delays their copy.
    await call(master, "config", "set", "repl-diskless-sync-delay", "600", "repl-backlog-size", "16384");
    await call(master, "config", "set", "client-output-buffer-limit", "replica 32768 0 0");
    await call(master, "eval", "for i = 1, 40 do redis.call('set', i, string.rep('x', 100000)) end", "0");
    for (const pod of replicas) await untilReport(pod, { standing: "copying" });
    // The guard sends its report and the priority as two commands.
    await until("no electable replica", async () => (await Promise.all(replicas.map(priorityOf))).join() === "0,0");

    // The handlers would lower the number now. The guard raises it again without them.
    await call(master, "config", "set", "min-replicas-to-write", "0", "client-output-buffer-limit", "replica 0 0 0");
    expect(await call(master, "set", "key", "during the copy")).toEqual(["OK"]);
    for (const pod of replicas) expect(await pod.redis.log()).not.toContain(RESTORED);
    await call(master, "config", "set", "repl-diskless-sync-delay", "0");
    for (const pod of replicas) await untilReport(pod, { standing: "good" });
    await until("the former priorities", async () => (await Promise.all(replicas.map(priorityOf))).join() === "7,100", SLOW_MS);
    expect(await call(replica, "get", "key")).toEqual(["during the copy"]);
    await until("a protected master", async () => (await minReplicasOf(master)) === "1", SLOW_MS);
  });
}

test.concurrent("a priority of 0 that the handlers have set does not outlive them", TEST, async (context) => {
  const group = await startGroup(context, { version: "redis 7.0", withDefaults: true });
  const { master, replica, call } = group;
  await untilArmed(group);
  await call(replica, "config", "set", "replica-priority", "0");
  master.redis.kill();
  await until("the former priority", async () => (await priorityOf(replica)) === "100", SLOW_MS);
  await until("the line in the log", async () => (await replica.redis.log()).includes(RESTORED));
});
