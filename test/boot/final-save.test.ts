/** A master with a volume does not spend the time for its final save on waiting for a successor. */
import { readFile, realpath } from "node:fs/promises";
import { describe, expect, type TestContext, test } from "vitest";
import { ENV } from "../../model/names.ts";
import { sandboxOf } from "./crashed-pod.ts";
import { startPair } from "./pair.ts";
import type { Pod } from "./pod.ts";
import type { Variables } from "./running.ts";
import { pause, until } from "./wait.ts";

const SAVES = "so this server stops the writes and saves to its volume";
const NOBODY = `redis-ha: prestop: no other server stays, ${SAVES}\n`;
const GAVE_UP = "ending nevertheless";

async function pair(context: TestContext, server = "redis 7.0"): Promise<readonly [Pod, Pod]> {
  const [master, replica] = await startPair(await sandboxOf(context, server));
  await master.call("set", "first", "word");
  await until("an acknowledged offset", async () => /offset=[1-9]/.test((await master.info("replication")).slave0 ?? ""));
  return [master, replica];
}

const onClaim = async (pod: Pod, graceS: number): Promise<Variables> => ({
  [ENV.claimPaths]: `/other:${await realpath(pod.data)}`,
  [ENV.graceS]: String(graceS),
});

/** Ends the server as the kubelet does after the hook, and starts it again on its files. */
async function restart(pod: Pod): Promise<void> {
  pod.redis.signal("SIGTERM");
  await pod.redis.ended;
  pod.redis.kill();
  pod.startRedis([]);
  await pod.up();
}

describe.concurrent.for(["redis 7.0", "redis 8.8", "valkey 9.1"])("%s", (name) => {
  test("when all pods end, writes stop first, and every server saves every write", async (context) => {
    const pods = await pair(context, name);
    const [master, replica] = pods;
    await master.call("set", "last", "word");
    const written = Number((await master.info("replication")).master_repl_offset);
    // The replica's hook comes late, as on a slow node.
    const ofMaster = master.preStop({ ...(await onClaim(master, 300)), REDIS_HA_PRESTOP_HANDLERS_S: "200" });
    await until("the master's hook", async () => (await master.call("config", "get", "cluster-announce-bus-port"))[1] === "1");
    expect(await master.call("set", "still", "open")).toEqual(["OK"]);
    const ofReplica = replica.preStop(await onClaim(replica, 300));
    expect(await ofMaster).toMatchObject({ code: 0, log: NOBODY });
    expect(await ofReplica).toMatchObject({ code: 0 });
    expect(await master.config("min-replicas-max-lag", "shutdown-timeout")).toEqual({
      "min-replicas-max-lag": "0",
      "shutdown-timeout": "0",
    });
    // The SIGTERM is late, and a sentinel tries to promote the replica meanwhile.
    const { master_replid: replid } = await master.info("replication");
    await Promise.race([replica.call("replicaof", "no", "one").catch(() => undefined), pause(300)]);
    for (const pod of [replica, master]) pod.sentinel.kill();
    for (const pod of [replica, master]) {
      await restart(pod);
      expect((await pod.info("keyspace")).db0).toMatch(/^keys=3,/);
      const position = await pod.info("replication");
      expect(position.master_replid).toBe(replid);
      expect(Number(position.master_repl_offset)).toBeGreaterThan(written);
      pod.kill();
    }
  });
});

test.concurrent("the last pod ends at once, although DNS still has the address of another", async (context) => {
  const [master, replica] = await pair(context);
  replica.kill();
  await until("no replica", async () => (await master.info("replication")).connected_slaves === "0");
  expect(await master.preStop(await onClaim(master, 300))).toMatchObject({ code: 0, log: NOBODY });
});

