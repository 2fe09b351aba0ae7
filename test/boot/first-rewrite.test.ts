/** A replica crashes after a full copy, before its append-only file is complete. */
import { existsSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, type TestContext, test } from "vitest";
import { AOF, crash, reportOf, sandboxOf, snapshotOf } from "./crashed-pod.ts";
import type { Pod } from "./pod.ts";
import { until } from "./wait.ts";

const KEYS = 100;
const NEVER_ENDS_US = "600000000";

interface Copied {
  readonly replica: Pod;
  /** Appends the next number to the master's list, and waits until the replica has it. */
  readonly write: () => Promise<number>;
  /** the length of the list when the master was told to send the copy */
  readonly before: number;
  /** a time at which the master had begun the copy, and was far from its end */
  readonly copyingAt: number;
}

/** Has a replica copy a master under writes. The master's list `numbers` counts from 1, so that a gap shows. */
async function copied(context: TestContext, name: string, settings: readonly string[] = []): Promise<Copied> {
  const sandbox = await sandboxOf(context, name);
  const [master, replica] = [await sandbox.pod(), await sandbox.pod()];
  master.startRedis(["--save", "", "--repl-diskless-sync-delay", "0", "--rdb-key-save-delay", "30000", ...settings]);
  // The server answers only after each kilobyte that it has loaded.
  const slowLoad = ["--key-load-delay", "50000", "--loading-process-events-interval-bytes", "1024"];
  replica.startRedis([...AOF, ...slowLoad, "--rdb-key-save-delay", NEVER_ENDS_US, ...settings]);
  for (const pod of [master, replica]) await pod.up();
  await master.call("replicaof", "no", "one");
  await master.call("config", "set", "rdbcompression", "no");
  await master.call("mset", ...Array.from({ length: KEYS }, (_, at) => [`key${at}`, "x".repeat(1024)]).flat());
  let length = 0;
  const push = async (): Promise<number> => {
    length += 1;
    expect(await master.call("rpush", "numbers", String(length))).toEqual([String(length)]);
    return length;
  };
  const before = await push();
  await replica.call("replicaof", master.ip, "6379");
  await until("the fork", async () => Number((await master.info("stats")).total_forks) > 0);
  const copyingAt = Date.now();
  await until("the copy", async () => (await push()) > 0 && (await replica.role()).endsWith("connected"), 90_000);
  const write = async (): Promise<number> => {
    const pushed = await push();
    await until("the write", async () => (await replica.call("llen", "numbers"))[0] === String(pushed));
    return pushed;
  };
  return { replica, write, before, copyingAt };
}

const hasLink = ({ data }: Pod, name: string): boolean => existsSync(join(data, "appendonlydir", `temp-redis-ha-${name}`));

/** Valkey 9.1 makes the copy the base of its append-only file, and needs no rewrite. */
const isRewriting = async (pod: Pod): Promise<boolean> => (await pod.info("persistence")).aof_rewrite_in_progress === "1";

async function untilProven(pod: Pod): Promise<void> {
  await until("the proof", async () => hasLink(pod, "writes") || !(await isRewriting(pod)));
}

async function untilFollowing(pod: Pod): Promise<void> {
  await until("the watcher's round", async () => (await pod.redis.log()).includes("this server follows 127"));
}

/** Starts the crashed server, and returns the length of its list, which must have no gap. */
async function numbersAfterStart(pod: Pod): Promise<number> {
  pod.startRedis(AOF);
  await pod.up();
  await pod.call("replicaof", "no", "one");
  const numbers = (await pod.call("lrange", "numbers", "0", "-1")).filter((one) => one !== "").map(Number);
  expect(numbers).toEqual(numbers.map((_, at) => at + 1));
  return numbers.length;
}

async function dataTime(pod: Pod): Promise<number> {
  const { rdbModifiedAt, aofModifiedAt } = await reportOf(pod);
  return Math.max(rdbModifiedAt, aofModifiedAt);
}

describe.concurrent("the writes after the copy", () => {
  test.for(["redis 7.0", "redis 8.8", "valkey 9.1"])(
    "%s: are kept, and the report has the time of the last one",
    async (name, context) => {
      const { replica, write } = await copied(context, name);
      await untilProven(replica);
      await write();
      const lastWriteAt = Date.now();
      const length = await write();
      for (const start of ["first start", "second start"]) {
        await crash(replica);
        expect(await numbersAfterStart(replica), start).toBe(length);
        expect(await dataTime(replica), start).toBeGreaterThan(lastWriteAt - 100);
      }
      expect(hasLink(replica, "snapshot")).toBe(false);
    },
  );

  test("are not loaded after a second rewrite, and the report has the start of the copy", async (context) => {
    const { replica, write, before, copyingAt } = await copied(context, "redis 7.0");
    await untilProven(replica);
    await write();
    const children = await readFile(`/proc/${replica.redis.pid}/task/${replica.redis.pid}/children`, "utf8");
    const [, child = ""] = /rewriting started by pid (\d+)/.exec(await replica.redis.log()) ?? [];
    expect(children.split(" ")).toContain(child);
    // Stop the watcher and the other children too, so that only the files can tell what has happened.
    for (const pid of children.trim().split(" ")) process.kill(Number(pid), pid === child ? "SIGKILL" : "SIGSTOP");
    await until("the second rewrite", async () => (await replica.info("persistence")).aof_rewrites === "2");
    const last = await write();
    const receivedAt = (await stat(snapshotOf(replica))).mtimeMs;
    for (const start of ["first start", "second start"]) {
      await crash(replica);
      expect(await numbersAfterStart(replica), start).toBeGreaterThanOrEqual(before);
      expect(await dataTime(replica), start).toBeLessThan(Math.min(copyingAt + 1000, receivedAt));
    }
    const kept = await readFile(join(replica.data, "appendonlydir/unloaded-writes.aof"), "utf8");
    expect(kept).toContain(`\r\n${last}\r\n`);
  });

  test("are not loaded after the append-only file was switched off and on", async (context) => {
    const { replica, write } = await copied(context, "redis 7.0");
    await untilProven(replica);
    for (const value of ["no", "yes"]) {
      await replica.call("config", "set", "appendonly", value);
      await write();
    }
    await until("the end of the proof", async () => !hasLink(replica, "writes"));
    await crash(replica);
    expect(await numbersAfterStart(replica)).toBeGreaterThan(0);
  });

  test("are not applied twice after a save", async (context) => {
    const { replica, write } = await copied(context, "redis 7.0");
    await untilProven(replica);
    const length = await write();
    await replica.call("config", "set", "rdb-key-save-delay", "0");
    expect(await replica.call("save")).toEqual(["OK"]);
    await crash(replica);
    expect(await numbersAfterStart(replica)).toBe(length);
  });

  test.for([
    ["valkey 8.1", "--dual-channel-replication-enabled", "yes"],
    ["valkey 9.1", "--dual-channel-replication-enabled", "yes"],
    ["redis 7.0", "--repl-diskless-load", "on-empty-db"],
  ] as const)("%s with %s %s: leave no gap", async ([name, ...settings], context) => {
    const { replica, write } = await copied(context, name, settings);
    await untilFollowing(replica);
    await write();
    expect(hasLink(replica, "writes")).toBe(false);
    await crash(replica);
    await numbersAfterStart(replica);
  });
});
