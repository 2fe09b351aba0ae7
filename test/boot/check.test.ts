/** The server alone judges its files, after it has failed on them, and once. A failed tool changes no file. */
import { existsSync } from "node:fs";
import { appendFile, readFile, rename, rm, truncate, utimes, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { repairRequest } from "../../handlers/decide/recovery/damage.ts";
import { REDIS_PORT } from "../../model/names.ts";
import {
  AOF,
  ask,
  baseOf,
  crash,
  crashedPod,
  damageAtNextStart,
  foldersAside,
  GARBAGE,
  INCR,
  incrOf,
  keysOf,
  markFailedLoad,
  reportOf,
  SET_C,
  sandboxOf,
  snapshotOf,
  startWaits,
  ZEROS,
} from "./crashed-pod.ts";
import { startPair } from "./pair.ts";
import type { Pod } from "./pod.ts";
import { LACKS_REDIS_6, redis6Binary } from "./redis-6.ts";
import { Sandbox } from "./sandbox.ts";
import { appendZeros, command, GIB, growBeyond, sizeOf } from "./sparse.ts";
import { until } from "./wait.ts";

const GARBLED = command("SXT", "c", "3") + SET_C;

const checksOf = async (pod: Pod): Promise<string[]> =>
  (await pod.redis.bootLines()).filter((line) => line.includes("takes as long"));

async function makeAofOld(pod: Pod): Promise<void> {
  for (const file of [incrOf(pod), baseOf(pod)]) await utimes(file, 1000, 1000);
}

/** Asks for the repair that the next start offers, and starts the server. Returns the number of bytes that it cuts off. */
async function repair(pod: Pod): Promise<number> {
  const damage = await damageAtNextStart(pod);
  if (damage === undefined) throw new Error(`no damage is reported:\n${await pod.redis.log()}`);
  await ask(pod, repairRequest(damage));
  pod.startRedis(AOF);
  return damage.cutBytes;
}

describe.concurrent("where redis-check-aof disagrees, the server is right", () => {
  test("redis 7.0: a key that begins with `file` is no damage", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await appendFile(incrOf(pod), command("SET", "file:report.pdf", "1") + ZEROS);
    await markFailedLoad(pod);
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b", "file:report.pdf"]);
    expect(await pod.terminationMessage()).toBe("");
  });

  test("valkey 9.1: a garbled name of a command is cut off on request", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "valkey 9.1"));
    await appendFile(incrOf(pod), GARBLED);
    expect(await repair(pod)).toBe(GARBLED.length);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
    expect(await checksOf(pod), "the start that repairs checks nothing again").toHaveLength(1);
  });

  test.for([
    ["hides the garbled name", GARBLED, `! grep -qx 'hide-user-data-from-log no' "$1"`, "Error"],
    [
      "has no memory for a garbled length",
      `*1\r\n$999999999999999\r\n${SET_C}`,
      "grep -qs 99999 appendonlydir/*.aof",
      "Out of memory",
    ],
  ] as const)("a stand-in for Valkey 9.2, which %s, gets its repair", async ([, bad, condition, words], context) => {
    const sandbox = await sandboxOf(context, "valkey 9.1");
    const pod = await crashedPod(sandbox);
    await appendFile(incrOf(pod), bad);
    const complain = `echo '${words} reading the append only file appendonly.aof.1.incr.aof' && exit 1`;
    const script = `case $1 in *trial.conf) ${condition} && ${complain} ;; esac\nexec ${sandbox.binary.server} "$@"`;
    await sandbox.fake(`${sandbox.binary.name}-server`, script);
    expect(await repair(pod)).toBe(bad.length);
  });

  test("redis 8.0: a garbled name of a command gives way to a master", async (context) => {
    const sandbox = await sandboxOf(context, "redis 8.0");
    const pod = await crashedPod(sandbox);
    await appendFile(incrOf(pod), GARBLED);
    const [master] = await startPair(sandbox);
    await master.call("set", "key", "value");
    expect(await pod.startRedis(AOF).ended).toBe(1);
    pod.kill();
    pod.startRedis(AOF);
    await until("the master's data", async () => (await pod.call("get", "key"))[0] === "value");
    expect(await foldersAside(pod)).toHaveLength(1);
  });

  test("redis 8.8: a length that crashes the server is cut off on request", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 8.8"));
    const bad = `*1\r\n$999999999999999\r\n${SET_C}`;
    await appendFile(incrOf(pod), bad);
    expect(await repair(pod)).toBe(bad.length);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
  });

  test("valkey 8.1: a garbled subcommand is cut off, and not the good ones before it", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "valkey 8.1"));
    const bad = command("XGROUP", "CRXATE", "s", "h", "0") + SET_C;
    await appendFile(incrOf(pod), command("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM") + bad);
    expect(await repair(pod)).toBe(bad.length);
    expect(await keysOf(pod)).toEqual(["a", "b", "s"]);
  });

  test("redis 8.0: a damaged manifest leaves the snapshot", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 8.0"));
    await appendFile(join(pod.data, "appendonlydir/appendonly.aof.manifest"), "garbage\n");
    await repair(pod);
    expect(await keysOf(pod)).toEqual(["a"]);
  });

  test("a setting that the server refuses is no damage", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    expect(await damageAtNextStart(pod, [...AOF, "--hz", "many"])).toBeUndefined();
    expect(await pod.redis.log()).toContain("without a result");
  });
});

