/** How `undo` and `restore --keys` write to a master, with real servers and without a cluster. */
import { test } from "vitest";
import { keyFinder } from "../../archive/read/key-table.ts";
import { planLines } from "../../cli/archive/keys/restore-keys.ts";
import { addEveryType } from "./lib/every-type.ts";
import { carryOut, copyOf } from "./lib/keys.ts";
import { ALL_VERSIONS, Servers } from "./lib/redis.ts";

const fill = (server, prefix, count, command) =>
  server.call("EVAL", `for i = 1, ${count} do local key = '${prefix}' .. i ${command} end`, 0);

test.concurrent.for(ALL_VERSIONS)("%s: a restore spares a key that was written after its plan", async (version, { expect }) => {
  await using servers = new Servers(version);
  const [source, master] = await Promise.all([servers.start(), servers.start()]);
  const names = [Buffer.from("a"), Buffer.from("b"), Buffer.from('c "\n\xff', "latin1")];
  for (const name of names) await source.call("SET", name, "old", "EX", 5000);
  const afterPlan = () => master.call("SET", "b", "later");
  const { done } = await carryOut({ before: source }, master, { mode: "add", patterns: ["[ab]", "*"], afterPlan });
  expect([done.changes, await master.client.mget(names)]).toEqual([2, ["old", "later", "old"]]);
  expect(await master.client.ttl("a")).toBeGreaterThan(4000);
  await carryOut({ before: source }, master, { mode: "replace" });
  expect(await master.client.mget(names)).toEqual(["old", "old", "old"]);

  await master.call("CONFIG", "SET", "min-replicas-to-write", "1");
  await expect(carryOut({ before: source }, master, { mode: "replace" })).rejects.toThrow("NOREPLICAS");
});

test.concurrent.for(ALL_VERSIONS.filter((version) => version !== "redis 6.2"))(
  "%s: an undo brings back each type, and the expiry of a field or member",
  async (version, { expect }) => {
    await using servers = new Servers(version);
    const master = await servers.start();
    await addEveryType(master);
    const before = await copyOf(servers, master);
    await master.client.multi().srem("type:set", "a").hdel("type:hash", "a").exec();
    await master.client.del((await master.client.keys("*")).filter((key) => !["type:set", "type:hash"].includes(key)));
    const after = await copyOf(servers, master);
    // With a later write, these two keys are reverted member by member.
    await master.client.multi().sadd("type:set", "later").hset("type:hash", "later", 1).exec();
    await carryOut({ before, after }, master);
    await master.client.multi().srem("type:set", "later").hdel("type:hash", "later").exec();
    expect(await master.digest()).toBe(await before.digest());
  },
);

test.concurrent.for(["redis 7.4", "redis 8.8", "valkey 9.1"])(
  "%s: the writes stop before an eviction",
  async (version, { expect }) => {
    await using servers = new Servers(version);
    const [source, master] = await Promise.all([
      servers.start(),
      servers.start({ args: ["--maxmemory-policy", "volatile-lru"] }),
    ]);
    await fill(source, "old:", 20_000, "redis.call('SET', key, i, 'EX', 86400)");
    await fill(master, "live:", 1000, "redis.call('SET', key, i, 'EX', 86400)");
    const used = Number(await master.info("used_memory"));
    const leave = (room) => master.call("CONFIG", "SET", "maxmemory", used + room);
    await leave(3_000_000);
    await expect(carryOut({ before: source }, master, { mode: "add" })).rejects.toThrow("below its maxmemory");
    expect(await master.client.dbsize()).toBe(1000);
    // The room can shrink after the plan.
    await leave(20_000_000);
    const afterPlan = () => leave(2_500_000);
    await expect(carryOut({ before: source }, master, { mode: "add", afterPlan })).rejects.toThrow("below its maxmemory");
    expect(await master.client.dbsize()).toBeGreaterThan(3000);
    await leave(9_000_000);
    await carryOut({ before: source }, master, { mode: "add" });
    expect([await master.client.dbsize(), await master.info("evicted_keys")]).toEqual([21_000, "0"]);
  },
);

test.concurrent("a large value needs room for its buffers in the container", async ({ expect }) => {
  await using servers = new Servers("redis 7.4");
  const [source, master] = await Promise.all([servers.start({ args: ["--rdbcompression", "no"] }), servers.start()]);
  await source.call("SET", "model", Buffer.alloc(16_000_000));
  const restore = (memoryLimit) => carryOut({ before: source }, master, { mode: "add", memoryLimit });
  await expect(restore(60_000_000)).rejects.toThrow("below its memory limit");
  await restore(100_000_000);
  expect(await master.client.strlen("model")).toBe(16_000_000);
});

test.concurrent("a plan with a large field evicts nothing", async ({ expect }) => {
  await using servers = new Servers("redis 7.4");
  const [before, after, master] = await Promise.all([servers.start(), servers.start(), servers.start()]);
  await Promise.all(
    [before, after, master].map((server, at) => server.call("HSET", "model", "data", Buffer.alloc(4e6, Math.min(at, 1)))),
  );
  await fill(master, "live:", 1000, "redis.call('SET', key, i, 'EX', 86400)");
  await master.call(
    "CONFIG",
    "SET",
    "maxmemory-policy",
    "volatile-lru",
    "maxmemory",
    Number(await master.info("used_memory")) + 1e6,
  );
  await expect(carryOut({ before, after }, master)).rejects.toThrow("below its maxmemory");
  expect(await master.info("evicted_keys")).toBe("0");
});