test.concurrent("a master whose replica still copies keeps two thirds of the grace period for its save", async (context) => {
  const [master, replica] = await pair(context);
  await master.call("config", "set", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", "600");
  await replica.call("replicaof", "no", "one");
  await replica.call("set", "own", "write");
  await replica.call("replicaof", master.ip, "6379");
  await until("the copy", async () => (await master.info("replication")).slave0?.includes("wait_bgsave") === true);
  const { log } = await master.preStop(await onClaim(master, 21));
  expect(log).toMatch(new RegExp(`no other server can take over after \\d+ s, ${SAVES}`));
  await restart(master);
  expect(await master.redis.log()).not.toContain("Waiting for replicas");
  expect((await master.info("keyspace")).db0).toMatch(/^keys=1,/);
});

test.concurrent.for([
  { title: "saves nothing", settings: ["save", ""], paths: undefined },
  { title: "saves outside of its claims", settings: ["save", "60 1"], paths: "/other" },
])("a master that $title goes on waiting for a new pod", async ({ settings, paths }, context) => {
  const [master, replica] = await pair(context);
  replica.kill();
  await master.call("config", "set", ...settings);
  const { log } = await master.preStop({ ...(await onClaim(master, 7)), ...(paths && { [ENV.claimPaths]: paths }) });
  expect(log).toContain(GAVE_UP);
  expect(await master.call("set", "still", "open")).toEqual(["OK"]);
});

test.concurrent("a master with a volume still hands over to a replica that stays", async (context) => {
  const [master, replica] = await pair(context);
  await replica.seesElectable();
  const { log } = await master.preStop({ ...(await onClaim(master, 100)), REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).not.toContain(SAVES);
  expect(await replica.role()).toBe("master");
});

async function withAppendOnlyFile(pod: Pod): Promise<void> {
  await pod.call("config", "set", "appendonly", "yes");
  await until("the append-only file", async () => {
    const { aof_rewrite_in_progress: runs, aof_rewrite_scheduled: waits } = await pod.info("persistence");
    return runs === "0" && waits === "0";
  });
}

test.concurrent("the note of a stop does not describe an append-only file that a rewrite is about to replace", async (context) => {
  const [, replica] = await pair(context);
  const noteOfHook = async () => {
    await replica.preStop(await onClaim(replica, 30));
    return await readFile(`${replica.data}/.redis-ha-stop.rdb`, "utf8");
  };
  await withAppendOnlyFile(replica);
  expect(await noteOfHook()).toMatch(/^aof /m);
  await replica.call("config", "set", "rdb-key-save-delay", String(120_000_000));
  await replica.call("bgrewriteaof");
  expect(await noteOfHook()).not.toMatch(/^aof /m);
});

describe.concurrent("the final snapshot of a replica", () => {
  const SKIPS = "no final snapshot";

  /** Runs the hook and ends the server, as the kubelet does. */
  async function stop(pod: Pod) {
    const { log } = await pod.preStop(await onClaim(pod, 30));
    pod.redis.signal("SIGTERM");
    await pod.redis.ended;
    return { saysSkipped: log.includes(SKIPS), saved: (await pod.redis.log()).includes("Saving the final RDB snapshot") };
  }

  test.for(["redis 7.0", "redis 8.8", "valkey 9.1"])(
    "%s: is skipped, and the append-only file has every write",
    async (name, context) => {
      const [master, replica] = await pair(context, name);
      await withAppendOnlyFile(replica);
      await master.call("set", "last", "word");
      await until("the last write", async () => (await replica.info("keyspace")).db0?.startsWith("keys=2,") === true);
      expect(await stop(replica)).toEqual({ saysSkipped: true, saved: false });
      for (const pod of [master, replica]) pod.sentinel.kill();
      master.kill();
      replica.redis.kill();
      replica.startRedis(["--appendonly", "yes"]);
      await replica.up();
      await until("the loaded keys", async () => (await replica.info("keyspace")).db0?.startsWith("keys=2,") === true);
    },
  );

  test.for<{ title: string; change: (master: Pod, replica: Pod) => Promise<unknown> }>([
    { title: "without an append-only file", change: (_, replica) => replica.call("config", "set", "appendonly", "no") },
    { title: "if the master ends too", change: (master) => master.call("config", "set", "cluster-announce-bus-port", "1") },
    { title: "without a master", change: async (master) => master.kill() },
    { title: "if the user demands it", change: (_, replica) => replica.call("config", "set", "shutdown-on-sigterm", "save") },
  ])("is written $title", async ({ change }, context) => {
    const [master, replica] = await pair(context);
    await withAppendOnlyFile(replica);
    await change(master, replica);
    expect(await stop(replica)).toEqual({ saysSkipped: false, saved: true });
  });

  test("is not skipped during the first rewrite", async (context) => {
    const [, replica] = await pair(context);
    await replica.call("config", "set", "rdb-key-save-delay", String(120_000_000));
    await replica.call("config", "set", "appendonly", "yes");
    expect((await replica.preStop(await onClaim(replica, 30))).log).not.toContain(SKIPS);
    expect(await replica.config("shutdown-on-sigterm")).toEqual({ "shutdown-on-sigterm": "default" });
  });
});