test.concurrent("a bad byte beyond 4 GiB: the commands after it are kept", { timeout: 600_000 }, async (context) => {
  const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
  const good = await growBeyond(incrOf(pod), 4 * GIB);
  const rest = `?${SET_C.repeat(1000)}`;
  await appendFile(incrOf(pod), rest + ZEROS);
  expect(await repair(pod)).toBe(rest.length);
  await until("the load", async () => (await pod.info("persistence")).loading === "0", 300_000);
  expect(await keysOf(pod)).toEqual(["a", "b", "pad"]);
  const [aside = "none"] = await foldersAside(pod);
  expect(await sizeOf(join(pod.data, aside, INCR))).toBe(good + rest.length);
});

describe.concurrent("a tool that fails", () => {
  /** Puts a stand-in before the pod's guard, which runs `instead` for one of its tools. */
  async function breakGuard({ home }: Pod, tool: string, instead: string): Promise<void> {
    const guard = join(home, "bin/guard");
    await rename(guard, `${guard}.real`);
    await writeFile(guard, `#!/bin/sh\nif [ "$1" = ${tool} ]; then ${instead}; fi\nexec "$0.real" "$@"\n`, { mode: 0o755 });
  }

  test.for([
    ["cut-zeros", "exit 1"],
    ["find-damage", "echo 27; kill -KILL $$"],
    ["find-damage", "exit 0"],
    ["count-commands", "exit 1"],
  ] as const)("guard %s with `%s` cuts nothing", async ([tool, instead], context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await appendFile(incrOf(pod), tool === "cut-zeros" ? ZEROS : GARBAGE);
    const before = await readFile(incrOf(pod));
    await breakGuard(pod, tool, instead);
    const damage = await damageAtNextStart(pod);
    expect(damage?.cutBytes).toBe(tool === "cut-zeros" ? ZEROS.length : undefined);
    expect(await pod.redis.log()).toContain("error: cannot");
    expect(await readFile(incrOf(pod))).toEqual(before);
  });

  test.for(["stat", "od"])("%s lets no older snapshot replace the append-only file", async (tool, context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    // BusyBox prefers its own tools to those in PATH, but not to a function.
    const standIn = `${tool}() { case "$*" in *.incr.aof) return 1 ;; esac; "$HA_BIN/busybox" ${tool} "$@"; }\n`;
    await appendFile(join(pod.home, "bin/lib.sh"), standIn);
    const running = pod.startRedis(AOF);
    await until("an end or a server", async () => running.code !== undefined || (await pod.role()) !== "");
    expect(await pod.terminationMessage()).toMatch(/cannot read .*incr.aof .* No file was changed/);
  });

  test("a check of the older file that has no result offers no empty start", async (context) => {
    const sandbox = await sandboxOf(context, "redis 7.0");
    const pod = await crashedPod(sandbox);
    await writeFile(baseOf(pod), "REDIS0009 no snapshot");
    // The placeholder's argument is `-`. Without its configuration on standard input, it would listen on every address.
    const killsCheck = '[ -f "$1" ] && grep -qs redis-ha-none -- "$1" && kill -KILL $$';
    await sandbox.fake(`${sandbox.binary.name}-server`, `${killsCheck}\nexec ${sandbox.binary.server} "$@"`);
    expect(await damageAtNextStart(pod)).toBeUndefined();
    expect(await pod.redis.log()).toContain("none is offered");
  });
});