test.concurrent("a key that may have expired within the period gets no former field", async ({ expect }) => {
  await using servers = new Servers("redis 7.4");
  const [before, after, master] = await Promise.all([servers.start(), servers.start(), servers.start()]);
  await before.client.multi().hset("session", "role", "admin").pexpireat("session", 4e12).exec();
  await after.call("HSET", "session", "a", 1);
  await master.call("HSET", "session", "a", 1, "b", 2);
  expect((await carryOut({ before, after, until: 4e12 }, master)).done.counts).toMatchObject({ merge: 0, conflict: 1 });
  expect((await carryOut({ before, after, until: 4e12 - 1 }, master)).done.counts).toMatchObject({ merge: 1, conflict: 0 });
});

test.concurrent("the writes stop if a replica does not confirm them", async ({ expect }) => {
  await using servers = new Servers("redis 7.4");
  const [source, { master, replica }] = await Promise.all([servers.start(), servers.pair()]);
  await fill(source, "old:", 2000, "redis.call('SET', key, i)");
  replica.process.kill("SIGSTOP");
  await expect(carryOut({ before: source }, master, { mode: "add", replicas: 1, replicasMs: 100 })).rejects.toThrow(
    "0 of 1 replicas",
  );
  expect(await master.client.dbsize()).toBe(500);
  replica.process.kill("SIGCONT");
  await carryOut({ before: source }, master, { mode: "add", replicas: 1 });
  expect(await replica.client.dbsize()).toBe(2000);
});

test.concurrent.for(["redis 7.4", "valkey 9.1"])(
  "%s: large keys are reverted, and busy ones lose no write",
  async (version, { expect }) => {
    await using servers = new Servers(version);
    const master = await servers.start();
    await fill(
      master,
      "",
      5000,
      "redis.call('HSET', 'hash', i, i) redis.call('RPUSH', 'list', i) redis.call('XADD', 'stream', i, 'n', i)",
    );
    await fill(master, "count:", 1000, "redis.call('SET', key, 7)");
    await master.call("SET", "text", "a".repeat(1_200_000));
    await master.call("HPEXPIREAT", "hash", 4e12, "FIELDS", 1, "1");
    const before = await copyOf(servers, master);
    await fill(master, "", 3000, "redis.call('HDEL', 'hash', i) redis.call('HSET', 'hash', 'junk' .. i, i)");
    await fill(master, "count:", 1000, "redis.call('SET', key, 0)");
    await master.client.multi().lset("list", 4900, "x").setrange("text", 1_100_000, "b").xdel("stream", "4900-0").exec();
    const after = await copyOf(servers, master);
    await master.call("HSET", "hash", "2", "later");

    let [increments, isRunning] = [0, true];
    let counting = Promise.resolve();
    const afterPlan = () => {
      counting = (async () => {
        for (; isRunning; increments++) await master.call("INCRBY", `count:${1 + ((increments * 37) % 1000)}`, 10);
      })();
    };
    await carryOut({ before, after }, master, { afterPlan });
    isRunning = false;
    await counting;
    const counts = (await master.client.mget(Array.from({ length: 1000 }, (_, at) => `count:${at + 1}`))).map(Number);
    expect(counts.reduce((sum, one) => sum + Math.floor(one / 10), 0)).toBe(increments);
    expect(counts).not.toContain(0);
    expect(await master.client.hgetall("hash")).toEqual({ ...(await before.client.hgetall("hash")), 2: "later" });
    expect(await master.call("HPEXPIRETIME", "hash", "FIELDS", 1, "1")).toEqual([4e12]);
    const digests = (server) => server.call("DEBUG", "DIGEST-VALUE", "list", "text", "stream");
    expect(await digests(master)).toEqual(await digests(before));
  },
);

test.concurrent("the former value of a conflict is saved, and overwrites nothing", async ({ expect }) => {
  await using servers = new Servers("redis 7.4");
  const [before, after, master] = await Promise.all([servers.start(), servers.start(), servers.start()]);
  await before.call("MSET", "a", "before", "b", "before");
  await master.call("MSET", "a", "later", "b", "later", "former:b", "other");
  const { copies } = await carryOut({ before, after }, master, { conflictsTo: "former:" });
  expect(copies.counts).toMatchObject({ write: 1, conflict: 1 });
  expect(await master.client.mget("a", "b", "former:a", "former:b")).toEqual(["later", "later", "before", "other"]);
});

test.concurrent.for(ALL_VERSIONS)("%s: its table of commands names the written keys", async (version, { expect }) => {
  await using servers = new Servers(version);
  const keysOf = keyFinder(await (await servers.start()).call("COMMAND"));
  const keys = (line) => keysOf(line.split(" ")).join();
  expect(
    ["del a b", "MSET a 1 b 2", "XTRIM a MAXLEN 0", "XGROUP DESTROY a g", "RENAME a b", "SELECT 1", "MULTI"].map(keys),
  ).toEqual([...["a,b", "a,b", "a", "a", "a,b", "", ""]]);
  expect(keys("SORT a STORE b")).toContain("b");
  if (version !== "redis 6.2") expect(["ZUNIONSTORE c 2 a b", "LMPOP 2 a b LEFT"].map(keys)).toEqual(["c", "a,b"]);
});

test.for([
  [50, true],
  [0, false],
])("a plan with %i missing keys says that deleted keys come back: %s", ([missing, isSaid], { expect }) => {
  const plan = { matching: 60, missing, existing: 60 - missing, expired: 0, bytes: 0, addedBytes: 0, examples: [] };
  expect(planLines("shop/cache", "the kept files", plan, false).join().includes("deleted on purpose")).toBe(isSaid);
});