describe.concurrent("a newer snapshot with appendonly yes", () => {
  test("of an unknown format never replaces the append-only file", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await makeAofOld(pod);
    // A stand-in for the compressed snapshot of Valkey 9.2.
    await writeFile(snapshotOf(pod), "VCS\x01 compressed");
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
    expect(await reportOf(pod), "the age of the loaded data").toMatchObject({
      rdbModifiedAt: 1_000_000,
      aofModifiedAt: 1_000_000,
    });
  });

  test("redis 7.0: is not checked before it fails, and then leaves the append-only file", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await makeAofOld(pod);
    await truncate(snapshotOf(pod), (await sizeOf(snapshotOf(pod))) - 10);
    expect(await pod.startRedis(AOF).ended).toBe(1);
    pod.kill();
    expect(await checksOf(pod)).toEqual([]);
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
    expect(await checksOf(pod)).toHaveLength(1);
  });

  test("stays the base once a write has followed it", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await rm(join(pod.data, "appendonlydir"), { recursive: true });
    // As if the server had crashed before the script saw the end of its load.
    await appendFile(join(pod.home, "bin/damaged.sh"), "note_end_of_load() { :; }\n");
    pod.startRedis(AOF);
    await keysOf(pod);
    await pod.call("set", "c", "3");
    await crash(pod);
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "c"]);
  });
});

test.concurrent.skipIf(LACKS_REDIS_6)(
  "Redis 6.2: a damaged snapshot replaces nothing, and a file with a preamble is cut",
  async (context) => {
    const sandbox = await Sandbox.make(await redis6Binary());
    context.onTestFinished(() => sandbox.close());
    const pod = await crashedPod(sandbox);
    const file = join(pod.data, "appendonly.aof");
    await writeFile(file, Buffer.concat([await readFile(snapshotOf(pod)), Buffer.from(command("SET", "b", "2"))]));
    await utimes(file, 1000, 1000);
    await truncate(snapshotOf(pod), (await sizeOf(snapshotOf(pod))) - 10);
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
    await crash(pod);
    await appendFile(file, GARBLED);
    expect(await repair(pod)).toBe(GARBLED.length);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
  },
);

describe.concurrent("before the server's start", () => {
  test("no file is read to its end, also not after a crash without a master", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    // Reading this would take hours. The server stops at the end of the snapshot, and never opens the older file.
    for (const file of [snapshotOf(pod), incrOf(pod)]) await appendZeros(file, 4096 * GIB);
    await appendFile(incrOf(pod), SET_C);
    await makeAofOld(pod);
    for (const start of ["first start", "second start"]) {
      // Redis 8.12 computes the checksum up to the end of the file.
      pod.startRedis(["--appendonly", "no", "--save", "", "--rdbchecksum", "no"]);
      await pod.up();
      expect((await reportOf(pod)).rdbBytes, start).toBe(await sizeOf(snapshotOf(pod)));
      await until("the note of the load", async () => !existsSync(join(pod.home, "redis/unsettled")));
      await crash(pod);
    }
    expect(await checksOf(pod)).toEqual([]);
  });

  const acceptsConnection = ({ ip }: Pod): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect(REDIS_PORT, ip, () => resolve(socket.destroy() !== undefined));
      socket.on("error", () => resolve(false));
    });

  test("a long check shows its progress, passes the probes, and ends with the pod", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    await appendFile(incrOf(pod), SET_C.repeat(100_000));
    await markFailedLoad(pod);
    pod.startRedis([...AOF, "--key-load-delay", "100000"]);
    await until("the progress", async () => /checking the append-only file \S+: \d+% of 3 MB/.test(await pod.redis.log()));
    await until("a TCP probe", () => acceptsConnection(pod));
    expect(await pod.probe("false"), "an exec probe").toBe(0);
    expect(await pod.role(), "the temporary server serves nobody").toBe("");
    pod.redis.signal("SIGTERM");
    expect(await pod.redis.ended).toBe(143);
    await crash(pod);

    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b", "c"]);
    expect(await checksOf(pod), "the server gets the try after an interrupted check").toHaveLength(1);
  });

  test("changed files are checked again", async (context) => {
    const pod = await crashedPod(await sandboxOf(context, "redis 7.0"));
    const length = await sizeOf(incrOf(pod));
    await appendFile(incrOf(pod), GARBAGE);
    await damageAtNextStart(pod);
    await startWaits(pod);
    await crash(pod);
    await truncate(incrOf(pod), length);
    await writeFile(join(pod.home, "termination-log"), "");
    pod.startRedis(AOF);
    expect(await keysOf(pod)).toEqual(["a", "b"]);
    expect([await pod.terminationMessage(), (await checksOf(pod)).length]).toEqual(["", 2]);
  });
});
